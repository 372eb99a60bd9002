import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// The way from bad memory to the power-off, with one agent lost after each step that either of them takes.
@Suite struct LostAgentTests {
    private struct Run {
        var world = DecisionScenarioTests.World()
        /// Of both agents, until the node is off and its standby is lifted.
        var steps = 0
        var poweredOff: [String] = []
        private var second = 0
        private var backAt = 0
        private let lost: String
        private let lostAfter: Int
        private let seconds: Int

        init(losing lost: String, after lostAfter: Int, for seconds: Int) {
            (self.lost, self.lostAfter, self.seconds) = (lost, lostAfter, seconds)
            world.a.assessment = Assessments.of(.red, consequence: .corruptsData)
            // Some time goes by after the end, in which nothing more may happen.
            var end = 400
            while second < end {
                if isOver { end = min(end, max(second, backAt) + 20) }
                work(\.a)
                work(\.b)
                world.later(.seconds(1))
                second += 1
            }
        }

        private var isOver: Bool { world.pair.online["node-a"] == false && world.pair.standby["node-a"] == nil }

        private func lives(_ node: String) -> Bool {
            world.pair.online[node] == true && (node != lost || second >= backAt)
        }

        private mutating func work(_ side: WritableKeyPath<DecisionScenarioTests.World, SimulatedAgent>) {
            var agent = world[keyPath: side]
            guard lives(agent.node) else { return }
            agent.observe(world.pair, at: world.now)
            agent.speak(&world.pair, at: world.now)
            for _ in 0..<40 {
                let wasOver = isOver
                let step = agent.turn(&world.pair, at: world.now).step
                if case .act(let action) = step {
                    if case .fencePeer(let node, _, _) = action.kind { poweredOff.append(node) }
                    world.pair.settle()
                    agent.observe(world.pair, at: world.now)
                }
                world[keyPath: side] = agent
                if !wasOver {
                    steps += 1
                    if steps == lostAfter { lose() }
                    if steps == lostAfter, agent.node == lost { return }
                }
                if case .wait = step { return }
            }
        }

        /// Its next life knows what is in the state file, and nothing else.
        private mutating func lose() {
            let side = lost == "node-a" ? \DecisionScenarioTests.World.a : \.b
            let last = world[keyPath: side]
            var next = SimulatedAgent(
                node: lost, configuration: DecisionScenarioTests.configuration, state: last.engine.state)
            next.assessment = last.assessment
            // As the daemon's, which counts by the clock, its statements' number goes on growing.
            var nowhere = SimulatedPair()
            for _ in 0..<200 { next.speak(&nowhere, at: world.now) }
            world[keyPath: side] = next
            backAt = second + seconds
        }
    }

    @Test(arguments: ["node-a", "node-b"], [1, 10, 120])
    func theSickNodeIsPoweredOffOnceAndTheOtherServes(lost: String, seconds: Int) {
        let steps = Run(losing: lost, after: 0, for: 0).steps
        #expect((8..<100).contains(steps))
        for step in 1...steps {
            let run = Run(losing: lost, after: step, for: seconds)
            let pair = run.world.pair
            let words: Comment = "lost after step \(step): \(run.world.b.decisions.last?.reason ?? "")"
            #expect(run.poweredOff == ["node-a"], words)
            #expect(pair.service == "node-b" && pair.moves.count == 1, words)
            #expect(pair.permanent["node-a"] == HealthLevel.marked.wireValue, words)
            #expect(pair.standby["node-a"] == nil, words)
        }
    }
}
