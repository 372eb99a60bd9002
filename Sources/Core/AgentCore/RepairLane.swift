internal import HealthModel
internal import HealthPolicy

/// Carries out the `RepairPolicy`'s decisions and the actuator's upkeep, one request at a time, beside the engine's actions.
struct RepairLane: Sendable {
    private var policy: RepairPolicy
    private var pending: (id: RequestID, decision: RepairDecision?)?
    /// A view that is not newer than this has been judged, or does not show the last repair.
    private var judgedUntil: MonotonicInstant?
    private var isUpkeepDue: Bool = false

    init(startedAt: Int64) {
        policy = RepairPolicy(startedAt: startedAt)
    }

    var pendingID: RequestID? { pending?.id }

    /// A crash report of this node is about to change, and a restart may wait for that.
    static func isExamining(_ view: ClusterView?) -> Bool {
        guard let view, view.quorate, let facts: RepairFacts = view.repairs else { return false }
        return view.nodes.contains {
            facts.reported.contains($0.name)
                && ($0.crash?.state == .examined || $0.crash?.state == .pending && facts.examination == .running)
        }
    }

    /// - Parameter isFresh: the view is new enough to act on (I2).
    /// - Returns: whether the cluster has to be read again.
    mutating func advance(_ input: RepairPolicy.Input, isFresh: Bool, _ out: inout Outbox) -> Bool {
        guard pending == nil, input.view.repairs != nil else { return false }
        guard judgedUntil.map({ $0 < input.view.observedAt }) ?? true else { return policy.awaitsReading(input) }
        (judgedUntil, isUpkeepDue) = (input.view.observedAt, true)
        if isFresh, let decision: RepairDecision = policy.next(input) {
            pending = (out.request(.repair(decision)), decision)
        } else {
            requestUpkeep(&out)
        }
        return !isFresh
    }

    /// The reply to `pendingID`.
    /// - Returns: whether a repair has changed the cluster.
    mutating func received(_ reply: Reply, at now: MonotonicInstant, _ out: inout Outbox) -> Bool {
        defer { requestUpkeep(&out) }
        guard let decision: RepairDecision = pending.take()?.decision else { return false }
        let outcome: ActionOutcome = reply.outcome(at: now)
        policy.finished(decision, outcome)
        judgedUntil = now
        out.record(.repaired(decision, outcome))
        return outcome.succeeded
    }

    private mutating func requestUpkeep(_ out: inout Outbox) {
        guard isUpkeepDue else { return }
        (pending, isUpkeepDue) = ((out.request(.upkeep), nil), false)
    }
}
