import AgentAPI
import HealthAgent
import HealthModel
import Testing

/// Observe and avoid, and the cluster on which no level is written.
@Suite struct LevelTests {
    /// What is asked of the cluster once the node is yellow, or green again.
    private func turns(_ health: NodeHealth, _ stage: AgentStage) async -> [String] {
        var warm = Judge.heat()
        (warm.severity, warm.penalty) = (.degraded, 15)
        stage.judge.say(health, health == .green ? [] : [warm])
        await stage.loop.beat()
        _ = stage.cluster.takeVerbs()
        await stage.loop.wake()
        return stage.cluster.takeVerbs()
    }

    @Test func aNodeWithoutPreferencesPublishesWithoutASimulation() async {
        let stage = await AgentStage()
        await stage.settle()
        #expect(await turns(.yellow, stage) == ["observe", "publish -500", "observe", "say yellow avoid"])
    }

    @Test func aWarningThatComesAndGoesLeavesTheBudgetForAnEvacuation() async {
        let stage = await AgentStage()
        await stage.settle()
        for _ in 0..<15 {
            #expect(await turns(.yellow, stage).contains("publish -500"))
            #expect(await turns(.green, stage).contains("publish 0"))
        }
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(5))
        #expect(stage.cluster.service == "b")
    }

    @Test func aRecoveredNodeSimulatesWhatItGivesUp() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(10))
        stage.judge.say(.green, [])
        await stage.pass(.seconds(5))
        await stage.loop.command(.clear, OperatorRequest(node: "a"), owner: "root") { _ in }
        await stage.pass(.seconds(10))
        #expect(stage.cluster.verbs.filter { $0.hasSuffix(" 0") } == ["preview publish a 0", "publish 0"])
        #expect(stage.cluster.service == "b")
        #expect(await stage.loop.status().cluster.preferences == nil)
    }

    @Test func underNodeHealthTheAgentOnlyObservesUntilSetupHasRun() async throws {
        let stage = await AgentStage()
        stage.cluster.change { ($0.usesNodeHealth, $0.transient["a"]) = (true, .absent) }
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(60))
        let status = await stage.loop.status()
        #expect(status.mode == "shadow" && status.cluster.placement == "node-health")
        #expect(
            await stage.alarmCodes.contains("node-health") && status.alarms.contains { $0.contains("forewarn setup") })
        #expect(
            stage.cluster.verbs.allSatisfy { verb in ["observe", "preview", "say"].contains { verb.hasPrefix($0) } })
        #expect(stage.cluster.ownStatement?.mode == "shadow")

        stage.cluster.change { $0.usesNodeHealth = false }
        await stage.pass(.seconds(30))
        #expect(await !stage.alarmCodes.contains("node-health") && stage.cluster.service == "b")
    }
}
