package import HealthModel

/// A clock that nobody can set, for durations that outlive a process. It counts this server's uptime over all boots.
package struct SummedUptime: Codable, Sendable {
    private enum CodingKeys: CodingKey {
        case boot, offset, seconds
    }

    private var boot: String
    /// What it read when this boot began.
    private var offset: Int64
    /// 0 when it was created, which therefore stands for any time that was stored without an uptime.
    package private(set) var seconds: Int64 = 0
    private var storedAt: Int64?

    package init(boot: String, at now: MonotonicInstant) {
        (self.boot, offset) = (boot, -now.nanoseconds / 1_000_000_000)
    }

    /// - Parameter boot: nil if it is unchanged.
    package mutating func advance(to now: MonotonicInstant, boot: String? = nil) {
        if let boot, boot != self.boot { (self.boot, offset) = (boot, seconds) }
        seconds = max(seconds, offset &+ now.nanoseconds / 1_000_000_000)
    }

    /// Whether it is time to store it, while something depends on it. A reboot loses the time since then.
    package mutating func takeWrite(isMuted: Bool) -> Bool {
        guard storedAt.map({ seconds - $0 >= (isMuted ? 60 : 600) }) ?? true else { return false }
        storedAt = seconds
        return true
    }
}

/// One reading of both clocks. A duration ends when it has passed on either: the wall clock also counts while the server
/// is off, and the uptime also after the wall clock was set back.
package struct Clocks: Sendable {
    /// Seconds since 1970.
    package let wall: Int64
    /// Of a `SummedUptime`.
    package let uptime: Int64

    package init(wall: Int64, uptime: Int64) { (self.wall, self.uptime) = (wall, uptime) }

    /// The seconds since a time, given on both clocks; negative before it.
    package func age(of wall: Int64, uptime: Int64?) -> Int64 { max(self.wall &- wall, self.uptime &- (uptime ?? 0)) }
}
