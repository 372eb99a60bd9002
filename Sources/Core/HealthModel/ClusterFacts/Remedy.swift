/// A command line for an operator, and where to run it.
package struct ShellCommand: Codable, Hashable, Sendable, ExpressibleByStringInterpolation {
    package let text: String
    /// nil for any node, or for those that `note` names.
    package private(set) var node: String?
    /// When or where to run it, in words.
    package private(set) var note: String?

    package init(_ text: String, on node: String? = nil, note: String? = nil) {
        (self.text, self.node, self.note) = (text, node, note)
    }

    package init(stringLiteral text: String) {
        self.text = text
    }

    /// To paste into a shell: the rest is a comment.
    package var line: String {
        let remarks: [String] = [node.map { "on \($0.shellWord)" }, note].compactMap(\.self)
        return remarks.isEmpty ? text : "\(text)   # \(remarks.joined(separator: ", "))"
    }
}

/// What ends the cause of a check.
package struct Remedy: Codable, Equatable, Sendable, ExpressibleByStringInterpolation {
    /// Doctor can say more.
    package static let doctor: Remedy = Remedy("Run forewarn doctor.", isDoctor: true)

    /// Whole sentences; empty if the cause says what to do.
    package let advice: String
    package private(set) var isDoctor: Bool = false
    /// Doctor prints these instead of `advice`.
    package var commands: [ShellCommand] = []
    /// The part of `commands` that setup can apply.
    package var settings: [ClusterSetting] = []

    package init(_ advice: String, isDoctor: Bool = false) {
        (self.advice, self.isDoctor) = (advice, isDoctor)
    }

    package init(stringLiteral advice: String) {
        self.advice = advice
    }
}
