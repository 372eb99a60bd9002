internal import Cluster
internal import HealthModel

/// Whether the other nodes have room for a node's workload. A service lacks room if a crash leaves it stopped, and the same
/// crash without utilization limits does not.
struct CapacityCheck: Sendable {
    let cib: CIBReading
    let loss: ServiceLoss
    let runner: any CommandRunner

    /// In a pair, the crash check reports a lack of room.
    var applies: Bool {
        cib.isLarge && cib.options["placement-strategy"] ?? "default" != "default"
            && cib.resources.topLevel.flatMap(\.parts).contains { !$0.element.children("utilization").isEmpty }
    }

    /// - Parameter lost: what the crash of `node` leaves stopped.
    func misfits(among lost: [String], without node: String) async throws(ClusterError) -> [String] {
        guard applies, !lost.isEmpty else { return [] }
        var draft: CIBDraft = CIBDraft(cib)
        draft.apply(ClusterSetting(.option, "placement-strategy", "default"))
        let unlimited: SchedulerRun = try await SchedulerRun(
            .crash(node: node), on: CIBReading(draft.tree), runner: runner)
        let anyway: [String] = loss.lost(after: unlimited.after.filter { $0.node != node })
        return lost.filter { !anyway.contains($0) }
    }

    func shortage(of misfits: [String], without node: String) -> Check {
        Check(
            .fail, .capacity, node,
            "Without \(node), the other nodes have no room for \(misfits.listed). Add capacity or lower the utilization; "
                + "resources with a higher priority get room first.",
            run: ["crm_simulate --live-check --simulate --show-utilization --node-fail \(node.shellWord)"])
    }

    /// The result for the whole cluster, if every crash was simulated and none showed a shortage.
    func summary(after rows: [Check]) -> [Check] {
        guard cib.isLarge, !rows.contains(where: { $0.code == .capacity || $0.subject.isEmpty }) else { return [] }
        guard applies else {
            return [
                Check(
                    .skip, .capacity, "",
                    "Pacemaker assumes that everything fits on any node. To have that checked, set utilization and a placement-strategy."
                )
            ]
        }
        return [Check(.ok, .capacity, "", "Whichever node fails, no service stays down for lack of room.")]
    }
}
