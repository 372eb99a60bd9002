import HealthModel

/// The read-only facts of one step. A class, so that the large view is shared and derived values are computed once.
final class DecisionContext {
    enum Preview {
        case ready(PlacementPreview)
        case failed(String)
        case needed(PreviewRequest)
    }

    let input: DecisionInput
    let view: ClusterView
    let local: NodeView
    let facts: GateFacts
    let retries: RetrySchedule
    /// This node carries the mark of a dangerous finding, and no operator has cleared it.
    let isMarked: Bool
    /// How long the DC has been busy; zero while it is idle.
    let transitionAge: Duration

    /// The workload on this node.
    private(set) lazy var workload: [ResourceView] = view.workload(on: node)
    /// The gate for a move away from this node.
    private(set) lazy var keeper: GateKeeper = facts.keeper(input, view, source: node)
    private(set) lazy var sharedCauses: [SharedCause] = SharedEnvironment.causes(input, facts.peers)

    init?(
        _ input: DecisionInput, _ facts: GateFacts, mark: DangerMark, retries: RetrySchedule, transitionAge: Duration?
    ) {
        guard let view = input.view, let local = view.local else { return nil }
        self.input = input
        self.view = view
        self.local = local
        self.facts = facts
        self.retries = retries
        self.transitionAge = transitionAge ?? .zero
        isMarked = mark.isSet(on: local)
    }

    var node: String { view.localNode }
    var now: MonotonicInstant { input.now }
    var assessment: Assessment { input.assessment }
    var configuration: DecisionConfiguration { facts.configuration }
    /// The rung at the start of this step.
    var held: Rung { facts.held }
    var ownsPreferences: Bool { view.preferences?.contains { $0.from == node } == true }
    var mayStartAvoiding: Bool { !held.isEvacuation && local.transientHealth.level != .avoid }

    /// nil unless the peer's statement is fresh.
    func status(of peer: String) -> PeerStatement? { facts.peers.fresh(peer, at: now) }

    func isLate(_ rung: Rung, after age: Duration) -> Bool { age > configuration.deadline(of: rung) }

    /// For a step that waits for Pacemaker's actions or migrations.
    func isOverdue(_ rung: Rung, after age: Duration) -> Bool {
        !view.isRunningActions && isLate(rung, after: age - view.migrationAllowance)
    }

    func isFresh(_ observedAt: MonotonicInstant) -> Bool {
        observedAt.age(at: now) <= view.timeToLive(atLeast: configuration.viewTimeToLive)
    }

    /// A preview expires as quickly as a view.
    func preview(_ request: PreviewRequest) -> Preview {
        guard let known = input.previews.last(where: { $0.request == request }), isFresh(known.observedAt) else {
            return .needed(request)
        }
        return switch known {
        case .preview(let preview): .ready(preview)
        case .failed(_, _, let message): .failed(message)
        }
    }

    /// Proposes an action, subject to the retry schedule, and leaves the decision's reason as it is.
    func attempt(_ kind: Action.Kind, because reason: String, isMove: Bool = false) -> Proposal {
        retries.propose(Action(kind, reason: reason, countsAsMove: isMove), self)
    }

    /// The same, with the action's reason as that of the decision.
    func act(_ kind: Action.Kind, _ reason: String, isMove: Bool = false) -> Proposal {
        Proposal.wait(reason).then(attempt(kind, because: reason, isMove: isMove))
    }

    func standby(reason: String, id: String) -> Action.Kind {
        .standby(
            node: node,
            mark: StandbyMark(owner: StandbyMark.agentOwner, reason: reason, since: input.wall, until: nil, id: id))
    }
}
