import HealthModel

/// A node that is to be empty and serves all the same, because no other one can. The value of an evacuation would take
/// everything away in the moment in which another node is able to, and Pacemaker asks nobody whether the copy there is up to
/// date: it promotes a replica that is still being resynchronised. So the value gives way while the only good copy may be
/// here, and what follows is an evacuation that has to pass the gate. Without replication it gives way as well, unless this
/// node can corrupt data: the one that comes back may be worse off, and may have crashed of it.
///
/// It never goes back by itself, whatever is found later: that would be a move that no gate has seen, to a peer of which nothing
/// is known (I2, I3).
extension DecisionEngine {
    /// - Parameter alsoWithoutReplica: the evacuation's value stands, and nothing of this node can corrupt data.
    /// - Returns: whether that is the step.
    mutating func givesWay(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, alsoWithoutReplica: Bool = false,
        _ decision: inout Decision
    ) -> Bool {
        let isReplicated = Self.isReplicated(input, view)
        guard isReplicated || alsoWithoutReplica, Self.serves(local, view),
            local.transientHealth != .integer(RungValue.avoid),
            !Self.isServed(without: view.localNode, in: view)
                || isReplicated && gateKeeper(input, view, source: view.localNode).replicaInSync().verdict != .yes
        else { return false }
        // After a partial evacuation, what is left does not move anyway. A promoted role is no such case: DRBD bans it from a
        // lost peer and removes the ban by itself.
        let pins = PinnedWorkload(on: view.localNode, in: view)
        let isAllPinned = Self.workload(on: view.localNode, in: view).allSatisfy {
            $0.role != "Promoted" && pins.reason(for: $0.id) != nil
        }
        if isAllPinned { return false }
        let why =
            isReplicated
            ? "what runs on \(view.localNode) may have the only good copy of its data: a node that takes over is to be in sync"
            : "\(view.localNode) is the only node that serves: one that comes back gets its workload only through the gate"
        return avoids(because: why, input, view, &decision)
    }

    /// What gave way and was lost with attrd is written again: the node stays evacuated, so no mild rung does it.
    /// - Returns: whether that is the step.
    mutating func rewritesLostValue(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, _ decision: inout Decision
    ) -> Bool {
        guard state.held.isEvacuation, state.unseenMove == nil, local.transientHealth == .absent,
            local.permanentHealth == .integer(RungValue.permanentAtRest), Self.serves(local, view)
        else { return false }
        return avoids(because: "the health value of \(view.localNode) was lost", input, view, &decision)
    }

    /// Well again within its dwell, and in use: a move away would be one from a good node.
    func staysInUse(_ choice: LadderChoice, _ view: ClusterView) -> Bool {
        !choice.rung.isEvacuation && !Self.workload(on: view.localNode, in: view).isEmpty
    }

    /// Publishes the value of avoid, if the cluster is at rest and nothing moves because of it.
    /// - Returns: whether that is the step.
    private mutating func avoids(
        because reason: String, _ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision
    ) -> Bool {
        let gate = gateKeeper(input, view, source: view.localNode).answers(to: LadderStep.of(.avoid).gate)
        guard gate.allSatisfy({ $0.verdict == .yes }) else { return false }
        switch preview(.health(node: view.localNode, value: RungValue.avoid), input) {
        case .needed(let request): decision.step = .preview(request)
        case .failed(let message):
            guard Self.isAlone(in: view) else {
                decision.alarms.append(
                    Self.unsimulatedAlarm(
                        "The health value of \(view.localNode) is not set to \(RungValue.avoid)", message))
                return false
            }
            act(.publishHealth(value: RungValue.avoid), because: reason, input, &decision)
        case .ready(let preview):
            guard preview.changesNothing else { return false }
            act(.publishHealth(value: RungValue.avoid), because: reason, input, &decision)
        }
        return true
    }

    private static func serves(_ local: NodeView, _ view: ClusterView) -> Bool {
        !local.standby && !workload(on: view.localNode, in: view).isEmpty
    }

    private static func isReplicated(_ input: DecisionInput, _ view: ClusterView) -> Bool {
        !view.replicated.isEmpty || !input.assessment.replicas.isEmpty
    }
}
