package import HealthModel

/// What a fencing request has seen so far. Pacemaker runs the agent anew after each failure, so this outlasts one run.
package struct TurnMemory: Equatable, Sendable {
    /// An answer that takes so long suggests a network outage.
    private static let shortestSilence: Duration = .seconds(1)
    /// Pacemaker's next attempt starts within this time, also after it has tried another level.
    private static let rerunTime: Duration = .seconds(20)
    /// Corosync counts joins from 0 again when it restarts.
    private static let lifetime: Duration = .seconds(600)

    /// After so many further losses a request keeps its clock, or a flapping peer would never be fenced.
    private static let restartLimit: Int = 3
    /// For so long after a return, a command of the peer's older request can be under way.
    private static let unrestTime: Duration = .seconds(120)

    private(set) var peer: PeerMembership
    /// When the first turn began.
    private(set) var origin: MonotonicInstant
    private(set) var countsFromLoss: Bool
    /// In total, from when the peer was last heard.
    private(set) var silence: Duration = .zero
    /// For so long in total the BMC has answered, since its first silence.
    private(set) var contact: Duration = .zero
    /// The peer did not answer either, during a silence.
    var wasPeerUnreachable: Bool = false
    /// The silence was the network's.
    var isOutage: Bool = false
    /// This turn and all before it are not used again.
    var spentTurn: Int
    private var restarts: Int = 0
    /// nil until the BMC has been asked.
    private var last: Look?

    private struct Look: Equatable {
        let at: MonotonicInstant
        let isAnswered: Bool
    }

    init(_ membership: PeerMembership?, continuing earlier: TurnMemory?, at now: MonotonicInstant) {
        let idle: Duration? = earlier.map { ($0.last?.at ?? $0.peer.changedAt).age(at: now) }
        guard let membership, let earlier, let idle,
            idle < (membership.isSame(as: earlier.peer) ? Self.lifetime : Self.rerunTime)
        else {
            self.init(membership ?? PeerMembership(isMember: false, joins: 0, changedAt: now, detectionTime: .zero))
            if let idle, idle < Self.unrestTime { spentTurn = 0 }
            return
        }
        self = earlier
        note(membership)
    }

    /// There is a head start only after a loss. After a return, the peer may still count from the loss.
    private init(_ membership: PeerMembership) {
        (peer, origin, countsFromLoss) = (membership, membership.changedAt, !membership.isMember)
        spentTurn = membership.isMember ? 0 : -1
    }

    /// When the peer was last heard, if it has been lost.
    var cutAt: MonotonicInstant { origin.advanced(by: .zero - peer.detectionTime) }

    /// What the next request starts from. Pacemaker's second attempt follows at once, however late the return was noticed.
    package func withdrawn(at now: MonotonicInstant) -> TurnMemory {
        var fresh: TurnMemory = TurnMemory(peer)
        if countsFromLoss { fresh.peer.changedAt = now }
        return fresh
    }

    /// A request keeps its clock when the peer returns. A new loss restarts it, because the peer may not have had a request
    /// during the earlier one. There is no head start then: a command of the peer's may be under way.
    mutating func note(_ membership: PeerMembership) {
        guard !membership.isSame(as: peer) else { return }
        guard countsFromLoss else {
            self = TurnMemory(membership)
            spentTurn = 0
            return
        }
        peer = membership
        guard !membership.isMember, restarts < Self.restartLimit || silence > .zero else { return }
        (origin, spentTurn, restarts) = (membership.changedAt, 0, restarts + 1)
    }

    mutating func note(askedAt: MonotonicInstant, isAnswered: Bool, at now: MonotonicInstant) {
        let elapsed: Duration = (last?.at ?? (countsFromLoss ? cutAt : askedAt)).age(at: now)
        if !isAnswered || last?.isAnswered == false || askedAt.age(at: now) >= Self.shortestSilence {
            silence += elapsed
        }
        if isAnswered, last?.isAnswered == true, silence > .zero { contact += elapsed }
        last = Look(at: now, isAnswered: isAnswered)
    }
}

extension TurnMemory {
    /// One line of integers.
    var line: String {
        let flags: [Bool] = [
            peer.isMember, countsFromLoss, isOutage, last != nil, last?.isAnswered == true, wasPeerUnreachable,
        ]
        let instants: [MonotonicInstant] = [peer.changedAt, origin, last?.at ?? origin]
        let numbers: [[Int64]] = [
            flags.map { $0 ? 1 : 0 }, instants.map(\.nanoseconds),
            [peer.detectionTime, silence, contact].map(\.wholeMilliseconds),
            [peer.joins, spentTurn, restarts].map { Int64($0) },
        ]
        return numbers.joined().map { String($0) }.joined(separator: " ") + "\n"
    }

    init?(line: String) {
        let numbers: [Int64] = line.split(whereSeparator: \.isWhitespace).compactMap { Int64($0) }
        guard numbers.count == 15 else { return nil }
        let flags: [Bool] = numbers[..<6].map { $0 == 1 }
        let instants: [MonotonicInstant] = numbers[6..<9].map { MonotonicInstant(nanoseconds: $0) }
        let times: [Duration] = numbers[9..<12].map { .milliseconds($0) }
        self.init(
            PeerMembership(isMember: flags[0], joins: Int(numbers[12]), changedAt: instants[0], detectionTime: times[0])
        )
        (countsFromLoss, isOutage, last) = (
            flags[1], flags[2], flags[3] ? Look(at: instants[2], isAnswered: flags[4]) : nil
        )
        (origin, silence, contact, spentTurn) = (instants[1], times[1], times[2], Int(numbers[13]))
        (wasPeerUnreachable, restarts) = (flags[5], Int(numbers[14]))
    }
}
