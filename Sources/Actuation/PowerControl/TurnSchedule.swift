internal import HealthModel

/// The turns of one fence device, as its options give them.
package struct TurnSchedule: Sendable {
    /// A question to a BMC of ordinary speed waits so long for its answer.
    static let answerTime: Duration = .seconds(3)
    /// The part of a turn in which a power-off may start.
    private static let opening: Duration = .seconds(5)
    /// After an outage: the time that the peer's port and Corosync get to return.
    private static let activeWait: Duration = .seconds(20)
    /// By so much a standby may reach the BMC earlier than the active node, and still come second.
    private static let portLag: Duration = .seconds(14)

    let answerTime: Duration
    /// How long a silent BMC is tried at least.
    let patience: Duration
    let hasNextLevel: Bool
    private let length: Duration
    private let isChooser: Bool

    package init(_ headStart: HeadStart, delay: Duration, timing: PowerTiming) {
        isChooser = headStart == .auto
        length = (isChooser ? delay / 2 : delay) + .seconds(1)
        (patience, hasNextLevel) = (timing.contactTimeout ?? timing.powerTimeout, timing.contactTimeout != nil)
        // A longer `login_timeout` says that an IPMI BMC is slow.
        answerTime = max(Self.answerTime, timing.cacheTime == nil ? timing.loginTimeout - .seconds(2) : .zero)
    }

    /// A silent BMC that returns just before it would be given up, and then the wait after an outage.
    var longestWait: Duration { patience + length * (hasNextLevel ? 8 : 4) + waitAfterOutage(isActive: false) }

    /// With the last question, and the probes after it.
    package var longestRun: Duration { longestWait + answerTime + .seconds(3) }

    /// The active node has a turn first, because it may have acknowledged writes that its standby lacks.
    func waitAfterOutage(isActive: Bool) -> Duration { Self.activeWait + (isActive ? .zero : length + Self.portLag) }

    /// A peer that reaches this node's BMC has used its request by then.
    var longestRequest: Duration { waitAfterOutage(isActive: false) + length * 2 }

    /// The number of the turn, from 0; nil unless one of this node's is open.
    func ownTurn(after elapsed: Duration, grace: Duration) -> Int? {
        let turn: Int = Int(elapsed / length)
        return turn.isMultiple(of: 2) == isChooser && elapsed - length * turn < Self.opening + grace ? turn : nil
    }

    func nextOwnTurn(after elapsed: Duration) -> Duration {
        let next: Int = Int(elapsed / length) + 1
        return length * (next.isMultiple(of: 2) == isChooser ? next : next + 1)
    }
}
