import HealthModel
import HealthPolicy
import Testing

@testable import Measuring

@Suite struct OverallStatusTests {
    @Test func aCriticalWarningIsAFailedStatusAndTheRulesAreCountedBesideIt() throws {
        let drive = Component(kind: .drive, id: "1", name: "nvme0")
        var result = OverallStatusResult()
        for state in [StateName.nvmeSpareLow, .smartPassed] {
            let report = HealthModel.Measurement(component: drive, identity: ["transport": "nvme"], states: [state])
            result.count(report, judged: .failing, expected: .failing)
        }
        let row = try #require(result.rows.first)
        #expect(row.saysFailed == 1)
        #expect(row.judgedFailing == 2)
        #expect(row.judgedOrForecast == 2)
    }
}
