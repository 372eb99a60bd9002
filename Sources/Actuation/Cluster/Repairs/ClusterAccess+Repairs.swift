package import HealthModel

/// What the restart of a crashed node and a move back need from Pacemaker.
extension ClusterAccess {
    /// Whether the scheduler asked for that fencing, and a device carried it out. An operator's or Forewarn's own request
    /// comes from `stonith_admin`.
    package func wasFencedByScheduler(_ node: String, at time: Int64) async throws(ClusterError) -> Bool {
        let history: XMLTree = try await runner.document(FenceHistory.command(for: node))
        return FenceHistory(history).isOnlyByScheduler(node, since: time)
    }

    /// On every node. Pending requests stay.
    func clearFencingHistory() async throws(ClusterError) {
        try await runner.succeed(PacemakerCommand(.stonithAdmin, ["--history", "*", "--cleanup", "--broadcast"]))
    }

    /// - Returns: whether the node is in standby with this mark.
    package func enterStandby(_ node: String, mark: StandbyMark) async throws(ClusterError) -> Bool {
        try await StandbyKeeper(runner: runner, clock: .system).enter(node, mark: mark).succeeded
    }

    package func liftStandby(_ node: String, mark: StandbyMark) async throws(ClusterError) -> ActionOutcome {
        try await StandbyKeeper(runner: runner, clock: .system).lift(node, markID: mark.id)
    }

    package func deleteLocation(_ id: String) async throws(ClusterError) {
        let element: String = XMLTree("rsc_location", ["id": id]).serialised
        try await runner.succeed(PacemakerCommand(.cibadmin, ["--delete", "--xml-text", element]))
    }

    package func setPermanent(_ attribute: String, to value: String, of node: String) async throws(ClusterError) {
        try await runner.succeed(PacemakerCommand(.crmAttribute, ["-N", node, "-n", attribute, "-v", value]))
    }
}
