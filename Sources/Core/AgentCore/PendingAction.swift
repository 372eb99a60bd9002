internal import HealthModel
internal import HealthPolicy

/// The one action between its decision and its outcome.
struct PendingAction: Sendable {
    let action: Action
    let input: DecisionInput
    /// nil while the state file is told of the action, which happens before the cluster is.
    var requestID: RequestID?

    init(_ action: Action, _ input: DecisionInput) { (self.action, self.input) = (action, input) }

    var isSent: Bool { requestID != nil }

    /// Fencing takes seconds. Evaluations continue meanwhile, but start no other action.
    var runsInBackground: Bool { isSent && action.kind.takesLong }

    /// An announcement does not survive a restart, so the move need not wait for the disk twice.
    var needsSavedIntent: Bool { if case .announce = action.kind { false } else { true } }

    /// `engine` as it will be if the action ends with `status`.
    func applied(to engine: DecisionEngine, as status: ActionOutcome.Status) -> DecisionEngine {
        var after: DecisionEngine = engine
        after.finished(action, ActionOutcome(status: status, message: "", finishedAt: input.now), input)
        return after
    }

    /// What a restart must assume: the action was requested and its result is unknown.
    func stateToSave(_ engine: DecisionEngine) -> DecisionState { applied(to: engine, as: .unconfirmed).state }
}

extension Action {
    /// It is, or announces, the evacuation of a node that runs services.
    package var movesWorkload: Bool { if case .announce(let intent) = kind { intent.moves } else { countsAsMove } }
}
