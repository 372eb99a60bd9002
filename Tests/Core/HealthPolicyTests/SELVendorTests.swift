import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct SELVendorTests {
    private func full(_ change: SELStatus.Change = .unchanged, added: Int64, overflow: Bool = false) -> SELStatus {
        .status(change, entries: 512, freeBytes: 0, overflow: overflow, lastAddition: added)
    }

    @Test func aLogIsFullBeforeItDropsAnEvent() {
        var bench = AssessorBench()
        bench.pass(status: .status(entries: 511, freeBytes: 16))
        #expect(bench.pass(status: full(.appended, added: 1)).health == .yellow)
        // The rest of a long read is not a new event.
        #expect(bench.pass(status: full(.appended, added: 1)).rules == ["bmc.log-overflow"])
    }

    @Test(arguments: [false, true]) func aLogThatWrapsIsHealthyAlsoAfterARestart(overflow: Bool) {
        var bench = AssessorBench()
        bench.pass(status: full(added: 1, overflow: overflow))
        #expect(bench.pass(status: full(.appended, added: 2, overflow: overflow)).findings.isEmpty)
        bench.assessor = Assessor(acknowledged: bench.assessor.acknowledged)
        #expect(bench.pass(status: full(.first, added: 2, overflow: overflow)).findings.isEmpty)
    }

    @Test func aLogThatStopsWrappingIsYellow() {
        var bench = AssessorBench()
        bench.pass(status: full(added: 1))
        bench.pass(status: full(.appended, added: 2))
        #expect(bench.pass(status: full(added: 2, overflow: true)).health == .yellow)
    }

    @Test(arguments: [("", true), ("@0x01", true), ("@0x20.1", false), ("@0x2C", false)])
    func anEntryBelongsToASensorOfItsOwnOwner(suffix: String, isSame: Bool) {
        var bench = AssessorBench()
        bench.pass()
        var entry = SELEntry.uncorrectableMemoryError(1)
        let sensor = entry.component
        entry.component = Component(kind: .memory, id: "Memory#\(entry.sensorNumber ?? 0)\(suffix)", name: "Memory")
        let findings = bench.pass(entries: [entry], status: .status(.appended)).findings
        #expect(findings.map(\.component) == [isSame ? sensor : entry.component])
    }

    @Test(arguments: [true, false, nil]) func onlySteadySensorsReplaceTheSweep(isSteady: Bool?) {
        var bench = AssessorBench()
        bench.passes(3)
        var status = SELStatus.status(.appended)
        status.sensorsSteady = isSteady
        let health = bench.look(entries: [.uncorrectableMemoryError(1)], status: status).health
        #expect(health == (isSteady == true ? .red : .unknown))
    }
}
