/// How far the automatic rejoin of a node's database copies has come. It is a transient attribute of that node, so it
/// outlasts a restart of the daemon, and ends with the node's membership.
package struct RejoinRecord: Codable, Equatable, Sendable {
    package enum State: String, Codable, Sendable {
        case due
        case running
        /// It would discard data, which `text` names.
        case asks
        case failed
    }

    package static let attribute: String = "forewarn-rejoin"
    /// `forewarn recover` sets it to ask for a rejoin: `anyRequest`, or the digest of a question that was answered yes.
    package static let requestAttribute: String = "forewarn-rejoin-request"
    package static let anyRequest: String = "repair"
    package static let attemptLimit: Int = 3

    package var state: State
    package var attempts: Int
    /// The question, or the last error.
    package var text: String

    package init(_ state: State, attempts: Int = 0, _ text: String = "") {
        (self.state, self.attempts, self.text) = (state, attempts, String(text.prefix(1000)))
    }

    package init?(attributeValue: String?) {
        let words: [Substring] = attributeValue?.split(separator: " ", maxSplits: 2) ?? []
        guard words.count >= 2, let state = State(rawValue: String(words[0])), let attempts = UInt8(words[1]) else {
            return nil
        }
        self.init(state, attempts: Int(attempts), words.dropFirst(2).joined())
    }

    package var attributeValue: String { "\(state.rawValue) \(attempts)" + (text.isEmpty ? "" : " \(text)") }
    package var isUnderWay: Bool { state == .due || state == .running }
}
