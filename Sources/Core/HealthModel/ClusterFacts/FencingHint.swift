/// What the daemon of a pair tells the fence agent on its own node, in a file. It selects among turns that are all safe, so
/// a wrong or missing hint can cost a node or pick the wrong survivor of a split, but cannot power off both nodes.
package struct FencingHint: Equatable, Sendable {
    package enum Standing: String, Sendable {
        /// This node runs more services than its peer.
        case active
        /// Its replicas are current.
        case standby
        case behind
    }

    package static let fileName: String = "fencing-hint"

    package var standing: Standing
    /// Empty if nothing is known.
    package var peerAddresses: [String]
    /// `ClusterView.mayWithdrawFencing`.
    package var mayWithdraw: Bool = false

    package init(_ standing: Standing, peerAddresses: [String]) {
        (self.standing, self.peerAddresses) = (standing, peerAddresses)
    }

    /// One line: the expiry, the standing, "withdraw" or "-", and then the addresses.
    package func line(until expiry: MonotonicInstant) -> String {
        ([String(expiry.nanoseconds), standing.rawValue, mayWithdraw ? "withdraw" : "-"] + peerAddresses)
            .joined(separator: " ") + "\n"
    }

    /// nil if it is unreadable or has expired.
    package init?(line: String, at now: MonotonicInstant) {
        let words: [String] = line.split(whereSeparator: \.isWhitespace).map(String.init)
        guard words.count >= 3, let expiry = Int64(words[0]), now.nanoseconds < expiry,
            let standing = Standing(rawValue: words[1])
        else { return nil }
        self.init(standing, peerAddresses: Array(words.dropFirst(3)))
        mayWithdraw = words[2] == "withdraw"
    }
}
