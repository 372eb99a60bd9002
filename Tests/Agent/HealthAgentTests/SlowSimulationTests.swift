import AgentAPI
import HealthAgent
import HealthModel
import Synchronization
import Testing

/// On a starved node crm_simulate takes longer than a view of the cluster may be used.
@Suite struct SlowSimulationTests {
    enum CIB: CaseIterable {
        case stands
        case changes
        case hasNoRevision
    }

    private func stage(_ cib: CIB, seconds: Int = 5) async -> AgentStage {
        let stage = await AgentStage()
        stage.cluster.change { $0.revision = cib == .hasNoRevision ? nil : "1" }
        await stage.settle()
        stage.cluster.change { model in
            model.duringASimulation = { [clock = stage.clock] model in
                clock.advance(.seconds(seconds))
                if cib == .changes { model.revision?.append("1") }
            }
        }
        return stage
    }

    @Test(arguments: CIB.allCases) func aSickNodeIsLeftIfWhatWasSimulatedStands(cib: CIB) async {
        let stage = await stage(cib)
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.wake()
        #expect(stage.cluster.service == (cib == .stands ? "b" : "a"), "\(stage.cluster.verbs)")
        #expect(await stage.loop.status().alarms.contains { $0.contains("too slow") } == (cib != .stands))
    }

    /// The watchdog waits for the end of a wake.
    @Test(arguments: [(5, 4), (20, 2)]) func aWakeGivesUp(seconds: Int, simulations: Int) async {
        let stage = await stage(.changes, seconds: seconds)
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.wake()
        #expect(stage.cluster.verbs.count { $0.hasPrefix("preview") } == simulations)
    }

    @Test func aFailureThatCameLateIsNamed() async {
        let stage = await stage(.stands)
        stage.cluster.change { $0.refusesToSimulate = "crm_simulate did not end." }
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.wake()
        #expect(await stage.loop.status().alarms.contains { $0.contains("crm_simulate did not end") })
    }

    @Test func aDrainThatStandsIsWatchedWithoutASimulation() async {
        let stage = await stage(.stands)
        for _ in 0..<2 { await stage.loop.command(.drain, OperatorRequest(node: "a"), owner: "root") { _ in } }
        #expect(stage.cluster.verbs.count { $0 == "preview standby a" } == 1)
    }

    @Test(arguments: CIB.allCases) func aWarningIsPublishedWithoutOne(cib: CIB) async {
        let stage = await stage(cib)
        var warm = Judge.heat()
        (warm.severity, warm.penalty) = (.degraded, 15)
        stage.judge.say(.yellow, [warm])
        await stage.loop.wake()
        #expect(stage.cluster.verbs.contains("publish -500"), "\(stage.cluster.verbs)")
    }

    @Test(arguments: CIB.allCases, ["standby a", "lift a"]) func anOrderLikewise(cib: CIB, verb: String) async {
        let stage = await stage(cib)
        let last = Mutex("")
        let hear: ProgressSink = { line in last.withLock { $0 = line.message } }
        if verb == "lift a" {
            let mark = StandbyMark(owner: "root", reason: "maintenance", since: 1, until: nil, id: "m")
            stage.cluster.change { ($0.standby["a"], $0.service) = (mark, "b") }
            await stage.loop.command(.undrain, OperatorRequest(node: "a"), owner: "root", hear)
        } else {
            await stage.loop.command(.drain, OperatorRequest(node: "a"), owner: "root", hear)
        }
        let said = last.withLock { $0 }
        #expect(stage.cluster.verbs.contains(verb) == (cib == .stands), "\(said)")
        let done = verb == "lift a" ? "a is back in service" : "a is drained"
        #expect(said.contains(cib == .stands ? done : "Run the command again"))
    }

    /// What a peer says is not in the CIB.
    @Test func aPeerThatFellSickMeanwhileGetsNothing() async {
        let stage = await stage(.stands)
        stage.cluster.change { model in
            model.duringASimulation = { [clock = stage.clock] model in
                clock.advance(.seconds(5))
                model.peer?.health = .red
                model.peer?.score = 0
            }
        }
        await stage.loop.command(.drain, OperatorRequest(node: "a"), owner: "root") { _ in }
        #expect(stage.cluster.verbs.contains("preview standby a") && stage.cluster.marks.isEmpty)
    }
}
