package import HealthModel

/// The version-1 record of what the engine must still know after a crash or a reboot. Its property names are the format of
/// `decision.state`.
package struct DecisionState: Codable, Equatable, Sendable {
    /// The rung that was last brought about.
    package var held: Rung
    /// The value of an evacuation; never improved while evacuated.
    package var evacuateValue: Int
    package var evacuatedAt: Stamp?
    /// Planned moves of either node, oldest first.
    package var moves: [Stamp]
    /// Our own request to be switched off.
    package var powerOff: OwnPowerOff?
    /// A request that was not made, or was taken back, because nobody would have done it: what was made has the same nonce when it
    /// is made again. nil for none.
    package var putOff: OwnPowerOff?
    /// The last request that was made and then taken back, for whatever reason, while its cause stands: the peer may have acted on
    /// it already. nil for none.
    package var withdrawn: OwnPowerOff?
    /// Findings for which this node has been switched off already; emptied by `clear`.
    package var answeredCauses: [String]
    /// Warm air is shared with another node: parts will have to cool when that ends. nil is no.
    var coolsDown: Bool?
    /// When it was first seen to have ended; nil once parts have had their time.
    var coolingSince: Stamp?
    /// The one of several peers that `powerOff` is addressed to.
    var askedPeer: String?
    /// Power-offs of the peer that we carried out or tried.
    package var fenced: [FencedPeer]
    package var hold: OperatorHold?
    /// A person cleared this node and the mark of a dangerous finding in the nodes section may go; nil is no.
    package var mayLiftMark: Bool?
    /// Evacuations of this node, oldest first, whether or not anything moved; nil in what the first version wrote.
    package var evacuations: [Stamp]?
    /// A person cleared this node since it was evacuated; nil is no.
    package var mayRecover: Bool?
    /// The mark of the standby that moved what no preference moves; nil if there was none.
    package var aside: String?
    /// How far the clock of which boot had come when that was last written down; nil while there is nothing to date.
    var seen: Uptime?

    /// The peer that this node powered off in a consolidation, until it rejoins.
    var shed: ShedPeer?

    struct ShedPeer: Codable, Equatable {
        enum Phase: String, Codable {
            case unconfirmed, off, poweredOn
        }

        let node: String
        let nonce: String
        let cause: SharedCause
        var at: Stamp
        var phase: Phase
    }

    struct Uptime: Codable, Equatable {
        var boot: String
        var at: MonotonicInstant
    }

    /// An instant that survives a reboot: within the same boot it is exact, after it, it is older by every boot since, and not
    /// by the time that the machine was off.
    package struct Stamp: Codable, Equatable, Sendable {
        package var boot: String
        package var at: MonotonicInstant
        /// Whose move: the node's name; empty for what is nobody's.
        package var node: String
        /// That of the move's intent; nil for what is no move, and in what the first version wrote.
        package var nonce: String?
        /// Of a move that counts against the budget for urgent faults; nil for any other.
        package var urgent: Bool?
        /// Of an own move that was ordered, and of which nothing has been seen in the cluster yet: how many resources it is to
        /// move. nil for any other.
        var unseen: Int?
        /// Of a peer's: when it was by the peer's own clock, in milliseconds; nil until the peer has told.
        var told: UInt64?
        /// How old it was, at least, at the end of the boot before this one; nil until there was another boot.
        var carried: Duration?

        package init(boot: String, at: MonotonicInstant, node: String, nonce: String? = nil, urgent: Bool? = nil) {
            self.urgent = urgent
            self.boot = boot
            self.at = at
            self.node = node
            self.nonce = nonce
        }

        /// Something of it was seen in the cluster, or it is a peer's.
        package var isSeen: Bool { unseen == nil }

        /// How long ago at least: the lower bound errs on the side of not moving.
        package func age(at now: MonotonicInstant, boot current: String) -> Duration {
            boot == current ? at.age(at: now) : (carried ?? .zero) + .nanoseconds(max(0, now.nanoseconds))
        }
    }

    package struct OwnPowerOff: Codable, Equatable, Sendable {
        package var nonce: String
        package var cause: String
        /// What else calls for it: one power-off answers them all. nil is nothing.
        package var also: [String]?
        package var reason: String
        package var since: Stamp
        /// The request stands in our statement.
        package var requested: Bool

        package init(nonce: String, cause: String, also: [String]? = nil, reason: String, since: Stamp, requested: Bool)
        {
            self.nonce = nonce
            self.cause = cause
            self.also = also
            self.reason = reason
            self.since = since
            self.requested = requested
        }
    }

    package struct FencedPeer: Codable, Equatable, Sendable {
        package var node: String
        package var nonce: String
        package var at: Stamp
        package var succeeded: Bool
        /// Our mark's standby on it has been lifted again.
        package var standbyLifted: Bool
        /// It is not known whether the fencer was asked: the actuator's record decides when it is asked again with the
        /// same nonce. nil is no.
        package var isOpen: Bool?

        package init(
            node: String, nonce: String, at: Stamp, succeeded: Bool, standbyLifted: Bool, isOpen: Bool? = nil
        ) {
            self.node = node
            self.nonce = nonce
            self.at = at
            self.succeeded = succeeded
            self.standbyLifted = standbyLifted
            self.isOpen = isOpen
        }
    }

    package struct OperatorHold: Codable, Equatable, Sendable {
        package var owner: String
        package var reason: String
        package var since: Stamp
        /// nil until it is lifted. After a reboot it counts anew, because how long the node was off is not known: that
        /// errs on the side of not moving.
        package var duration: Duration?

        package init(owner: String, reason: String, since: Stamp, duration: Duration? = nil) {
            self.owner = owner
            self.reason = reason
            self.since = since
            self.duration = duration
        }

        package func isOver(at now: MonotonicInstant, boot: String) -> Bool {
            duration.map { since.age(at: now, boot: boot) >= $0 } ?? false
        }
    }

    package init() {
        held = .observe
        evacuateValue = HealthLevel.evacuate.wireValue
        evacuatedAt = nil
        moves = []
        powerOff = nil
        answeredCauses = []
        fenced = []
        hold = nil
    }

    /// Longer nonces from a peer are not stored, so that the state fits its slot.
    static let longestNonce: Int = 256
}
