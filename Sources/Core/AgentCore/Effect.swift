package import HealthModel
package import HealthPolicy

package typealias RequestID = UInt64

/// What an `AgentStateMachine` asks of its driver.
package enum Effect: Sendable {
    /// Must be answered by one `AgentEvent.reply`, within a deadline. Requests may complete in any order.
    indirect case request(RequestID, Request)
    /// The reply is no longer wanted, and is ignored if it comes.
    case cancel(RequestID)
    /// Send `AgentEvent.wake`. Several of these may be merged.
    case wakeSoon
    /// An evaluation has ended: `alarms` and `nextWake(at:)` are up to date.
    case evaluated
    indirect case answer(CommandID, CommandAnswer)
    /// For the journal and the history. Nothing depends on it.
    indirect case record(Record)
}

package enum Request: Sendable {
    case observe
    case revision
    case preview(PreviewRequest)
    /// Writes our statement and reads all back. The action is the one that this statement carries out.
    case state(PeerStatement, Action?)
    case perform(Action, byOperator: Bool)
    case repair(RepairDecision)
    case upkeep
    case save(AgentState)
}

/// Something that the machine took in, decided or did, in that order.
package enum Record: Sendable {
    case report(ProbeReport)
    case assessed(NodeHealth)
    /// The assessment and statements on which the next step is decided.
    case reviewed(Assessment, [NodeStatement])
    case view(ClusterView)
    case unreachable(RequestFailure, isNew: Bool)
    case statements([NodeStatement])
    /// A step of the engine that leaves the previous decision in force.
    case considered(Decision)
    case decided(Decision, carriedOut: Bool)
    case stepLimitReached
    case finished(Action, ActionOutcome)
    /// An operator's command or a reload came between the decision and the request.
    case abandoned(Action)
    case repaired(RepairDecision, ActionOutcome)
    case operatorActed(Action, ActionOutcome)
    case hold(DecisionState.OperatorHold?)
    case holdExpired(DecisionState.OperatorHold)
    /// nil for the whole node.
    case cleared(parts: [Component]?)
    case verdict(DecisionLedger.Entry, owner: String)
    case mode(AgentMode, previous: String?, underWay: Action?)
    /// The settings or the acknowledged counters have changed, which a replay has to follow.
    case checkpoint(Checkpoint)
}

package struct Checkpoint: Sendable {
    package let node: String
    package let mode: AgentMode
    package let engine: DecisionEngine
    package let assessor: any AssessorPort
    package let cluster: ClusterTracker
}

/// Collects the effects of one event and numbers the requests.
struct Outbox: Sendable {
    private var effects: [Effect] = []
    private var lastID: RequestID = 0

    mutating func add(_ effect: Effect) { effects.append(effect) }

    mutating func record(_ record: Record) { effects.append(.record(record)) }

    mutating func request(_ request: Request) -> RequestID {
        lastID += 1
        effects.append(.request(lastID, request))
        return lastID
    }

    mutating func flush() -> [Effect] {
        defer { effects = [] }
        return effects
    }
}
