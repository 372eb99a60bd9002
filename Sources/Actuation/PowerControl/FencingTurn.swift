package import HealthModel

/// The fence agent's option `head_start`.
package enum HeadStart: String, CaseIterable, Sendable {
    /// Always waits for `delay`.
    case never
    /// Skips `delay` if this node should survive.
    case auto
}

/// When one node of a pair may power off the other. It has no clock and does no I/O, so the timing model runs it too.
///
/// Both nodes count from the start of uninterrupted contact with the other's BMC, so a network that returns starts both counts
/// together. One node waits for a margin M. The other waits for 0 or 2M, and either is M away from its peer.
package struct FencingTurn: Sendable {
    package static let pollInterval: Duration = .milliseconds(500)
    /// A BMC that is silent for this long restarts the count.
    package static let silence: Duration = .seconds(3)

    /// The wait if the BMC answers from the start.
    package private(set) var wait: Duration
    /// After an outage the peer's silence proves nothing: its switch port may only be slower.
    private let waitAfterSilence: Duration
    private let givesUpAt: MonotonicInstant
    private var contactSince: MonotonicInstant?

    /// - Parameters:
    ///   - patience: how long a silent BMC is tried, besides the wait.
    ///   - isPeerSilent: probes these addresses; it is called only if the result matters.
    package init(
        _ headStart: HeadStart, delay: Duration, patience: Duration, hint: FencingHint?,
        isPeerSilent: ([String]) -> Bool, now: () -> MonotonicInstant
    ) {
        let isPeerOlder: Bool = hint != nil && hint?.peerAddresses == nil
        let mayLead: Bool = headStart == .auto && !isPeerOlder
        waitAfterSilence =
            isPeerOlder ? Self.longestWait(headStart, delay) : mayLead && hint?.standing == .active ? .zero : delay
        let skips: Bool =
            hint?.isPlanned == true || mayLead && hint?.standing == .standby && isPeerSilent(hint?.peerAddresses ?? [])
        wait = skips ? .zero : waitAfterSilence
        // The next fencing level starts after this, so it keeps the order of the two nodes.
        givesUpAt = now().advanced(by: patience + wait)
    }

    /// An older peer can fire at any time up to its own delay after the network returns, so this node goes after that.
    static func longestWait(_ headStart: HeadStart, _ delay: Duration) -> Duration {
        headStart == .never ? delay * 3 : delay
    }

    /// The BMC has answered.
    /// - Returns: when the power-off may be sent, if the BMC still answers then.
    package mutating func answered(at now: MonotonicInstant) -> MonotonicInstant {
        let since: MonotonicInstant = contactSince ?? now
        contactSince = since
        return since.advanced(by: wait)
    }

    /// How long the next question may wait for its answer. A count that is running is never cut short, because Pacemaker's next
    /// attempt would start another one out of step with the peer's.
    package func timeout(at now: MonotonicInstant, silence: Duration = silence) -> Duration {
        contactSince == nil ? min(silence, now.age(at: givesUpAt)) : silence
    }

    /// The BMC has not answered within `timeout`.
    /// - Returns: whether to ask again.
    package mutating func missed(at now: MonotonicInstant) -> Bool {
        (contactSince, wait) = (nil, waitAfterSilence)
        return now < givesUpAt
    }
}
