import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// What must not keep a workload on failing hardware.
@Suite struct NeedlessStayTests {
    private var hotWithBadMemory: Assessment {
        var memory = Assessments.of(.red, consequence: .corruptsData).findings[0]
        memory.id = "test.bad/memory"
        var assessment = Assessments.of(.red, score: 0, consequence: .imminentStop)
        assessment.findings.append(memory)
        return assessment
    }

    @Test func theMarkOfAnEvacuatedNodeWaitsForNoGate() {
        var world = DecisionScenarioTests.World()
        world.a.assessment = Assessments.of(.red)
        world.rounds(3)
        world.later(.seconds(60))
        world.a.assessment = hotWithBadMemory
        world.a.run(&world.pair, at: world.now)
        #expect(world.pair.permanent["node-a"] == HealthLevel.evacuate.wireValue)
    }

    @Test func badMemoryDoesNotHoldANodeThatIsAboutToStop() {
        var world = DecisionScenarioTests.World()
        world.b.assessment = Assessments.of(.red)
        world.rounds(3)
        world.a.assessment = hotWithBadMemory
        world.rounds(10)
        #expect(world.pair.service == "node-b", "\(world.a.decisions.last?.reason ?? "")")
        #expect(world.pair.online["node-a"] == true, "a red node switches nobody off")
    }

    @Test(arguments: [(true, [], true), (true, ["node-a"], false), (false, [], false)] as [(Bool, [String], Bool)])
    func aDisabledDatabaseNeedsNoReplica(isOff: Bool, nodes: [String], isOpen: Bool) {
        let world = DecisionScenarioTests.World()
        var view = world.pair.view(of: "node-a", at: world.now)
        var database = view.resources[0]
        (database.id, database.nodes, database.isOff) = ("db", nodes, isOff)
        view.resources.append(database)
        view.replicated = [ReplicatedResource(id: "db", why: "database")]
        let keeper = GateKeeper(
            view: view, now: world.now, boot: "boot-1", configuration: DecisionConfiguration(), source: "node-a",
            targets: [], replicas: [])
        #expect((keeper.replicaInSync().verdict == .yes) == isOpen)
    }

    /// It was marked, came back into use with the only copy of the data, and gets hot then.
    @Test func aMarkThatStandsDoesNotHoldANodeThatIsAboutToStop() {
        var world = DecisionScenarioTests.World()
        world.b.assessment = Assessments.of(.red)
        world.rounds(3)
        var state = world.a.engine.state
        (state.held, state.evacuateValue) = (.evacuate, HealthLevel.evacuate.wireValue)
        world.a = SimulatedAgent(node: "node-a", configuration: DecisionScenarioTests.configuration, state: state)
        world.pair.permanent["node-a"] = HealthLevel.marked.wireValue
        world.pair.transient["node-a"] = HealthLevel.avoid.wireValue
        world.a.assessment = hotWithBadMemory
        world.rounds(10)
        #expect(world.pair.service == "node-b", "\(world.a.decisions.last?.reason ?? "")")
    }
}
