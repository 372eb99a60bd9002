import HealthModel
import StallWatch
import Testing

@testable import DiskProbe

/// A drive that is sampled every five seconds.
@Suite struct RequestWatchTests {
    private struct Drive {
        var (watch, counters, seconds) = (RequestWatch(), RequestCounters(), 0)

        mutating func pass(_ duration: Int, step: Int = 5, _ work: (inout RequestCounters) -> Void) {
            for _ in 0..<duration / step {
                work(&counters)
                seconds += step
                watch.take(counters, at: MonotonicInstant(nanoseconds: 0).advanced(by: .seconds(seconds)))
            }
        }

        /// Fully busy, with so many writes in each sample.
        mutating func write(_ duration: Int, requests: Double, sectorsEach: Double = 8, discards: Double = 0) {
            pass(duration) {
                $0.writes = RequestCounters.Direction(completed: $0.writes.completed + requests, inFlight: 100)
                $0.sectors += requests * sectorsEach
                $0.discards += discards
                $0.busyMilliseconds += 5000
            }
        }
    }

    @Test func writesThatHangAreAStallAlthoughReadsGoOnAndAResetHidesThem() {
        var drive = Drive()
        drive.pass(35) { ($0.writes.inFlight, $0.reads.completed) = (3, $0.reads.completed + 9) }
        #expect(drive.watch.times?.stalledSeconds == 30)
        drive.pass(45) { $0.writes.inFlight = 0 }
        #expect(drive.watch.times?.stalledSeconds == 75)
        drive.pass(5) { $0.writes.completed += 1 }
        #expect(drive.watch.times == nil)
    }

    @Test func aRequestThatBeginsAfterAQuietTimeHasNotStalled() {
        var drive = Drive()
        drive.pass(600) { _ in }
        drive.pass(10) { $0.reads.inFlight = 1 }
        #expect(drive.watch.times == nil)
    }

    @Test func aGapAndCountersThatWereResetProveNothing() {
        var drive = Drive()
        drive.pass(5) { $0.writes = RequestCounters.Direction(completed: 50, inFlight: 1) }
        drive.pass(600, step: 600) { _ in }
        #expect(drive.watch.times == nil)
        drive.pass(40) { _ in }
        #expect(drive.watch.times?.stalledSeconds == 40)
        drive.pass(5) { $0.writes.completed = 0 }
        #expect(drive.watch.times == nil)
    }

    /// 100 writers on a saturated drive, a backup in large requests, and fstrim.
    @Test(arguments: [(1000.0, 8.0, 0.0), (10, 16384, 0), (5, 8, 1)])
    func aBusyDriveIsNotSlow(requests: Double, sectors: Double, discards: Double) {
        var drive = Drive()
        drive.write(600, requests: requests, sectorsEach: sectors, discards: discards)
        #expect(drive.watch.times == nil)
    }

    @Test func aCrawlCountsByTheMinute() {
        var drive = Drive()
        drive.write(125, requests: 5)
        #expect(drive.watch.times == nil)
        drive.write(60, requests: 5)
        #expect(drive.watch.times == RequestTimes(stalledSeconds: 0, typicalMilliseconds: 1000, bestMilliseconds: 0))
        drive.write(120, requests: 5)
        #expect(drive.watch.times?.bestMilliseconds == 1000)
        drive.write(60, requests: 1000)
        #expect(drive.watch.times?.bestMilliseconds == 5)
    }
}
