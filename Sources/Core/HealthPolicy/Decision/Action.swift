package import HealthModel

/// Something that is to be done to the cluster. Only this module can make one: what is not decided cannot be done.
package struct Action: Codable, Equatable, Sendable {
    package enum Kind: Codable, Equatable, Sendable {
        /// Put the intent into our statement and read both nodes' statements back.
        case announce(PeerStatement.Intent)
        /// Take the intent out of our statement.
        case withdraw
        /// Writes the previewed preferences that keep workload off this node, and then its level.
        case move(HealthLevel)
        /// Sets this node's level to observe or avoid, which moves nothing.
        case publish(HealthLevel)
        /// This node's level across reboots.
        case recordPermanentHealth(value: Int)
        /// Changes this node's location preferences as last previewed, which moves nothing.
        case updatePreferences
        case standby(node: String, mark: StandbyMark)
        case liftStandby(node: String, markID: String)
        /// Ask the peer, in our statement, to switch this node off.
        case requestPowerOff(PeerStatement.PowerOffRequest)
        case withdrawPowerOffRequest
        /// Have the fencer switch the peer off, at its own request or for `StallView.reason`.
        case fencePeer(node: String, nonce: String, reason: String)
        /// Clear the failed live migration that blocks a guest on this node.
        case retryMigration(resource: String)
        /// Bans guests from a node as the first step of a drain; an empty list removes the ban.
        case banGuests(node: String, guests: [String])
        /// Puts every node in standby in one change, so that the workload stops without moving first.
        case stopWorkload(mark: StandbyMark)
        /// Lifts those standbys, again in one change.
        case resumeWorkload
        /// Powers on the peer that was powered off for the request `nonce`.
        case powerOnPeer(node: String, nonce: String)

        package static func record(_ level: HealthLevel) -> Kind { .recordPermanentHealth(value: level.wireValue) }

        package var publishedLevel: HealthLevel? {
            switch self {
            case .move(let level), .publish(let level): level
            default: nil
            }
        }

        package var isMove: Bool { if case .move = self { true } else { false } }
    }

    package let kind: Kind
    /// One sentence: why.
    package let reason: String
    /// Workload moves because of this action: it counts in the budget.
    package let countsAsMove: Bool

    init(_ kind: Kind, reason: String, countsAsMove: Bool = false) {
        self.kind = kind
        self.reason = reason
        self.countsAsMove = countsAsMove
    }
}
