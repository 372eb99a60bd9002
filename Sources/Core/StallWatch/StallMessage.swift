/// What actuators and `forewarn-stall` tell each other in a Corosync process group, as one line of words. Nodes are
/// named by Corosync's ID.
package enum StallMessage: Equatable, Sendable {
    /// Whether a node's agent lets a peer power it off for a hang.
    package enum Consent: String, Sendable {
        case given, shadow, held
        /// The agent had stopped reporting before the stall began.
        case silent
    }

    package struct Report: Equatable, Sendable {
        /// The same for as long as the stall lasts.
        package let id: UInt64
        package let seconds: Int
        package let device: String
        package let consent: Consent
        /// Of the challenge that it answers; 0 for none.
        package let nonce: UInt64
    }

    package static let group: String = "forewarn-stall"

    /// From an actuator to its own node's reporter. Each drive is a list of block devices.
    case watch(Consent, drives: [[String]])
    /// The reporter's reply.
    case watching
    case stalled(Report)
    /// Asks a node's reporter for a new sample.
    case challenge(node: UInt32, nonce: UInt64)

    package var text: String {
        switch self {
        case .watch(let consent, let drives):
            (["watch", consent.rawValue] + drives.map { $0.joined(separator: ",") }).joined(separator: " ")
        case .watching: "watching"
        case .stalled(let report):
            "stalled \(report.id) \(report.seconds) \(report.device) \(report.consent.rawValue) \(report.nonce)"
        case .challenge(let node, let nonce): "challenge \(node) \(nonce)"
        }
    }

    /// nil for a message that this version does not know.
    package init?(_ text: String) {
        let words: [String] = text.split(separator: " ").map(String.init)
        switch (words.first, words.count) {
        case ("watch", 2...):
            guard let consent: Consent = Consent(rawValue: words[1]) else { return nil }
            let drives: [[String]] = words.dropFirst(2).map { $0.split(separator: ",").map(String.init) }
            self = .watch(consent, drives: drives.filter { !$0.isEmpty && $0.allSatisfy(Self.isDevice) })
        case ("watching", 1): self = .watching
        case ("stalled", 6):
            guard let id = UInt64(words[1]), let seconds = Int(words[2]), Self.isDevice(words[3]),
                let consent = Consent(rawValue: words[4]), let nonce = UInt64(words[5])
            else { return nil }
            self = .stalled(Report(id: id, seconds: seconds, device: words[3], consent: consent, nonce: nonce))
        case ("challenge", 3):
            guard let node = UInt32(words[1]), let nonce = UInt64(words[2]) else { return nil }
            self = .challenge(node: node, nonce: nonce)
        default: return nil
        }
    }

    /// A name goes into a path, and into messages for people.
    private static func isDevice(_ name: String) -> Bool {
        name.utf8.count <= 32 && name.utf8.allSatisfy { "abcdefghijklmnopqrstuvwxyz0123456789!_-".utf8.contains($0) }
    }
}
