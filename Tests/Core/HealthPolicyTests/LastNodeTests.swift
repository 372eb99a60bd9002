import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// A node that is to be switched off is still a node: found by the simulation (docs/development/simulation.md), told here alone.
@Suite struct LastNodeTests {
    private var pair = SimulatedPair()
    private var sick: SimulatedAgent
    private var well: SimulatedAgent
    private let start = MonotonicInstant(nanoseconds: 1_000_000_000_000)

    /// node-a has bad memory, is vacated, in standby and asks to be switched off.
    init() {
        let configuration = DecisionConfiguration(moveInterval: .seconds(60), peerTimeToLive: .seconds(45))
        sick = SimulatedAgent(node: "node-a", configuration: configuration)
        well = SimulatedAgent(node: "node-b", configuration: configuration)
        for _ in 0..<3 {
            sick.run(&pair, at: start)
            well.run(&pair, at: start)
        }
        sick.assessment = Assessments.of(.red, consequence: .corruptsData)
        sick.run(&pair, at: start)
    }

    /// I1: the peer dies before it has answered. The standby is ours, so nobody else would lift it.
    @Test mutating func aNodeThatWaitsForItsPowerOffServesWhenItsPeerIsGone() {
        #expect(pair.statements["node-a"]?.powerOff != nil && pair.standby["node-a"] != nil)
        #expect(pair.service == "node-b")
        pair.powerOff("node-b")
        #expect(pair.service == nil, "nobody may run it")
        let later = start.advanced(by: .seconds(30))
        for _ in 0..<3 { sick.run(&pair, at: later) }
        #expect(pair.standby["node-a"] == nil)
        #expect(pair.service == "node-a")
        #expect(pair.statements["node-a"]?.powerOff == nil, "nobody is asked any more")
        #expect(pair.permanent["node-a"] == HealthLevel.marked.wireValue, "the mark stays")
        #expect(sick.decisions.contains { $0.alarms.contains { $0.contains("no other node would serve") } })
    }

    /// I1: a hold is against moves, and not against serving.
    @Test mutating func aHoldKeepsTheLastNodeInNoStandby() {
        sick.engine.setHold(
            DecisionState.OperatorHold(
                owner: "root", reason: "test",
                since: DecisionState.Stamp(boot: "boot-1", at: start, node: "node-a")))
        sick.run(&pair, at: start)
        #expect(pair.statements["node-a"]?.powerOff != nil && pair.standby["node-a"] != nil, "while the peer serves")
        expectServiceWithoutPeer()
    }

    @Test mutating func aHealthThatBecameUnknownKeepsTheLastNodeInNoStandby() {
        sick.assessment = Assessments.of(.unknown)
        sick.run(&pair, at: start)
        #expect(pair.standby["node-a"] != nil, "while the peer serves")
        expectServiceWithoutPeer()
    }

    private mutating func expectServiceWithoutPeer() {
        pair.powerOff("node-b")
        #expect(pair.service == nil, "nobody may run it")
        let later = start.advanced(by: .seconds(30))
        for _ in 0..<3 { sick.run(&pair, at: later) }
        #expect(pair.standby["node-a"] == nil && pair.statements["node-a"]?.powerOff == nil)
        #expect(pair.service == "node-a")
    }

    /// When the peer is there again, it is asked again, by the same nonce: it may have tried already, and a cause has one power-off.
    @Test mutating func theRequestIsMadeAnewWhenThePeerIsBack() {
        let first = pair.statements["node-a"]?.powerOff?.nonce
        pair.powerOff("node-b")
        let later = start.advanced(by: .seconds(30))
        for _ in 0..<3 { sick.run(&pair, at: later) }
        pair.online["node-b"] = true
        for _ in 0..<3 {
            well.run(&pair, at: later)
            pair.settle()
            sick.run(&pair, at: later)
        }
        let second = pair.statements["node-a"]?.powerOff?.nonce
        #expect(second != nil && second == first)
        #expect(pair.service == "node-b")
    }

    /// I1: a person has put the peer in standby. It would switch off the only node that could serve.
    @Test mutating func aNodeInStandbySwitchesNobodyOff() {
        pair.standby["node-b"] = .some(nil)
        let later = start.advanced(by: .seconds(5))
        for _ in 0..<3 { well.run(&pair, at: later) }
        #expect(pair.online["node-a"] == true)
        #expect(well.decisions.contains { $0.alarms.contains { $0.contains("is itself in standby") } })
        for _ in 0..<3 { sick.run(&pair, at: later) }
        #expect(pair.service == "node-a")
    }

    /// The one power-off of a cause is not spent on a way that is known not to work.
    @Test mutating func aNodeThatKnowsThatItCannotFenceDoesNotTry() {
        pair.statements["node-b"]?.cannotFence = ["node-a"]
        let later = start.advanced(by: .seconds(5))
        well.observe(pair, at: later)
        for _ in 0..<3 { well.turn(&pair, at: later) }
        #expect(pair.online["node-a"] == true)
        #expect(well.decisions.contains { $0.alarms.contains { $0.contains("failed its latest fencing test") } })
    }

    /// An outage can be mended; what bad memory writes into the data cannot.
    @Test func notEvenANodeThatIsAboutToStopMovesOntoBadMemory() {
        var world = DecisionScenarioTests.World()
        world.a.assessment = Assessments.of(.yellow)
        world.b.assessment = Assessments.of(.red, score: 30, consequence: .corruptsData)
        world.rounds(5)
        #expect(world.pair.permanent["node-b"] == HealthLevel.marked.wireValue && world.pair.online["node-b"] == true)
        world.a.assessment = Assessments.of(.red, score: 20, consequence: .imminentStop)
        world.rounds(5)
        #expect(world.pair.service == "node-a")
        #expect(world.a.decisions.last?.alarms.contains { $0.contains("forewarn clear node-b") } == true)
    }

    /// A peer whose own gate is shut has not evacuated itself, and carries no mark.
    @Test(arguments: [false, true])
    func aPeersOwnWordOfBadMemoryIsEnough(isBadMemory: Bool) {
        var world = DecisionScenarioTests.World()
        world.b.assessment = Assessments.of(.red, score: 45, consequence: isBadMemory ? .corruptsData : .none)
        world.a.assessment = Assessments.of(.red, score: 0, consequence: .imminentStop)
        for _ in 0..<5 {
            world.b.speak(&world.pair, at: world.now)
            world.a.run(&world.pair, at: world.now)
            world.later(.seconds(1))
        }
        #expect(world.pair.permanent["node-b"] == HealthLevel.unmarked.wireValue)
        #expect(world.pair.service == (isBadMemory ? "node-a" : "node-b"), "\(world.a.decisions.last?.reason ?? "")")
    }

    @Test(arguments: ["node-b", "node-c"])
    func ofTwoPeersTheOneWithBadMemoryGetsNothing(chosen: String) {
        let world = DecisionScenarioTests.World()
        let targets = ["node-b", "node-c"].map {
            GateKeeper.Target(
                node: $0, health: $0 == "node-b" ? .red : .green, score: 45, evacuated: false, silence: nil,
                ageMilliseconds: 0, corrupts: $0 == "node-b")
        }
        let keeper = GateKeeper(
            view: world.pair.view(of: "node-a", at: world.now), now: world.now, boot: "boot-1",
            configuration: DecisionConfiguration(), source: "node-a", targets: targets)
        func on(_ node: String) -> [Placement] {
            [Placement(resource: "service", role: "Started", node: node, isFenceDevice: false, isCloneInstance: false)]
        }
        let preview = PlacementPreview(
            request: .move(node: "node-a", level: .urgent), observedAt: world.now,
            before: on("node-a"), after: on(chosen))
        #expect((PlacementCheck(preview, keeper).answers()[0].verdict == .yes) == (chosen == "node-c"))
    }
}
