import HealthModel
import Testing

@testable import Simulation

/// I10, I11 and the promised writes, in seeded histories of a replicated database.
@Suite struct DatabaseHistoryTests {
    @Test func noHistoryLosesDataOrStaysDown() {
        let report = HistoryReport(seeds: 60)
        #expect(report.holds, "\(report.text)")
        let expected =
            HistoryPlan.Step.Kind.allCases.map { "\($0)" }
            + ["promotions", "evacuations", "power-offs", "crash trials while PROTECTED"]
        #expect(expected.filter { report.counts[$0, default: 0] < 10 } == [])
    }

    @Test func theSameSeedIsTheSameHistory() {
        #expect(HistoryReport(seeds: 5).counts == HistoryReport(seeds: 5).counts)
    }

    /// Its node could boot alone with a configuration in which no other copy may take over.
    @Test func aMeasurementThatOutlivesThePrimaryEndsNoAbsence() {
        var succession = Succession()
        succession.apply(
            .measuredPrimary([:], hasQuorumDevice: true), on: "a", instances: ["a": .promoted, "b": .stopped], at: 0)
        succession.apply(.measuredReplica(.current), on: "b", instances: ["a": .lost, "b": .unpromoted], at: 1)
        #expect(!succession.mayPromote("b") && succession.absences["b"] != nil)
    }
}
