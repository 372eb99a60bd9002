internal import HealthModel
internal import StallWatch
internal import Synchronization

/// Tells this node's `forewarn-stall` what to watch, hears the reports of all nodes, and challenges a hung one.
final class StallExchange: Sendable {
    private struct State {
        var book: StallBook = StallBook()
        var consent: StallMessage.Consent = .silent
        var drives: [[String]] = []
        var sent: (order: StallMessage, at: Duration)?
        /// The heartbeats since the reporter's last reply that have sent it an order.
        var unanswered: (count: Int, since: Duration)?
    }

    private static let renewal: Duration = .seconds(30)

    private let link: any StallLink
    private let clock: ActuatorClock
    private let state: Mutex<State> = Mutex(State())

    init(link: any StallLink, clock: ActuatorClock) {
        (self.link, self.clock) = (link, clock)
    }

    private var now: Duration { .nanoseconds(clock.now().nanoseconds) }

    var isReporterMissing: Bool {
        state.withLock { $0.unanswered.map { $0.count > 3 && now - $0.since > Self.renewal * 2 } ?? false }
    }

    /// By Corosync's ID of the node.
    var stalls: [String: StallView] {
        state.withLock { $0.book.stalls(at: now) }.reduce(into: [:]) { result, entry in
            let (report, seconds): (StallMessage.Report, Int) = (
                entry.value.report, entry.value.isCurrent ? entry.value.report.seconds : 0
            )
            result[String(entry.key)] = StallView(
                id: String(report.id), device: report.device,
                phase: seconds >= RequestTimes.hangLimit
                    ? .hung : seconds >= RequestTimes.stallLimit ? .stalled : .brief,
                objection: Self.objection(report.consent))
        }
    }

    /// Before the statement is written, which a hung Pacemaker would prevent.
    func follow(_ statement: PeerStatement) {
        order { $0.consent = statement.hold == true ? .held : statement.mode == .act ? .given : .shadow }
    }

    func watch(_ drives: [[String]]) { order { $0.drives = drives } }

    /// A statement has been written. Corosync admits us only while Pacemaker runs, and logs each refusal.
    func keepUp() {
        link.connect { [self] in received($0, from: $1, isLocal: $2) }
        order { state in
            guard state.unanswered != nil || state.sent.map({ now - $0.at >= Self.renewal }) ?? true else { return }
            (state.sent, state.unanswered) = (nil, ((state.unanswered?.count ?? 0) + 1, state.unanswered?.since ?? now))
        }
    }

    /// Whether the node answers a challenge with a new sample of the same stall.
    func confirms(_ stall: String, on node: NodeView) async -> Bool {
        guard let number: UInt32 = UInt32(node.id), let id: UInt64 = UInt64(stall) else { return false }
        link.send(state.withLock { $0.book.challenge(number, at: now) })
        while !Task.isCancelled {
            if let verdict: Bool = state.withLock({ $0.book.confirms(id, at: now) }) { return verdict }
            await clock.pause(.milliseconds(20))
        }
        return false
    }

    /// Sends the order if it is news.
    private func order(after change: (inout State) -> Void) {
        let news: StallMessage? = state.withLock { state in
            change(&state)
            let order: StallMessage = .watch(state.consent, drives: state.drives)
            guard order != state.sent?.order else { return nil }
            (state.sent, state.unanswered) = ((order, now), state.unanswered ?? (0, now))
            return order
        }
        news.map(link.send)
    }

    private func received(_ message: StallMessage, from sender: UInt32, isLocal: Bool) {
        state.withLock { state in
            if case .stalled(let report) = message { state.book.heard(report, of: sender, at: now) }
            if message == .watching, isLocal { state.unanswered = nil }
        }
    }

    private static func objection(_ consent: StallMessage.Consent) -> String? {
        switch consent {
        case .given: nil
        case .shadow: "its agent is in mode shadow"
        case .held: "it is on hold"
        case .silent: "its agent was not running"
        }
    }
}
