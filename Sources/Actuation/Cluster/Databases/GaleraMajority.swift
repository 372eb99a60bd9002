internal import HealthModel

/// Galera stops when it loses half of its members at once, which Pacemaker's scheduler cannot foresee (I11).
struct GaleraMajority {
    let cib: CIBReading
    let view: ClusterView

    var faults: [Check] {
        cib.primitives.filter { $0.type == "galera" }.compactMap { primitive in
            let id: String = primitive.id
            guard !cib.graph.isExpendable(id) else { return nil }
            let members: [String] = view.resources.filter { $0.id == id && $0.role == "Promoted" }.flatMap(\.nodes)
            guard members.count == 2, !hasThirdVote(primitive, members) else { return nil }
            let isDrained: Bool = view.nodes.contains {
                $0.standby && $0.standbyMark?.owner != StandbyMark.agentOwner
            }
            let others: [NodeView] = view.nodes.filter {
                cib.memberNames.contains($0.name) && !members.contains($0.name)
            }
            let absent: NodeView? = others.first { !$0.online || $0.standby }
            let hasFailed: Bool = others.contains {
                cib.transientAttributes(of: $0.name).keys.contains { $0.hasPrefix("fail-count-\(id)#") }
            }
            let command: String? = (absent ?? others.first).map { start(id, on: $0) }
            return Check(
                .replication, subject: id, affects: .crashRecovery, isPlanned: isDrained,
                "a crash of \(members[0]) or \(members[1]) would stop \(id)",
                detail: "Galera needs a majority of its members, and only those two are running",
                remedy: command.map { "To start a third, run \($0)." }
                    ?? "Add an arbitrator (garbd), or set the agent's two_node_mode.",
                commands: command.map { [ShellCommand($0)] } ?? [], awaits: absent?.name,
                isPassing: absent == nil && !others.isEmpty && !hasFailed)
        }
    }

    private func start(_ id: String, on node: NodeView) -> String {
        let name: String = node.name.shellWord
        guard node.online else { return "forewarn recover \(name)" }
        return node.standby
            ? "forewarn undrain \(name)" : "crm_resource --cleanup --resource \(id.shellWord) --node \(name)"
    }

    /// An arbitrator on another machine shows only in the size that ocf:forewarn:replica-lag measures.
    private func hasThirdVote(_ primitive: Resource, _ members: [String]) -> Bool {
        guard !cib.hasSeveralPeers else {
            return view.resources.contains { $0.agent.hasSuffix(":garbd") && !$0.nodes.isEmpty }
        }
        return PacemakerBoolean.holds(primitive.parameters["two_node_mode"])
            || !members.contains { cib.transientAttributes(of: $0)["\(primitive.id)-cluster-size"] == "2" }
    }
}
