import HealthModel

/// A node that is to be empty and serves all the same, because no other one can. The value of an evacuation would take
/// everything away in the moment in which another node is able to, and Pacemaker asks nobody whether the copy there is up to
/// date: it promotes a replica that is still being resynchronised. So the value gives way while the only good copy may be
/// here, and what follows is an evacuation that has to pass the gate. Without replication it gives way as well, unless this node can
/// corrupt data: the one that comes back may be worse off, and may have crashed of it.
extension DecisionEngine {
    /// - Parameter isHarmless: its value stands, and nothing of it can corrupt data.
    /// - Returns: whether that is the step.
    mutating func holdsOnlyCopy(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, isHarmless: Bool = false,
        _ decision: inout Decision
    ) -> Bool {
        let isReplicated = !view.replicated.isEmpty || !input.assessment.replicas.isEmpty
        guard isReplicated || isHarmless, !local.standby,
            !Self.workload(on: view.localNode, in: view).isEmpty,
            local.transientHealth != .integer(RungValue.avoid)
        else { return false }
        let keeper = gateKeeper(input, view, source: view.localNode)
        guard
            !Self.isServed(without: view.localNode, in: view) || isReplicated && keeper.replicaInSync().verdict != .yes,
            keeper.answers(to: LadderStep.of(.avoid).gate).allSatisfy({ $0.verdict == .yes })
        else { return false }
        switch preview(.health(node: view.localNode, value: RungValue.avoid), input) {
        case .needed(let request): decision.step = .preview(request)
        case .failed: return false
        case .ready(let preview):
            guard preview.changesNothing else { return false }
            act(
                .publishHealth(value: RungValue.avoid),
                because: isReplicated
                    ? "what runs on \(view.localNode) may have the only good copy of its data: a node that takes over is to "
                        + "be in sync"
                    : "\(view.localNode) is the only node that serves: one that comes back gets its workload only through the gate",
                input, &decision)
        }
        return true
    }

    /// Well again within its dwell, and in use: a move away would be one from a good node.
    func staysInUse(_ choice: LadderChoice, _ view: ClusterView) -> Bool {
        !choice.rung.isEvacuation && !Self.workload(on: view.localNode, in: view).isEmpty
    }
}
