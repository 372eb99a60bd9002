internal import HealthModel
internal import StallWatch

/// Finds a drive that stalls or crawls in successive samples of its counters. It does no I/O.
struct RequestWatch: Sendable {
    private static let window: Duration = .seconds(60)
    private static let windowCount: Int = 5
    /// Anything less is not worth a report.
    private static let notableMilliseconds: Int = 50

    private var last: (counters: RequestCounters, at: MonotonicInstant)?
    private var stall: StallTimer = StallTimer()
    private var windowStart: (counters: RequestCounters, at: MonotonicInstant)?
    /// Milliseconds of busy time for each request, by window; 0 for one in which the drive was not at its limit.
    private var serviceTimes: [Int] = []

    /// nil for a drive that works as it should.
    var times: RequestTimes? {
        let sorted: [Int] = (serviceTimes + Array(repeating: 0, count: Self.windowCount - serviceTimes.count)).sorted()
        let typical: Int = sorted[Self.windowCount / 2]
        guard stall.seconds >= StallTimer.notableSeconds || typical >= Self.notableMilliseconds else { return nil }
        return RequestTimes(stalledSeconds: stall.seconds, typicalMilliseconds: typical, bestMilliseconds: sorted[0])
    }

    mutating func take(_ counters: RequestCounters, at now: MonotonicInstant) {
        stall.take(counters, at: .nanoseconds(now.nanoseconds))
        let isContinuous: Bool =
            last.map { counters.completed >= $0.counters.completed && $0.at.age(at: now) <= StallTimer.longestGap }
            ?? false
        last = (counters, now)
        if !isContinuous { (windowStart, serviceTimes) = (last, []) }
        guard let (first, start) = windowStart, start.age(at: now) >= Self.window else { return }
        serviceTimes =
            serviceTimes.suffix(Self.windowCount - 1) + [
                Self.serviceTime(from: first, to: counters, in: start.age(at: now))
            ]
        windowStart = last
    }

    /// Latency would mislead: it is as long with many writers on a healthy drive. Large transfers and discards take long
    /// on any drive, and a window without a completion is a stall.
    private static func serviceTime(from first: RequestCounters, to last: RequestCounters, in time: Duration) -> Int {
        let (seconds, requests): (Double, Double) = (time / .seconds(1), last.completed - first.completed)
        let busy: Double = min(last.busyMilliseconds - first.busyMilliseconds, seconds * 1000)
        guard requests >= 1, busy >= seconds * 900, (last.sectors - first.sectors) * 512 < seconds * 5_000_000,
            last.discards == first.discards
        else { return 0 }
        return Int(busy / requests)
    }
}
