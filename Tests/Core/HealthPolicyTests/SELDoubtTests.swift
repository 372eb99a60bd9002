import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// The doubt about what an ill BMC wrote leaves room for real errors.
@Suite struct SELDoubtTests {
    private func ill() -> AssessorBench {
        var bench = AssessorBench(acknowledged: SELAcknowledgement(firstLook: SELFirstLook()))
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

    @Test func noRecordIsForgottenHoweverItsTimesAreScattered() {
        var doubt = SELDoubt()
        let times: [Int64] = [.min, .max] + (0..<100).map { (step: Int64) in step * 7_919 % 101 * 86_400 }
        for (id, time) in times.enumerated() { doubt.add(id, time, lastErase: 5) }
        for erased: Int64 in 5...50 { doubt.add(200, nil, lastErase: erased) }
        for (id, time) in times.enumerated() { #expect(doubt.covers(id, time, lastErase: 6)) }
    }

    @Test func aRecordWithoutATimeIsDoubtedUntilTheLogIsErased() {
        var doubt = SELDoubt()
        doubt.add(7, nil, lastErase: 5)
        #expect(doubt.covers(7, nil, lastErase: 5))
        #expect(!doubt.covers(7, nil, lastErase: 6) && !doubt.covers(7, 100, lastErase: 5))
    }
}
