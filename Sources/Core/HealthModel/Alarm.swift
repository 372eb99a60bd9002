/// A condition that an operator has to know about. Its code and subject identify it for as long as it lasts; the message
/// may change meanwhile, and nothing is decided on it.
package struct Alarm: Codable, Equatable, Sendable {
    /// A stable name in lower case with hyphens, listed in docs/reference/alarms.md. A code from
    /// a newer version is kept as it is.
    package struct Code: RawRepresentable, Codable, Hashable, Sendable {
        package let rawValue: String

        package init(rawValue: String) {
            self.rawValue = rawValue
        }
    }

    package enum Severity: String, Codable, Sendable {
        /// Needs attention; failover still works.
        case warning
        /// A service or its data is at risk, or failover or fencing would not work now.
        case critical
    }

    package struct ID: Hashable, Sendable {
        package let code: Code
        package let subject: String
    }

    package var code: Code
    /// The node, resource, device, probe or file concerned; empty for the reporting node as a whole.
    package var subject: String
    package var severity: Severity
    /// What is wrong and what to do about it.
    package var message: String
    /// The shell command that `message` ends with; nil if no single command is the remedy.
    package var remedy: String?
    /// What a critical alarm prevents; nil for evacuation alone.
    package var affects: Check.Effect?
    /// `message` without the findings that cause it, where their own messages name them; nil if that is the same.
    package var brief: String?

    package var id: ID { ID(code: code, subject: subject) }
    package var facts: AlarmFacts { AlarmFacts(code) }

    /// `message` without the remedy.
    package var cause: String { remedy.map { String(message.dropLast(Self.ending($0).count)) + "." } ?? message }

    static func ending(_ remedy: String) -> String { "; run `\(remedy)`" }

    package init(
        _ code: Code, subject: String = "", _ severity: Severity, _ message: String, remedy: String? = nil,
        affects: Check.Effect? = nil
    ) {
        self.code = code
        self.subject = subject
        self.severity = severity
        self.message = message + (remedy.map(Self.ending) ?? "")
        self.remedy = remedy
        self.affects = affects
    }
}
