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
/// Both nodes count only the time in which they have contact with the other's BMC, so a network that returns starts both counts
/// together. One node waits for a margin M. The other waits for 0 or 2M, and either is M away from its peer.
package struct FencingTurn: Sendable {
    package static let pollInterval: Duration = .milliseconds(500)
    /// A silence of this length is not counted.
    package static let silence: Duration = .seconds(3)
    /// One of this length restarts the count, because the peer's agent may have been run anew by then. A BMC that only
    /// stalls now and then is still fenced.
    private static let longSilence: Duration = .seconds(10)

    /// The wait if the BMC answers from the start.
    package private(set) var wait: Duration
    /// After an outage the peer's silence proves nothing: its switch port may only be slower.
    private let waitAfterSilence: Duration
    /// Unless a count is running.
    private var givesUpAt: MonotonicInstant
    /// No count is continued that could not end by then.
    private let limit: MonotonicInstant
    private var counted: Duration = .zero
    /// nil unless a count is running.
    private var answeredAt: MonotonicInstant?
    private var isPaused: Bool = false

    /// - Parameters:
    ///   - patience: how long a silent BMC is tried, besides the wait.
    ///   - isPeerSilent: probes these addresses; it is called only if the result matters.
    package init(
        _ headStart: HeadStart, delay: Duration, patience: Duration, hint: FencingHint?,
        isPeerSilent: ([String]) -> Bool, now: () -> MonotonicInstant
    ) {
        let mayLead: Bool = headStart == .auto
        waitAfterSilence =
            mayLead && hint?.standing == .active ? .zero : delay
        let skips: Bool =
            hint?.isPlanned == true || mayLead && hint?.standing == .standby && isPeerSilent(hint?.peerAddresses ?? [])
        wait = skips ? .zero : waitAfterSilence
        // The next fencing level starts after this, so it keeps the order of the two nodes.
        givesUpAt = now().advanced(by: patience + wait)
        limit = now().advanced(by: patience + Self.longestWait(headStart, delay) * 2)
    }

    /// Twice this bounds a count that stalls. The timeouts that setup has given Pacemaker are derived from it.
    static func longestWait(_ headStart: HeadStart, _ delay: Duration) -> Duration {
        headStart == .never ? delay * 3 : delay
    }

    /// The BMC has answered.
    /// - Returns: when the power-off may be sent, if the BMC still answers then.
    package mutating func answered(at now: MonotonicInstant) -> MonotonicInstant {
        if let answeredAt, !isPaused { counted += answeredAt.age(at: now) }
        (answeredAt, isPaused) = (now, false)
        return now.advanced(by: max(.zero, wait - counted))
    }

    /// How long the next question may wait for its answer. A running count is not cut short, because Pacemaker's next
    /// attempt would start another one out of step with the peer's.
    package func timeout(at now: MonotonicInstant, silence: Duration = silence) -> Duration {
        answeredAt == nil ? min(silence, now.age(at: givesUpAt)) : silence
    }

    /// The BMC has not answered within `timeout`.
    /// - Returns: whether to ask again.
    package mutating func missed(at now: MonotonicInstant) -> Bool {
        (isPaused, wait) = (true, waitAfterSilence)
        if let last = answeredAt, last.age(at: now) >= Self.longSilence {
            (answeredAt, counted, givesUpAt) = (nil, .zero, max(givesUpAt, now.advanced(by: wait)))
        }
        return (answeredAt != nil || now < givesUpAt) && now.advanced(by: wait - counted) <= limit
    }
}
