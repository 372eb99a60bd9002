/// What ends one cause of NOT PROTECTED, and who does it.
package struct NextStep: Codable, Equatable, Sendable {
    package enum Kind: String, Codable, Sendable {
        /// An operator has to act.
        case person
        /// Forewarn is repairing it.
        case repair
        /// It usually ends by itself within a minute.
        case wait
    }

    package var kind: Kind
    /// Whole sentences.
    package var text: String
    /// The shell command that `text` names; nil if there is none.
    package var command: String?
    /// Where to run it; nil for any node in the cluster.
    package var node: String?

    package init(_ kind: Kind, _ text: String, command: String? = nil, on node: String? = nil) {
        (self.kind, self.text, self.command, self.node) = (kind, text, command, node)
    }

    /// Introduces `text`.
    package var label: String {
        switch kind {
        case .person: "Next step"
        case .repair: "Repair in progress"
        case .wait: "Waiting"
        }
    }
}
