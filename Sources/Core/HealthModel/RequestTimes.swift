/// How long a drive takes for its requests, by the kernel's counters.
package struct RequestTimes: Codable, Hashable, Sendable {
    /// From so many seconds on, a stall is a finding.
    package static let stallLimit: Int = 30
    /// NVMe resets a controller after 60 s, and a SCSI flush times out then. This leaves that cure some time.
    package static let hangLimit: Int = 75

    /// For so long, reads or writes have been in flight and none of that kind has completed.
    package var stalledSeconds: Int
    /// Busy time for each request, reached in three of the last five minutes.
    package var typicalMilliseconds: Int
    /// The same, reached in all five.
    package var bestMilliseconds: Int

    package init(stalledSeconds: Int, typicalMilliseconds: Int, bestMilliseconds: Int) {
        self.stalledSeconds = stalledSeconds
        (self.typicalMilliseconds, self.bestMilliseconds) = (typicalMilliseconds, bestMilliseconds)
    }
}
