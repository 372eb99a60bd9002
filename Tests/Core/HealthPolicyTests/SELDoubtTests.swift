import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// The doubt about what an ill BMC wrote leaves room for real errors.
@Suite struct SELDoubtTests {
    private func ill() -> AssessorBench {
        var bench = AssessorBench()
        bench.pass(status: .status(.first))
        for reading in AssessorPlausibilityTests.nonsense(255) { bench.sensors = bench.sensors.with(reading) }
        bench.pass()
        return bench
    }

    @Test func aRealErrorBetweenATrueTimeAndAMadeUpOneIsBelieved() {
        var bench = ill()
        bench.pass(entries: [.uncorrectableMemoryError(2, timestamp: 1_700_000_000)])
        bench.pass(entries: [.uncorrectableMemoryError(900, timestamp: 4_000_000_000)])
        var restarted = AssessorBench(latches: bench.assessor.latches, acknowledged: bench.assessor.acknowledged)
        let real = SELEntry.uncorrectableMemoryError(3, timestamp: 1_700_001_000)
        #expect(restarted.pass(entries: [real], status: .status(.first, lastErase: 1_700_000_900)).health == .red)
    }
}
