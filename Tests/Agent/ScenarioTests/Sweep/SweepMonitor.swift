import AgentAPI
import AgentConfiguration
import HealthModel

@testable import Notifications

/// One node's `forewarn-monitor` with a hook and the shipped timings, and what the hook has received.
struct SweepMonitor {
    typealias Poll = NotifierState.Poll

    private static let configuration = try? Configuration.parse(
        "[[channel]]\nname = 'hook'\ntype = 'hook'\ncommand = '/bin/true'\n", file: "sweep")

    private var state: NotifierState
    /// The headline of each problem that was announced and not resolved.
    private(set) var open: [String: String] = [:]
    /// When a critical message last announced something.
    private(set) var pagedAt: MonotonicInstant?
    /// The headline of every notice that was sent.
    private(set) var sent: [String] = []
    /// A planted bug: notices whose ID contains one of these are lost.
    var dropped: [String] = []

    init(_ node: String, at now: MonotonicInstant, wall: Double) {
        state = NotifierState(node: node, at: Moment(instant: now, wall: Int64(wall)))
    }

    /// The state machine keeps no records of problems, so its confirmed findings stand in.
    private static func withProblems(_ status: StatusDocument) -> StatusDocument {
        var answer = status
        let confirmed = status.assessment.findings.filter { $0.confidence == .confirmed }
        answer.problems = Dictionary(grouping: confirmed) { ProblemDocument.id(ofFinding: $0.id, $0.severity) }.values
            .map { ProblemDocument($0[0], others: Array($0.dropFirst())) }
            .sorted { ($1.severity, $0.id) < ($0.severity, $1.id) }
        return answer
    }

    mutating func poll(_ poll: Poll, at now: MonotonicInstant, wall: Double) {
        guard let configuration = Self.configuration, let channel = configuration.channels.first else { return }
        let moment = Moment(instant: now, wall: Int64(wall))
        _ = state.update(poll.map { (Self.withProblems($0.0), $0.1) }, configuration, at: moment)
        guard let message = state.due(on: channel, at: moment) else { return }
        state.finish(message, on: channel, failure: nil, configuration, at: moment)
        for notice in message.notifications where !dropped.contains(where: notice.id.contains) {
            sent.append(notice.headline)
            if notice.state != .event { open[notice.id] = notice.state == .resolved ? nil : notice.headline }
            if notice.severity == .critical, [.firing, .event].contains(notice.state) { pagedAt = now }
        }
    }
}
