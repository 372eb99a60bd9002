internal import HealthModel

/// Decides when "off" counts from a BMC that may answer from a cache: the BMC must have answered a power-off command, and
/// "off" must have lasted long enough.
struct CachedPowerGuard {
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

    /// The BMC has answered the command and reads off; only time is missing.
    var isWaiting: Bool { offSince != nil }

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
