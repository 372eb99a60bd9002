import AgentAPI
import AgentConfiguration
import AgentCore
import HealthAgent
import HealthModel
import Testing

@Suite struct StandaloneTests {
    private func standalone() async throws -> AgentStage {
        let stage = await AgentStage()
        let configuration = try Configuration.parse("[node]\nstandalone = true\n", file: "test")
        await stage.loop.send(.reloaded(AgentSettings(configuration)))
        await stage.pass(.seconds(60))
        return stage
    }

    @Test func itRaisesHardwareAlarmsAndNeverAsksPacemaker() async throws {
        let stage = try await standalone()
        let status = await stage.loop.status()
        #expect(status.standalone == true && status.alarms.isEmpty && status.node != "this node")
        stage.judge.say(.red, [Judge.heat(.corruptsData)])
        await stage.pass(.seconds(10))
        #expect(await stage.alarmCodes == ["node-unhealthy"])
        #expect(await stage.run(.clear, OperatorRequest(node: status.node)).last?.result == .ok)
        stage.judge.say(.unknown)
        await stage.pass(.seconds(290))
        #expect(await stage.alarmCodes == [])
        await stage.pass(.seconds(20))
        #expect(await stage.alarmCodes == ["standalone-health-unknown"])
        #expect(await stage.loop.explain().changes.isEmpty)
        #expect(stage.cluster.verbs.isEmpty)
    }

    @Test(arguments: [OperatorVerb.drain, .undrain]) func aDrainIsRefused(verb: OperatorVerb) async throws {
        let lines = try await standalone().run(verb, OperatorRequest(node: "a"))
        #expect(lines.map(\.result) == [.refused])
        #expect(lines.last?.message.contains("node.standalone = true") == true)
    }
}
