internal import Cluster
internal import HealthModel

/// Asks Pacemaker's scheduler whether a new configuration is harmless.
struct ChangeProof {
    private let old: CIBReading
    private let new: CIBReading
    private let hasUnmanaged: Bool
    private let runner: any CommandRunner

    init(from old: CIBReading, to new: CIBReading, runner: any CommandRunner) throws {
        self.old = try CIBReading(PreviewEdit.managingEverything(in: old.stored))
        self.new = try CIBReading(PreviewEdit.managingEverything(in: new.stored))
        hasUnmanaged = self.old.stored != old.stored
        self.runner = runner
    }

    /// - Returns: the cluster with the new configuration.
    @discardableResult
    func requireNoDisruption(starting added: [String] = []) async throws -> ClusterView {
        let result = try await SchedulerRun(.nothing, on: new, runner: runner)
        let all = effects(of: result).filter { effect in !added.contains { effect == "start \($0)" } }
        let pending = all.isEmpty ? [] : effects(of: try await SchedulerRun(.nothing, on: old, runner: runner))
        let caused = all.filter { !pending.contains($0) }
        guard caused.isEmpty else {
            throw OperationsError(
                "The new configuration would \(caused.listed), so it was not applied. Adjust the location scores or "
                    + "stickiness of these resources first (crm_simulate --live-check --show-scores).")
        }
        // The actions that wait for an unmanaged resource may never run.
        guard pending.isEmpty || hasUnmanaged else {
            throw OperationsError(
                "Pacemaker is about to \(pending.listed), so the plan was not applied. Wait until the cluster is idle "
                    + "(crm_resource --wait) and try again.")
        }
        return try result.view(from: "")
    }

    /// Whatever fails over today must still fail over.
    func requireFailover(of nodes: [String]) async throws {
        for node in nodes {
            for event in [SchedulerRun.Event.crash(node: node), .change(.standby(node: node))] {
                let stranded = try await SchedulerRun(event, on: new, runner: runner).stranded(on: node)
                guard !stranded.isEmpty else { continue }
                let known = (try? await SchedulerRun(event, on: old, runner: runner))?.stranded(on: node) ?? stranded
                let lost = stranded.filter { !known.contains($0) }
                guard !lost.isEmpty else { continue }
                throw OperationsError(
                    "With the new configuration \(lost.listed) would no longer fail over from \(node), so it was not "
                        + "applied. Check the constraints with forewarn doctor.")
            }
        }
    }

    private func effects(of result: SchedulerRun) -> [String] {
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
