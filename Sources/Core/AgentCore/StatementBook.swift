package import HealthModel
package import HealthPolicy

/// A node's statement after the driver has decoded and checked it.
package struct ReceivedStatement: Sendable {
    package var node: String
    package var reading: StatementReading
    /// The sender's version, if the agents cannot act together.
    let incompatibleVersion: String?

    /// - Parameter release: that of a statement in a newer format.
    package init(node: String, reading: StatementReading, release: String? = nil) {
        self.node = node
        self.reading = reading
        incompatibleVersion =
            if case .statement(let statement) = reading { statement.incompatibleVersion } else {
                release == PeerStatement.compatibilityLevel ? nil : release
            }
    }
}

/// The newest statement of every node. Two connections read statements, and an older reading that arrives late must not
/// hide an intent that was seen since.
package struct StatementBook: Sendable {
    /// Sorted by node, so that the same knowledge is the same input (I9).
    package private(set) var all: [NodeStatement] = []
    private(set) var incompatibleVersions: [String: String] = [:]

    package init() {}

    /// A known node that is not among `received` has no statement.
    package mutating func read(_ received: [ReceivedStatement], at instant: MonotonicInstant) {
        for statement in received { store(statement, at: instant) }
        for known in all where !received.contains(where: { $0.node == known.node }) {
            store(ReceivedStatement(node: known.node, reading: .absent), at: instant)
        }
    }

    func statement(of node: String) -> PeerStatement? {
        if case .statement(let statement)? = all.first(where: { $0.node == node })?.reading { statement } else { nil }
    }

    /// The nonce of a move that another node has announced.
    func announcedMove(besides local: String) -> String? {
        for entry in all where entry.node != local {
            if case .statement(let statement) = entry.reading, let intent = statement.intent, intent.moves {
                return intent.nonce
            }
        }
        return nil
    }

    private mutating func store(_ received: ReceivedStatement, at instant: MonotonicInstant) {
        let entry: NodeStatement = NodeStatement(node: received.node, reading: received.reading, readAt: instant)
        let index: Int = all.firstIndex { $0.node >= entry.node } ?? all.endIndex
        if index < all.endIndex, all[index].node == entry.node {
            guard all[index].readAt <= instant else { return }
            all[index] = entry
        } else {
            all.insert(entry, at: index)
        }
        incompatibleVersions[entry.node] = received.incompatibleVersion
    }
}
