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
}
