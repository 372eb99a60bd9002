import HealthModel
import HealthTestKit
import Testing

@testable import HealthAgent

@Suite struct OrderWaitTests {
    /// The second at which a drain gives up, if the cluster is busy for so long.
    @Test(arguments: [(0, 120), (500, 620), (5000, 1320)])
    func theTimeoutStartsWhenMigrationsEndOrTimeOut(busy: Int, end: Int) {
        let start = MonotonicInstant(nanoseconds: 0)
        var view = SimulatedPair().view(of: "node-a", at: start)
        view.guests = [GuestView(resource: "vm", migrationTimeout: .seconds(1200))]
        var wait = OrderWait(from: start, timeout: .seconds(120))
        let over = (0...5000).first { second in
            view.transition = second <= busy ? .active : .idle
            return wait.isOver(at: start.advanced(by: .seconds(second)), view)
        }
        #expect(over == end)
    }

    /// A stop with a timeout of 300 s, which is still running after so many seconds, or keeps being repeated.
    @Test(arguments: [(from: 0, end: 315), (from: 100, end: 415)])
    func theDeadlineFollowsARunningActionOnce(from: Int, end: Int) {
        let start = MonotonicInstant(nanoseconds: 0)
        var view = SimulatedPair().view(of: "node-a", at: start)
        view.transition = .active
        let stop = ResourceAction(resource: "db", task: "stop", node: "node-a", elapsedSeconds: 5, timeoutSeconds: 300)
        var wait = OrderWait(from: start, timeout: .seconds(120))
        let over = (0...5000).first { second in
            view.actions = second >= from ? [stop] : nil
            return wait.isOver(at: start.advanced(by: .seconds(second)), view)
        }
        #expect(over == end)
        #expect(
            OrderWait.slowActions(in: view, at: start.advanced(by: .seconds(30)))
                == "; the stop of db on node-a has taken 35 s of at most 300 s")
    }
}
