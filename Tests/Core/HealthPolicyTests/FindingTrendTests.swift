import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

@Suite struct FindingTrendTests {
    @Test(arguments: [(1.0, "input rises by 12 celsius an hour" as String?), (0, nil)])
    func aFindingBeyondItsLimitSaysWhereItGoes(step: Double, words: String?) throws {
        var bench = AssessorBench()
        for sample in -15...0 {
            bench.clock.advance(by: .seconds(298))
            bench.passes(2, .temperature("CPU Temp", 95 + step * Double(sample)))
        }
        let finding = try #require(bench.assessment.findings.first)
        #expect(bench.assessor.trend(of: finding, at: bench.clock.now) == words)
        #expect(bench.assessor.trend(of: finding, at: bench.clock.now.advanced(by: .seconds(3600))) == nil)
    }
}
