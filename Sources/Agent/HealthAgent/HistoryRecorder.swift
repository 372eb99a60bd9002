internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import History

/// Turns the state machine's records into the history that `forewarn replay` reads.
struct HistoryRecorder {
    private let inbox: HistoryInbox
    private var statements: [String: NodeStatement] = [:]
    private var decision: RecordedDecision?

    init(_ inbox: HistoryInbox) { self.inbox = inbox }

    func prepare(for event: AgentEvent, _ machine: AgentStateMachine, at now: Moment) {
        switch event {
        case .wake where inbox.wantsChapter: write(machine.checkpoint, isStart: false, at: now)
        case .reloaded(let settings): inbox.setOverrides(settings.overrides)
        default: break
        }
    }

    mutating func write(_ record: Record, at now: Moment) {
        func note(_ event: HistoryEvent) { inbox.note(event, at: now.instant) }
        switch record {
        case .report(let report): inbox.note(report, at: now.instant, wall: now.wall)
        case .assessed(let health): note(.assessed(health))
        case .view(let view): note(.view(Self.trimmed(view)))
        case .unreachable(let failure, _): note(.unreachable(failure.message))
        case .statements(let all):
            for statement in all where statements.updateValue(statement, forKey: statement.node) != statement {
                note(.statement(statement))
            }
        case .decided(let decided, _):
            let next: RecordedDecision = RecordedDecision(
                step: decided.step.word, wanted: decided.wanted.rawValue, held: decided.held.rawValue,
                causes: decided.causes, closed: decided.gate.closed.map(\.question.rawValue), reason: decided.reason)
            if !next.repeats(decision) { note(.decided(next)) }
            decision = next
        case .cleared(let parts): note(.cleared(parts: parts))
        case .checkpoint(let checkpoint): write(checkpoint, isStart: false, at: now)
        default: break
        }
    }

    func write(_ state: Checkpoint, isStart: Bool, at now: Moment) {
        let chapter: HistoryChapter = HistoryChapter(
            node: state.node, mode: state.mode.rawValue, isStart: isStart, memory: state.assessor.memory,
            wall: now.wall - Double(now.instant.nanoseconds) / 1e9, assessor: inbox.assessor,
            cluster: state.cluster.view.map { .view(Self.trimmed($0)) } ?? state.cluster.knowledge,
            statements: state.cluster.statements.all, paths: state.assessor.paths)
        inbox.note(.chapter(chapter), at: now.instant)
    }

    /// Statements are recorded separately, and the assessor does not read the revision.
    private static func trimmed(_ full: ClusterView) -> ClusterView {
        var view: ClusterView = full
        view.revision = nil
        for index in view.nodes.indices { view.nodes[index].statement = nil }
        return view
    }
}
