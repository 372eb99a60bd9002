internal import HealthModel

/// Decides when "off" counts from a BMC that may answer from a cache: the BMC must have answered a power-off command, and
/// "off" must have lasted long enough.
struct CachedPowerGuard: Hashable {
    private let cacheTime: Duration
    private(set) var hasSeenOn: Bool = false
    private var isAccepted: Bool = false
    /// "On" was read, and the BMC has answered ever since.
    private var isFresh: Bool = false
    private(set) var needsCommand: Bool = true
    private var offSince: MonotonicInstant?

    init(cacheTime: Duration) {
        self.cacheTime = cacheTime
    }

    /// From when a reading counts, if the BMC has answered the command and reads off, so that only time is missing.
    var waitEnd: MonotonicInstant? { offSince?.advanced(by: holdTime) }

    /// When to read again during the wait. A reading that would still run at its end only delays the one that counts, so it
    /// is left out, unless the pause would be long enough to hide a restart of the BMC.
    func nextReading(after receivedAt: MonotonicInstant, taking duration: Duration) -> MonotonicInstant {
        let next: MonotonicInstant = receivedAt.advanced(by: .milliseconds(500))
        guard let waitEnd, next.advanced(by: duration) > waitEnd, receivedAt.remaining(until: waitEnd) <= .seconds(5)
        else { return next }
        return waitEnd
    }

    /// A change from "on" shows that the reading is fresh. Without one, an accepted command needs time to act, and a
    /// rejected one may itself have been judged by the cache.
    private var holdTime: Duration {
        min(cacheTime, !isAccepted ? cacheTime : isFresh ? .seconds(1) : PowerTiming.longestCut)
    }

    /// - Returns: whether the reading is an "off" that does not count yet.
    mutating func doubts(_ state: ChassisPowerState, at instant: MonotonicInstant) -> Bool {
        if state == .on { (hasSeenOn, isFresh) = (true, true) }
        offSince = state == .off && !needsCommand ? offSince ?? instant : nil
        return state == .off && offSince.map { $0.age(at: instant) < holdTime } ?? true
    }

    mutating func commandAccepted() {
        isAccepted = true
        needsCommand = false
    }

    mutating func failed(_ error: PowerError) {
        offSince = nil
        // After any other failure the BMC may have restarted, lost the command, and report a default state.
        needsCommand = error.code != .commandRejected
        if needsCommand { isFresh = false }
    }
}
