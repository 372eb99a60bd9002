import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

@Suite struct SlowClusterTests {
    /// A node that is starved reads its cluster slowly, and is the one that has to be left.
    @Test(arguments: [
        (Duration?.none, 3, false), (.seconds(1), 3, true), (.seconds(1), 5, false), (.seconds(9), 9, true),
    ])
    func aSlowlyReadClusterIsDecidedOn(readIn: Duration?, age: Int, isYoung: Bool) {
        var world = DecisionScenarioTests.World()
        world.rounds(1)
        world.a.observe(world.pair, at: world.now)
        world.a.assessment = Assessments.of(.red)
        var input = world.a.input(at: world.now.advanced(by: .seconds(age)))
        guard case .view(var view) = input.cluster else { return }
        view.readIn = readIn
        input.cluster = .view(view)
        #expect((world.a.engine.step(input).step == .refresh) != isYoung)
    }
}
