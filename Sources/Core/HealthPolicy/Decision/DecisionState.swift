package import HealthModel

/// What the engine must still know after a crash or a reboot. Kept in the fixed file.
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
    /// Power-offs of the peer that we carried out or tried.
    package var fenced: [FencedPeer]
    package var hold: OperatorHold?
    /// A person cleared this node and the mark of a dangerous finding in the nodes section may go; nil is no.
    package var mayLiftMark: Bool?
    /// Evacuations of this node, oldest first, whether or not anything moved; nil in what the first version wrote.
    package var evacuations: [Stamp]?
    /// Changes of this node to observe or avoid, oldest first; nil for none.
    package var mildChanges: [Stamp]?
    /// A person cleared this node since it was evacuated; nil is no.
    package var mayRecover: Bool?
    /// The mark of the standby that moved what no health value moves; nil if there was none.
    package var aside: String?
    /// How far the clock of which boot had come when that was last written down; nil while there is nothing to date.
    private var seen: Seen?

    private struct Seen: Codable, Equatable {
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
        /// Of an own move that was ordered, and of which nothing has been seen in the cluster yet: how many resources it is to
        /// move. nil for any other.
        var unseen: Int?
        /// Of a peer's: when it was by the peer's own clock, in milliseconds; nil until the peer has told.
        var told: UInt64?
        /// How old it was, at least, at the end of the boot before this one; nil until there was another boot.
        fileprivate var carried: Duration?

        package init(boot: String, at: MonotonicInstant, node: String, nonce: String? = nil) {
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

        package init(nonce: String, cause: String, reason: String, since: Stamp, requested: Bool) {
            self.nonce = nonce
            self.cause = cause
            self.reason = reason
            self.since = since
            self.requested = requested
        }

        /// Ids of all findings that call for it.
        var causes: [String] { [cause] + (also ?? []) }

        /// With those of its causes alone that are among `ids`; nil if there is none.
        func keeping(_ ids: [String]) -> OwnPowerOff? {
            let left = causes.filter(ids.contains)
            guard let first = left.first else { return nil }
            var kept = self
            (kept.cause, kept.also) = (first, left.count > 1 ? Array(left.dropFirst()) : nil)
            return kept
        }

        /// One power-off is the answer to all of them.
        mutating func answers(_ findings: [Finding]) {
            let others = findings.map(\.id).filter { $0 != cause }.prefix(DecisionState.alsoLimit)
            also = others.isEmpty ? nil : Array(others)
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

        var mayBeAskedAgain: Bool { isOpen == true && !succeeded }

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
        evacuateValue = RungValue.evacuate
        evacuatedAt = nil
        moves = []
        powerOff = nil
        answeredCauses = []
        fenced = []
        hold = nil
    }

    /// The own move that was ordered and of which nothing has been seen yet.
    var unseenMove: Stamp? { moves.last { !$0.isSeen } }

    private static let longestWord = 256
    /// What one power-off answers beside its cause.
    static let alsoLimit = 16

    /// How often the age of what is remembered is written down: so much of it a crash takes.
    private static let seenInterval = Duration.seconds(3600)

    /// Remembers how old everything is, for the next boot; no wall clock can be trusted with that.
    mutating func grow(at now: MonotonicInstant, boot: String) {
        if let last = mildChanges?.last, last.age(at: now, boot: boot) >= DecisionEngine.day { mildChanges = nil }
        guard !moves.isEmpty || !fenced.isEmpty || evacuations?.isEmpty == false || mildChanges != nil else {
            seen = nil
            return
        }
        if let seen, seen.boot != boot {
            func carried(_ stamp: Stamp) -> Stamp {
                guard stamp.boot != boot else { return stamp }
                var stamp = stamp
                stamp.carried = stamp.age(at: seen.at, boot: seen.boot)
                return stamp
            }
            moves = moves.map(carried)
            evacuations = evacuations?.map(carried)
            mildChanges = mildChanges?.map(carried)
            for index in fenced.indices { fenced[index].at = carried(fenced[index].at) }
        }
        if let seen, seen.boot == boot, seen.at.age(at: now) < Self.seenInterval { return }
        seen = Seen(boot: boot, at: now)
    }

    /// Keeps the lists bounded, so that the state always fits its slot.
    mutating func trim() {
        // Words without an end, of a version that took them from a peer.
        moves.removeAll { ($0.nonce?.utf8.count ?? 0) > Self.longestWord }
        fenced.removeAll { $0.nonce.utf8.count > Self.longestWord }
        if moves.count > 32 { moves = moves.suffix(32) }
        if fenced.count > 16 { fenced = fenced.suffix(16) }
        if answeredCauses.count > 32 { answeredCauses = answeredCauses.suffix(32) }
        if let all = evacuations, all.count > 8 { evacuations = all.suffix(8) }
        if let all = mildChanges, all.count > DecisionEngine.mildChangesPerDay {
            mildChanges = all.suffix(DecisionEngine.mildChangesPerDay)
        }
    }
}
