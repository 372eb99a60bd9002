import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

@Suite struct RetiredRuleTests {
    @Test func aStoredProblemOfARetiredRuleOpensAndEnds() throws {
        func drive(worn percent: Double) -> [Reading] {
            let wear: Quantity = Quantity(.enduranceUsed, percent, .percent, kind: .gauge)
            return [
                .measurement(Measurement(component: Component(kind: .drive, id: "d", name: "sda"), quantities: [wear]))
            ]
        }
        var server: SimulatedServer = try SimulatedServer([.memory()])
        server.probes["disk"] = drive(worn: 92)
        server.run(seconds: 180)
        let rule: String = try #require(server.openRules.first)
        try server.restart { $0.replacing(rule, with: "drive.forecast") }
        #expect(server.openRules == ["drive.forecast"])
        server.probes["disk"] = drive(worn: 10)
        server.run(seconds: 300)
        #expect(server.openRules.isEmpty && server.assessment.findings.isEmpty)
    }
}
