/// Times a drive's stall: reads or writes are in flight, and none of that kind completes.
package struct StallTimer: Sendable {
    /// Without a sample for so long, nothing is known of the time between.
    package static let longestGap: Duration = .seconds(20)
    /// A shorter stall is not worth a report.
    package static let notableSeconds: Int = 10

    private var last: (counters: RequestCounters, at: Duration)?
    private var reads: Duration = .zero
    private var writes: Duration = .zero

    package init() {}

    package var length: Duration { max(reads, writes) }
    package var seconds: Int { Int(length.components.seconds) }

    /// - Parameter now: the time since the boot.
    package mutating func take(_ counters: RequestCounters, at now: Duration) {
        defer { last = (counters, now) }
        guard let (earlier, then) = last, counters.completed >= earlier.completed else { return self = StallTimer() }
        let elapsed: Duration = now - then > Self.longestGap ? .zero : now - then
        func continued(_ stall: Duration, _ old: RequestCounters.Direction, _ new: RequestCounters.Direction)
            -> Duration
        {
            // Only a completion ends a stall: the counters omit the requests that a reset has queued again.
            new.completed == old.completed && (stall > .zero || old.inFlight > 0 && new.inFlight > 0)
                ? stall + elapsed : .zero
        }
        (reads, writes) = (
            continued(reads, earlier.reads, counters.reads), continued(writes, earlier.writes, counters.writes)
        )
    }
}
