internal import Cluster
internal import HealthModel

/// Asks Pacemaker's scheduler whether a new configuration is harmless.
struct ChangeProof {
    private let old: CIBReading
    private let new: CIBReading
    private let runner: any CommandRunner

    init(from old: CIBReading, to new: CIBReading, runner: any CommandRunner) throws {
        self.old = try Self.managed(old)
        self.new = try Self.managed(new)
        self.runner = runner
    }

    /// Maintenance mode would hide every move until it ends.
    private static func managed(_ cib: CIBReading) throws -> CIBReading {
        guard PacemakerBoolean.holds(cib.options["maintenance-mode"]) else { return cib }
        var draft = CIBDraft(cib)
        draft.apply(ClusterSetting(.option, "maintenance-mode", "false"))
        return try draft.reading()
    }

    /// - Returns: the cluster with the new configuration.
    @discardableResult
    func requireNoDisruption() async throws -> ClusterView {
        let result = try await Rehearsal(.nothing, on: new, runner: runner)
        let effects = effects(of: result)
        guard !effects.isEmpty else { return try result.view(from: "") }
        let pending = self.effects(of: try await Rehearsal(.nothing, on: old, runner: runner))
        throw OperationsError(
            pending.isEmpty
                ? "The new configuration would \(effects.listed), so it was not applied. Adjust the location scores or "
                    + "stickiness of these resources first (crm_simulate --live-check --show-scores)."
                : "Pacemaker is about to \(pending.listed), so the plan was not applied. Wait until the cluster is idle "
                    + "(crm_resource --wait) and try again.")
    }

    /// Whatever fails over today must still fail over.
    func requireFailover(of nodes: [String]) async throws {
        for node in nodes {
            for event in [Rehearsal.Event.crash(node: node), .change(.standby(node: node))] {
                let stranded = try await Rehearsal(event, on: new, runner: runner).stranded(on: node)
                guard !stranded.isEmpty else { continue }
                let known = (try? await Rehearsal(event, on: old, runner: runner))?.stranded(on: node) ?? stranded
                let lost = stranded.filter { !known.contains($0) }
                guard !lost.isEmpty else { continue }
                throw OperationsError(
                    "With the new configuration \(lost.listed) would no longer fail over from \(node), so it was not "
                        + "applied. Check the constraints with forewarn doctor.")
            }
        }
    }

    private func effects(of result: Rehearsal) -> [String] {
        let before = Set(result.before.filter { !$0.isFenceDevice && $0.node != nil })
        let after = Set(result.after.filter { !$0.isFenceDevice && $0.node != nil })
        let leaving = Set(before.subtracting(after).map(\.resource))
        let arriving = Set(after.subtracting(before).map(\.resource))
        // Resources that only waited for the first fence device are meant to start.
        let wereWaiting =
            PacemakerBoolean.holds(FencingOption.enabled.value(in: old.options) ?? "true")
            && ConfiguredDevice.devices(in: old.tree).isEmpty
        let devices = result.before.filter(\.isFenceDevice).map(\.resource)
        var effects = result.fenced.map { "fence \($0)" }
        effects += leaving.map { (arriving.contains($0) ? "move " : "stop ") + $0 }
        effects += result.restarts.filter { !devices.contains($0) }.map { "restart \($0)" }
        if !wereWaiting { effects += arriving.subtracting(leaving).map { "start \($0)" } }
        return effects.sorted()
    }
}
