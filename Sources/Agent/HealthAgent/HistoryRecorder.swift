internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import History

/// Turns the state machine's records into the history that `forewarn replay` reads.
struct HistoryRecorder {
    /// In bytes. Without a larger drive history, a replay predicts from the reports alone.
    private static let driveHistoryLimit: Int = 131_072

    private let inbox: HistoryInbox
    private let boot: String
    private var statements: [String: NodeStatement] = [:]

    init(_ inbox: HistoryInbox, boot: String) {
        self.inbox = inbox
        self.boot = boot
    }

    func prepare(for event: AgentEvent, _ machine: AgentStateMachine, at now: Moment) {
        switch event {
        case .wake where inbox.wantsChapter: write(machine.checkpoint, isStart: false, at: now)
        case .reloaded(let settings): inbox.setOverrides(settings.overrides)
        case .driveHistoryRestored(let ledger):
            let bytes: [UInt8] = ledger.bytes
            if bytes.count <= Self.driveHistoryLimit { inbox.note(.drives(bytes), at: now.instant) }
        default: break
        }
    }

    mutating func write(_ record: Record, _ engine: DecisionEngine, at now: Moment) {
        func note(_ event: HistoryEvent) { inbox.note(event, at: now.instant) }
        switch record {
        case .report(let report):
            inbox.note(report, at: now.instant, wall: now.wall, day: NodeDay(wall: now.wall, boot: boot))
        case .assessed: note(.assessed)
        case .view(let view): note(.view(Self.trimmed(view)))
        case .unreachable(let failure, _): note(.unreachable(failure.message))
        case .statements(let all):
            for statement in all where statements.updateValue(statement, forKey: statement.node) != statement {
                note(.statement(statement))
            }
        case .previewed(let preview): note(.previewed(preview))
        case .previewsDiscarded: note(.previewsForgotten)
        case .step(let decision, let input, let kind): note(.step(Self.step(decision, input, kind, engine)))
        case .finished(let action, let outcome): note(.finished(action, outcome))
        case .hold(let hold): note(.hold(hold))
        case .cleared(let result): note(.cleared(result))
        case .verdict(_, _, _, let belowFloor): note(.demoted(belowFloor))
        case .checkpoint(let checkpoint): write(checkpoint, isStart: false, at: now)
        case .reviewed, .stepLimitReached, .abandoned, .operatorActed, .holdExpired, .mode: break
        }
    }

    func write(_ state: Checkpoint, isStart: Bool, at now: Moment) {
        let chapter: HistoryChapter = HistoryChapter(
            boot: boot, node: state.node, mode: state.mode.rawValue, isStart: isStart, engine: state.engine,
            memory: state.assessor.memory, demoted: state.demoted, day: NodeDay(wall: now.wall, boot: boot)?.day,
            wall: now.wall - Double(now.instant.nanoseconds) / 1e9, assessor: inbox.assessor,
            cluster: state.cluster.view.map { .view(Self.trimmed($0)) } ?? state.cluster.knowledge,
            statements: state.cluster.statements.all, previews: state.cluster.previews, paths: state.assessor.paths)
        inbox.note(.chapter(chapter), at: now.instant)
    }

    private static func step(
        _ decision: Decision, _ input: DecisionInput, _ kind: Record.StepKind, _ engine: DecisionEngine
    ) -> HistoryStep {
        let ending: HistoryStep.Ending =
            switch kind {
            case .intermediate: .goesOn
            case .settled: .settled
            case .unchanged: .stands
            case .command: .order
            }
        var usesNonce: Bool = engine.state.powerOff?.nonce == input.nonce
        if case .act(let action) = decision.step, case .announce(let intent) = action.kind {
            usesNonce = usesNonce || intent.nonce == input.nonce
        }
        return HistoryStep(
            ending: ending, nonce: usesNonce ? input.nonce : nil,
            decision: DecisionGist(decision, health: input.assessment.health))
    }

    /// Statements are recorded separately, and the engine does not read the revision.
    private static func trimmed(_ full: ClusterView) -> ClusterView {
        var view: ClusterView = full
        view.revision = nil
        for index in view.nodes.indices { view.nodes[index].statement = nil }
        return view
    }
}
