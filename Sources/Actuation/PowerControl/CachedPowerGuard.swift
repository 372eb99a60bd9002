internal import HealthModel

/// Decides when "off" counts from a BMC that may answer from a cache: the BMC must have answered a power-off command, and
/// "off" must have lasted long enough.
struct CachedPowerGuard {
    private let cacheTime: Duration
    private(set) var hasSeenOn: Bool = false
    private var isAccepted: Bool = false
    private var isRejected: Bool = false
    private var offSince: MonotonicInstant?

    init(cacheTime: Duration) {
        self.cacheTime = cacheTime
    }

    var needsCommand: Bool { !isAccepted && !isRejected }

    /// A change from "on" shows that the reading is fresh. Without one, an accepted command needs time to act, and a
    /// rejected one may itself have been judged by the cache.
    private var holdTime: Duration {
        min(cacheTime, hasSeenOn ? .seconds(1) : isAccepted ? PowerTiming.longestCut : cacheTime)
    }

    /// - Returns: whether the reading is an "off" that does not count yet.
    mutating func doubts(_ state: ChassisPowerState, at instant: MonotonicInstant) -> Bool {
        if state == .on { hasSeenOn = true }
        offSince = state == .off && !needsCommand ? offSince ?? instant : nil
        return state == .off && offSince.map { $0.age(at: instant) < holdTime } ?? true
    }

    mutating func commandAccepted() {
        isAccepted = true
    }

    mutating func failed(_ error: PowerError) {
        if error.code == .commandRejected {
            isRejected = true
        } else if !isAccepted {
            // The BMC may have restarted, and then reports a default state.
            hasSeenOn = false
        }
    }
}
