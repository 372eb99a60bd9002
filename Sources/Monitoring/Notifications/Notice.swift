internal import AgentAPI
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

    enum Severity: String, Codable, Sendable, CaseIterable, Comparable {
        case advisory, warning, critical

        static func < (left: Severity, right: Severity) -> Bool { allCases.prefix { $0 != right }.contains(left) }
    }

    /// Why an incident is sent again.
    enum Change: String, Codable, Sendable {
        /// To a higher severity.
        case escalated
        /// A worse rule or another lost member, at the same severity.
        case worse
        case unobserved
        /// It has returned soon after it was resolved.
        case flapping
        /// Its evacuation, fencing or rebuild goes as planned, or the cluster is unprotected for another cause that needs nobody.
        case progress
    }

    /// The same from a problem's beginning to its end.
    let id: String
    let kind: Kind
    var state: State
    var severity: Severity
    /// The node concerned, which may be the sender's peer.
    let node: String
    let component: String
    var summary: String
    var evidence: [String]
    /// What Forewarn did, or would have done.
    var action: String
    var advice: String
    /// Seconds since 1970.
    var startedAt: Int64
    var endedAt: Int64?
    var part: Part?
    /// Of the sender, if the notice is about it.
    var server: Part?
    /// Shared by one occurrence of a problem and the evacuation that it causes.
    var incident: String?
    var change: Change?
    /// How it ended. Only some outcomes are repairs.
    var outcome: ProblemDocument.Outcome?
    /// Of the override that silenced it.
    var reason: String?
    /// It reports an operator's own work. nil is no.
    var isPlanned: Bool?
    /// Of a resolved problem: what follows for the cluster.
    var next: String?
    /// It is about the test fault of `forewarn rehearse`. nil is no.
    var isRehearsal: Bool?
    /// It is real, but began during a rehearsal, which may have caused it. nil is no.
    var duringRehearsal: Bool?
    /// Of a fencing. nil is no.
    var hasFailed: Bool?

    init(
        _ kind: Kind, key: String, _ severity: Severity, node: String, component: String = "", summary: String,
        evidence: [String] = [], action: String = "", advice: String = "", at time: Int64
    ) {
        id = Self.id(kind, key: key)
        self.kind = kind
        state = [.evacuation, .fencing, .test].contains(kind) ? .event : .firing
        self.severity = severity
        self.node = Printable.clean(node)
        self.component = Printable.clean(component)
        self.summary = Printable.clean(summary)
        self.evidence = evidence.prefix(8).map { Printable.clean($0, limit: 600) }
        self.action = Printable.clean(action, limit: 600)
        self.advice = Printable.clean(advice, limit: 600)
        startedAt = time
    }

    /// The same notice in the words of a newer one.
    func rewritten(as newer: Notice) -> Notice {
        var notice: Notice = self
        (notice.summary, notice.evidence, notice.action, notice.advice) = (
            newer.summary, newer.evidence, newer.action, newer.advice
        )
        notice.isPlanned = newer.isPlanned
        return notice
    }

    static func id(_ kind: Kind, key: String) -> String { Printable.clean("\(kind.rawValue)/\(key)") }

    static func timestamp(_ time: Int64) -> String { Date(timeIntervalSince1970: Double(time)).formatted(.iso8601) }

    /// For the message as a whole. The loss of protection stays critical until it ends, but not every update of it is a page.
    var urgency: Severity { change == .progress && ProtectionProblems.isLoss(id) ? .warning : severity }

    var headline: String {
        (isRehearsal == true ? "REHEARSAL: " : "") + statement
            + (duringRehearsal == true ? " (during a rehearsal)" : "")
    }

    private var statement: String {
        guard state != .resolved else { return "\((outcome ?? .resolved).words.uppercased()) \(node): \(summary)" }
        let label: String =
            change == .progress ? "UPDATE" : isPlanned == true ? "NOTICE" : severity.rawValue.uppercased()
        let remarks: [Change?: String] = [
            .worse: ", worse than before", .unobserved: ", no longer visible", .flapping: ", flapping",
        ]
        return "\(label)\(state == .reminder ? " (reminder)" : "") \(node): \(summary)\(remarks[change] ?? "")"
    }

    private var explanation: String {
        switch (outcome, change) {
        case (.resolved, _) where isRehearsal == true: "The test fault has ended."
        case (.resolved, _): kind == .finding ? "Current readings no longer show this fault." : ""
        case (.replaced, _): "Another part has taken its place."
        case (.cleared, _): "An operator reported the repair with forewarn clear."
        case (.acknowledged, _): "Not repaired: an operator accepted its error counts. Growth is reported again."
        case (.silenced, _): "Not repaired: an override hides it (\(reason ?? "no reason given"))."
        case (.unobserved, _): "Nothing on this node reports it any more, and nothing showed a repair."
        case (nil, .unobserved): "The part cannot be read, and this is its last known state. Run forewarn status."
        case (nil, .flapping): "It has returned, so it must now stay good for longer before it is resolved."
        case (nil, _): ""
        }
    }

    var text: String {
        var rows: [(label: String, value: String)] = [("Part", part), ("Server", server)].map {
            ($0, Printable.clean($1?.words ?? "", limit: 400))
        }
        rows.append((state == .event ? "Time" : "Since", Self.timestamp(startedAt)))
        if let endedAt {
            rows += [
                ("Ended", Self.timestamp(endedAt)), ("Was", evidence.first ?? ""), ("Outcome", explanation),
                ("Next", next ?? ""),
            ]
        } else {
            rows +=
                evidence.map { ("Evidence", $0) } + [
                    ("Note", explanation), ("Forewarn", action), ("What to do", advice),
                ]
        }
        return ([headline] + rows.filter { !$0.value.isEmpty }.map { "  \($0.label): \($0.value)" })
            .joined(separator: "\n")
    }
}

/// Delays use the monotonic clock, what is shown uses the wall clock, and what outlives a restart uses `clocks`.
struct Moment: Sendable {
    /// Without it, only the wall clock counts the time across a reboot.
    private static let currentBoot: String = (try? BootID.current()) ?? ""

    let instant: MonotonicInstant
    /// Seconds since 1970.
    let wall: Int64
    var boot: String = ""
    /// `NotifierState` sets it from its `SummedUptime`.
    var uptime: Int64 = 0

    static var now: Moment { Moment(instant: MonotonicClock.now(), wall: Int64(WallClock.now()), boot: currentBoot) }

    var clocks: Clocks { Clocks(wall: wall, uptime: uptime) }
}
