import AgentAPI
import AgentConfiguration
import FoundationEssentials
import HealthModel

@testable import Notifications

/// The notifier's state on a simulated clock, with the answers of a healthy pair that a test then changes.
struct Stage {
    static let epoch: Int64 = 1_800_000_000

    var configuration: Configuration
    var state = NotifierState(node: "a", at: Moment(instant: MonotonicInstant(nanoseconds: 0), wall: epoch))
    var status = StatusDocument(
        node: "a", mode: "act", health: .green, score: 100, rung: .observe, wanted: .observe,
        peer: [
            PeerDocument(
                node: "b", freshness: .fresh, health: .green, score: 100, mode: "act", rung: .observe,
                ageMilliseconds: 0, message: nil)
        ],
        assessment: AssessmentDocument(complete: true, findings: [], senses: []),
        cluster: ClusterDocument(unreachable: ""), fencing: [],
        decision: DecisionDocument(
            step: "wait", reason: "the decision", wanted: .observe, held: .observe, causes: [], gate: [],
            ageMilliseconds: 0, recheckMilliseconds: nil, underWay: nil), alarms: [])
    var entries: [LedgerDocument.Entry] = []
    var withoutMove: [LedgerDocument.Entry] = []
    var isDaemonUp = true
    var broken: Set<String> = []
    var rejects: (Message) -> Bool = { _ in false }
    var seconds: Int64 = 0
    /// Seconds by which the wall clock has been set forward.
    var clockError: Int64 = 0
    private var bootedAt: Int64 = 0
    private var stored: NotifierState?

    init(_ text: String = "[[channel]]\nurl = 'http://localhost'") throws {
        configuration = try Configuration.parse(text, file: "test")
        status.cluster.reachable = true
        status.cluster.nodes = ["a", "b"].map {
            NodeDocument(
                NodeView(
                    name: $0, id: $0, online: true, unclean: false, standby: false, maintenance: false, pending: false,
                    shutdown: false, isDC: false, transientHealth: .absent, permanentHealth: .absent,
                    standbyMark: nil, statement: nil))
        }
    }

    var now: Moment {
        Moment(
            instant: MonotonicInstant(nanoseconds: (seconds - bootedAt) * 1_000_000_000),
            wall: Self.epoch + seconds + clockError, boot: "\(bootedAt)")
    }

    /// Its confirmed findings stand in for the daemon's records, unless the test supplies some.
    var answer: StatusDocument {
        var answer = status
        answer.problems =
            status.problems
            ?? status.assessment.findings.filter { $0.confidence == .confirmed }.map { ProblemDocument($0, others: []) }
        return answer
    }

    var poll: NotifierState.Poll {
        let ledger = LedgerDocument(
            node: "a", mode: status.mode, wall: now.wall, entries: entries, withoutMove: withoutMove, rules: [],
            waiting: nil, forgotten: nil, forgottenUntil: nil)
        return isDaemonUp ? .success((answer, ledger)) : .failure(APIError(.unreachable, "nobody listens"))
    }

    /// What is delivered within so many seconds.
    @discardableResult
    mutating func run(_ duration: Int64 = 100, step: Int64 = 2) -> [Message] {
        var messages: [Message] = []
        for _ in 0..<duration / step {
            seconds += step
            let now = now
            if state.update(poll, configuration, at: now) { stored = state }
            for channel in configuration.channels.flatMap(state.lanes) {
                guard let message = state.due(on: channel, at: now) else { continue }
                let failure: DeliveryFailure? =
                    broken.contains(channel.name)
                    ? DeliveryFailure(reason: "refused", output: "token")
                    : rejects(message) ? DeliveryFailure(reason: "413", isRejection: true) : nil
                state.finish(message, on: channel, failure: failure, configuration, at: now)
                stored = state
                if failure == nil { messages.append(message) }
            }
        }
        return messages
    }

    mutating func headlines(_ duration: Int64 = 100) -> [String] {
        run(duration).flatMap(\.notifications).map(\.headline)
    }

    mutating func restart() throws {
        state = try JSONDecoder().decode(NotifierState.self, from: JSONEncoder().encode(state))
    }

    /// Loses what the notifier has not asked to store.
    mutating func reboot() throws {
        (state, bootedAt) = (stored ?? state, seconds)
        try restart()
    }

    mutating func find(
        _ severity: Finding.Severity, _ names: [String] = ["CPU"], _ confidence: Finding.Confidence = .confirmed
    ) {
        status.assessment.findings = names.map { name in
            FindingDocument(
                Finding(
                    id: "rule.\(severity)/temperature/\(name)", rule: "rule.\(severity)",
                    component: Component(kind: .temperature, id: name, name: name), severity: severity,
                    confidence: confidence, scope: .node, consequence: .none, penalty: 1, firstSeen: now.instant,
                    lastSeen: now.instant, latched: false, evidence: ["\(name) reads 93"], advice: "Check the fans."),
                at: now.instant)
        }
    }

    func entry(outcome: String?, rung: String = "evacuate", age: Int64 = 0) -> LedgerDocument.Entry {
        LedgerDocument.Entry(
            number: entries.count + withoutMove.count + 1, wall: now.wall - age, causes: [], rules: [], value: -60000,
            carriedOut: outcome != nil, outcome: outcome, verdict: nil, rung: rung, evidence: ["CPU reads 93"],
            gate: nil,
            stoppedBy: nil)
    }
}
