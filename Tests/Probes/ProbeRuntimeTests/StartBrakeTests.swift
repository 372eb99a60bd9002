import HealthModel
import HealthTestKit
import LinuxAccess
import ProbeRuntime
import Synchronization
import Testing

@Suite struct StartBrakeTests {
    private struct Crash: Error {}

    /// Who sleeps moves it.
    private final class LeapingClock: ProbeClock {
        private let time = Mutex(MonotonicInstant(nanoseconds: 1))
        func now() -> MonotonicInstant { time.withLock { $0 } }
        func sleep(until instant: MonotonicInstant) async { time.withLock { $0 = instant } }
    }

    @Test func shortLivesWaitEverLongerUntilOneIsLongOrEndedOnPurpose() async throws {
        let (tree, clock) = (try FixtureTree(), LeapingClock())
        var waits: [Int64] = []
        func live(seconds: Int = 1, crashes: Bool = true) async {
            let start = clock.now()
            try? await StartBrake(directory: tree.root, clock: clock).run {
                waits.append(start.age(at: clock.now()).components.seconds)
                await clock.sleep(until: clock.now().advanced(by: .seconds(seconds)))
                if crashes { throw Crash() }
            }
        }
        for _ in 0..<7 { await live() }
        await live(seconds: 60)
        await live()
        await live(crashes: false)
        await live()
        #expect(waits == [0, 1, 2, 4, 8, 16, 300, 300, 0, 1, 0])
    }
}
