import HealthModel

/// Protects a node that should be empty and serves because no peer can. Under the evacuation value Pacemaker would move
/// everything the moment a peer returns, even to a replica that is still resynchronising or to a node in worse health. So the
/// value is relaxed to avoid, and the next move has to pass the gate (I2, I3).
struct LastServingNode {
    private let context: DecisionContext

    init(_ context: DecisionContext) { self.context = context }

    private var serves: Bool { !context.local.standby && !context.workload.isEmpty }

    /// A node that only provides a vote is none.
    private var hasTarget: Bool {
        let view: ClusterView = context.view
        guard view.hasSeveralPeers else { return view.hasServingPeer }
        return view.serving.contains {
            $0.name != context.node && !context.facts.peers.lacksAgent($0, in: view)
                && !view.bansWorkload(of: context.node, from: $0.name)
        }
    }

    /// - Parameter evenWithoutReplica: the evacuation value is published, and this node cannot corrupt data.
    func relax(evenWithoutReplica: Bool = false) -> Proposal? {
        let isReplicated = !context.view.replicated.isEmpty || !context.assessment.replicas.isEmpty
        guard isReplicated || evenWithoutReplica, serves, context.local.transientHealth.level != .avoid,
            !hasTarget || isReplicated && context.keeper.replicaInSync().verdict != .yes
        else { return nil }
        // No preference could move what a partial evacuation has left here.
        guard !hasTarget || !ReplicaTargets.areLeftBehind(on: context.node, in: context.view) else { return nil }
        // Pinned workload stays anyway. A promoted role only looks pinned: DRBD bans it from a lost peer for a while.
        let pins = PinnedWorkload(on: context.node, in: context.view)
        guard context.workload.contains(where: { $0.role == "Promoted" || pins.reason(for: $0.id) == nil }) else {
            return nil
        }
        return avoid(
            isReplicated
                ? "\(context.node) may have the only good copy of its data: a node that takes over must be in sync"
                : "\(context.node) is the only serving node: a returning peer must pass the safety checks first")
    }

    func relaxWhileUnknown() -> Proposal? {
        context.local.hasEvacuationValue && !context.isMarked ? relax(evenWithoutReplica: true) : nil
    }

    /// Writes the relaxed value again after attrd has lost it.
    func restoreLostValue() -> Proposal? {
        guard context.held.isEvacuation, context.facts.budget.unconfirmed == nil,
            context.local.transientHealth == .absent,
            context.local.permanentHealth.level == .unmarked, serves
        else { return nil }
        return avoid("the health value of \(context.node) was lost")
    }

    /// nil unless the cluster is idle and nothing would move.
    private func avoid(_ reason: String) -> Proposal? {
        guard context.keeper.answers(to: LadderStep.of(.avoid).gate).isOpen else { return nil }
        guard context.ownsPreferences else { return context.attempt(.publish(.avoid), because: reason) }
        return switch context.preview(.publish(node: context.node, level: .avoid)) {
        case .needed(let request): Proposal(step: .preview(request))
        case .failed(let message) where !context.view.isAlone:
            Proposal().raisingSimulationFailure(
                "The level of \(context.node) is not set to \(HealthLevel.avoid)", message)
        case .ready(let preview) where !preview.changesNothing: nil
        case .ready, .failed: context.attempt(.publish(.avoid), because: reason)
        }
    }
}
