import AgentAPI
import HealthAgent
import HealthModel
import Testing

@Suite struct CommandTextTests {
    @Test func whatIsUnknownIsNotAnOkay() async {
        let stage = await AgentStage()
        #expect(CommandOutcome(await stage.loop.status()) == .unknown)
        await stage.settle()
        #expect(CommandOutcome(await stage.loop.status()) == .ok)
        stage.judge.say(.unknown)
        #expect(CommandOutcome(await stage.loop.status()) == .unknown)
        #expect(CommandOutcome(ProgressLine.Result?.none) == .unknown)
        #expect(CommandOutcome(.failed) == .refused)
    }

    @Test func jsonOfEveryShapeComesBackAsItWas() throws {
        let value: JSONValue = ["a": [1, true, "x", .null, .number(0.5)], "b": ["c": -3]]
        let text = #"{"a":[1,true,"x",null,0.5],"b":{"c":-3}}"#
        #expect(try APIClient.decode(JSONValue.self, Array(text.utf8)) == value)
    }
}
