/// One fact about whether failover would work. Status, check, metrics, the page, notifications, doctor and setup all render
/// these, and none of them reads their sentences.
package struct Check: Codable, Equatable, Sendable {
    package enum Verdict: String, Codable, Sendable {
        case passed
        /// It works, with less redundancy than was configured.
        case degraded
        case failed
        case unknown
        /// Doctor could not make it.
        case skipped
    }

    /// Tells apart the causes that share a code.
    package enum Reason: String, Codable, Sendable {
        /// The daemon or the actuator has only just started.
        case starting
        /// A peer's first heartbeat is due.
        case awaitsPeer = "awaits-peer"
        /// A node is unhealthy, silent or still evacuated.
        case health
        /// A safety check would stop the evacuation.
        case gate
        case alarm
    }

    /// Equal for the checks that say the same of different nodes.
    package enum Likeness: Codable, Equatable, Sendable {
        case key(String)
        /// The cause is "If NODE " and then this.
        case consequence(String)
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
    package var reason: Reason?
    package var verdict: Verdict
    package var affects: Effect
    /// It follows from an operator's command or from configured pacing, not from a fault.
    package var isPlanned: Bool
    /// A few words for a headline.
    package var summary: String
    /// Whole sentences.
    package var cause: String
    /// nil for no remedy.
    private var fix: Remedy?
    /// The node whose return, or whose copy of a database, ends it; nil for none.
    package var awaits: String?
    /// It usually ends by itself. nil is no.
    package var isPassing: Bool?
    /// Only the checks of a running agent have one.
    package var next: NextStep?
    package var likeness: Likeness?

    /// - Parameter detail: follows the summary after a colon.
    package init(
        _ code: CheckCode, subject: String = "", _ verdict: Verdict = .failed, affects: Effect, isPlanned: Bool = false,
        _ summary: String, detail: String? = nil, remedy: Remedy = "", commands: [ShellCommand] = [],
        awaits: String? = nil,
        isPassing: Bool = false, reason: Reason? = nil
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
        self.remedy.commands += commands
        self.reason = reason
    }

    package init(_ alarm: Alarm) {
        self.init(
            CheckCode(alarm.code), subject: alarm.subject, alarm.severity == .critical ? .failed : .degraded,
            affects: alarm.affects ?? .evacuation, "a critical alarm is active",
            commands: alarm.remedy.map { [ShellCommand($0)] } ?? [], reason: .alarm)
        cause = alarm.cause
    }

    package var remedy: Remedy {
        get { fix ?? "" }
        set { fix = newValue == "" ? nil : newValue }
    }

    package var isObstacle: Bool { verdict == .failed || verdict == .unknown }

    package var message: String {
        if !remedy.advice.isEmpty { return "\(cause) \(remedy.advice)" }
        guard reason == .alarm, let command: ShellCommand = remedy.commands.first else { return cause }
        return cause.dropLast() + Alarm.ending(command.text)
    }
}
