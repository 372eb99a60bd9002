internal import HealthModel

/// A BMC, or a test's own.
protocol SELOriginSource {
    func systemGUID() throws(BMCError) -> String
    func selTime() throws(BMCError) -> UInt32
}

/// Whose log is read, and what the clock that dates it says. The daemon needs both to tell new entries from history.
struct SELOrigin {
    static let requests: Int = 2
    private static let renewal: Duration = .seconds(60)
    /// Both clocks are read in whole seconds. Ignoring that keeps the status of an idle log constant.
    private static let jitter: Int64 = 2

    private var guid: String?
    private var clockOffset: Int64?
    private var readAt: MonotonicInstant?

    /// Asks the BMC again if the log has changed. Entries must be reported even if it does not answer.
    mutating func stamp(
        _ status: inout SELStatus, from source: some SELOriginSource, at now: MonotonicInstant, wall: () -> Double
    ) {
        if status.change != .unchanged || readAt.map({ $0.age(at: now) >= Self.renewal }) ?? true {
            readAt = now
            if let seconds: UInt32 = try? source.selTime() {
                let offset: Int64 = Int64(seconds) - Int64(wall())
                if clockOffset.map({ abs($0 - offset) > Self.jitter }) ?? true { clockOffset = offset }
            }
            // All zeros or all ones: the BMC has just restarted, or was never given one.
            if let found: String = try? source.systemGUID(), Set(found).count > 1 { guid = found }
        }
        (status.guid, status.clockOffset) = (guid, clockOffset)
    }
}
