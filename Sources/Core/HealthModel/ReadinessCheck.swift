/// One fact about whether failover would work. Status, check, metrics, the page and doctor all render these.
package struct ReadinessCheck: Codable, Equatable, Sendable {
    package enum Verdict: String, Codable, Sendable {
        case passed
        /// It works, with less redundancy than was configured.
        case degraded
        case failed
        case unknown
    }

    /// What would not work.
    package enum Effect: String, Codable, Sendable {
        /// Pacemaker fences a dead node and starts its services elsewhere.
        case crashRecovery = "crash-recovery"
        /// Forewarn moves the services off an unhealthy node.
        case evacuation
        case both

        package func includes(_ other: Effect) -> Bool { self == .both || self == other }
    }

    package var code: CheckCode
    /// A node, resource or device; empty for the cluster.
    package var subject: String
    package var verdict: Verdict
    package var affects: Effect
    /// It follows from an operator's command or from configured pacing, not from a fault.
    package var isPlanned: Bool
    /// A few words for a headline.
    package var summary: String
    /// Whole sentences.
    package var cause: String
    /// Whole sentences; empty if `cause` says what to do.
    package var remedy: String
    /// Shell commands that doctor prints instead of `remedy`.
    package var commands: [String]
    /// The node whose return, or whose copy of a database, ends it; nil for none.
    package var awaits: String?
    /// It usually ends by itself. nil is no.
    package var isPassing: Bool?
    /// Only the checks of a running agent have one.
    package var next: NextStep?

    /// - Parameter detail: follows the summary after a colon.
    package init(
        _ code: CheckCode, subject: String = "", _ verdict: Verdict = .failed, affects: Effect, isPlanned: Bool = false,
        _ summary: String, detail: String? = nil, remedy: String = "", commands: [String] = [], awaits: String? = nil,
        isPassing: Bool = false
    ) {
        (self.awaits, self.isPassing) = (awaits, isPassing ? true : nil)
        self.code = code
        self.subject = subject
        self.verdict = verdict
        self.affects = affects
        self.isPlanned = isPlanned
        self.summary = summary
        let text: String = summary + (detail.map { ": \($0)" } ?? "")
        cause = text.hasSuffix(".") ? text : text + "."
        self.remedy = remedy
        self.commands = commands
    }

    /// A critical alarm.
    package init(_ alarm: Alarm) {
        self.init(
            CheckCode(alarm.code), subject: alarm.subject, affects: alarm.affects ?? .evacuation,
            "a critical alarm is active")
        cause = alarm.message
    }

    /// The remedy of a check that doctor can say more about.
    package static let seeDoctor: String = "Run forewarn doctor."

    package var refersToDoctor: Bool { remedy == Self.seeDoctor }
    package var isObstacle: Bool { verdict == .failed || verdict == .unknown }
    package var message: String { remedy.isEmpty ? cause : "\(cause) \(remedy)" }
}
