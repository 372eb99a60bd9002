/// What a survivor found in the event log of a fenced node's BMC. It is a transient attribute of the survivor.
package struct CrashReport: Codable, Equatable, Sendable {
    package enum State: String, Codable, Sendable {
        /// The log has not been read yet.
        case pending
        /// A part failed just before the fencing.
        case fault
        /// The log cannot rule a hardware fault out.
        case unknown
        case clean
        /// Clean, and the survivor has yet to decide on a restart.
        case examined
        /// Clean, and the survivor is bringing the node back.
        case restarting
    }

    /// `FencingRecord.completed` of the fencing that it is about.
    package var fencedAt: Int64
    package var state: State
    /// Whole sentences; empty while it is pending.
    package var text: String

    /// A permanent attribute of the crashed node, so that every survivor counts the same restarts.
    package static let restartAttribute: String = "forewarn-restarted-at"

    package static func attribute(about node: String) -> String { "forewarn-fenced-\(node)" }

    package init(fencedAt: Int64, _ state: State, _ text: String = "") {
        (self.fencedAt, self.state, self.text) = (fencedAt, state, String(text.prefix(1000)))
    }

    package init?(attributeValue: String?) {
        let words: [Substring] = attributeValue?.split(separator: " ", maxSplits: 2) ?? []
        guard words.count >= 2, let time = Int64(words[0]), let state = State(rawValue: String(words[1])) else {
            return nil
        }
        self.init(fencedAt: time, state, words.dropFirst(2).joined())
    }

    /// What becomes of the node is not known yet.
    package var isOpen: Bool { state == .pending || state == .examined }

    package func withoutRestart(because obstacle: String) -> CrashReport {
        CrashReport(
            fencedAt: fencedAt, state == .fault || state == .unknown ? state : .clean,
            "\(text) It is not restarted: \(obstacle).")
    }

    package var attributeValue: String { "\(fencedAt) \(state.rawValue)" + (text.isEmpty ? "" : " \(text)") }
}
