internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// One thing to notify: a problem that began or ended, or an event. Its JSON is what webhooks and hooks receive, and what
/// the queue stores. Every text is one printable line of bounded length.
struct Notice: Codable, Equatable, Sendable {
    enum Kind: String, Codable, Sendable {
        case finding, alarm, peer, daemon, channel, evacuation, fencing, test
    }

    enum State: String, Codable, Sendable {
        case firing, reminder, resolved
        /// Happened once, and is never resolved.
        case event
    }

    /// The same from a problem's beginning to its end.
    let id: String
    let kind: Kind
    var state: State
    var severity: Alarm.Severity
    /// The node concerned, which may be the sender's peer.
    let node: String
    let component: String
    let summary: String
    let evidence: [String]
    /// What Forewarn did, or would have done.
    let action: String
    let advice: String
    /// Seconds since 1970.
    var startedAt: Int64
    var endedAt: Int64?

    init(
        _ kind: Kind, key: String, _ severity: Alarm.Severity, node: String, component: String = "", summary: String,
        evidence: [String] = [], action: String = "", advice: String = "", at time: Int64
    ) {
        id = Self.id(kind, key: key)
        self.kind = kind
        state = [.evacuation, .fencing, .test].contains(kind) ? .event : .firing
        self.severity = severity
        self.node = Printable.clean(node)
        self.component = Printable.clean(component)
        self.summary = Printable.clean(summary)
        self.evidence = evidence.prefix(6).map { Printable.clean($0, limit: 600) }
        self.action = Printable.clean(action, limit: 600)
        self.advice = Printable.clean(advice, limit: 600)
        startedAt = time
    }

    static func id(_ kind: Kind, key: String) -> String { Printable.clean("\(kind.rawValue)/\(key)") }

    static func timestamp(_ time: Int64) -> String { Date(timeIntervalSince1970: Double(time)).formatted(.iso8601) }

    var headline: String {
        let label: String = state == .resolved ? "RESOLVED" : severity.rawValue.uppercased()
        return "\(label)\(state == .reminder ? " (reminder)" : "") \(node): \(summary)"
    }

    var text: String {
        var rows: [(label: String, value: String)] = [(state == .event ? "Time" : "Since", Self.timestamp(startedAt))]
        if let endedAt {
            rows.append(("Ended", Self.timestamp(endedAt)))
        } else {
            rows += evidence.map { ("Evidence", $0) } + [("Forewarn", action), ("What to do", advice)]
        }
        return ([headline] + rows.filter { !$0.value.isEmpty }.map { "  \($0.label): \($0.value)" })
            .joined(separator: "\n")
    }
}

/// Both clocks: delays use the monotonic one; what is shown or outlives a restart uses the wall clock.
struct Moment: Sendable {
    let instant: MonotonicInstant
    /// Seconds since 1970.
    let wall: Int64

    static var now: Moment { Moment(instant: MonotonicClock.now(), wall: Int64(WallClock.now())) }
}
