internal import HealthModel

/// Galera stops when it loses half of its members at once, which Pacemaker's scheduler cannot foresee (I11).
struct GaleraMajority {
    let cib: CIBReading
    let graph: ResourceGraph
    let view: ClusterView

    var faults: [ReadinessCheck] {
        cib.primitives.filter { $0["type"] == "galera" }.compactMap { primitive in
            guard let id = primitive["id"], !graph.isExpendable(id, in: cib) else { return nil }
            let members: [String] = view.resources.filter { $0.id == id && $0.role == "Promoted" }.flatMap(\.nodes)
            guard members.count == 2, !hasThirdVote(primitive, members) else { return nil }
            let isDrained: Bool = view.nodes.contains {
                $0.standby && $0.standbyMark?.owner != StandbyMark.agentOwner
            }
            return ReadinessCheck(
                "replication", subject: id, affects: .crashRecovery, isPlanned: isDrained,
                "a crash of \(members[0]) or \(members[1]) would stop \(id)",
                detail: "Galera needs a majority of its members, and only those two are running",
                remedy: cib.hasSeveralPeers
                    ? "Bring a third member back." : "Add an arbitrator (garbd), or set the agent's two_node_mode.")
        }
    }

    /// An arbitrator on another machine shows only in the size that ocf:forewarn:replica-lag measures.
    private func hasThirdVote(_ primitive: XMLTree, _ members: [String]) -> Bool {
        guard !cib.hasSeveralPeers else {
            return view.resources.contains { $0.agent.hasSuffix(":garbd") && !$0.nodes.isEmpty }
        }
        return PacemakerBoolean.holds(CIBReading.parameters(of: primitive)["two_node_mode"])
            || !members.contains { cib.transientAttributes(of: $0)["\(primitive["id"] ?? "")-cluster-size"] == "2" }
    }
}
