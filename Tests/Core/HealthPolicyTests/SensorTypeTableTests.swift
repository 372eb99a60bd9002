import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// Every offset of IPMI 2.0 table 42-3 as a new SEL entry of an event-only sensor.
@Suite struct SensorTypeTableTests {
    /// One letter an offset: Red, Yellow, advisory, or "." for no finding. Unlisted offsets and types give no finding.
    static let table = [
        0x07: "RRRYRYR.Y.YRa", 0x08: ".YYYYYa", 0x09: "..YYaYYY", 0x0C: "aRRYYY.Y.YR", 0x0D: ".YY..YYaY", 0x0F: "aY",
        0x12: "..Y", 0x13: ".YY.YYYaYRRY", 0x19: "YR", 0x1B: ".a", 0x1E: "a..a", 0x20: "aa", 0x21: "Y", 0x23: ".aaa",
        0x27: "a", 0x28: "aaaaaY", 0x29: "aa", 0x2B: "..aaaa", 0x2C: ".......a",
    ]
    static let source = SensorReading.discrete(.other, "Other", "Event", bits: 0, number: 200)

    static func outcome(_ entries: SELEntry...) -> Character {
        var bench = AssessorBench()
        bench.pass(status: .status(.first))
        bench.pass(entries: entries, status: .status(.appended))
        let assessment = bench.passes(4)
        return [.red: "R", .yellow: "Y", .unknown: "?"][assessment.health] ?? (assessment.findings.isEmpty ? "." : "a")
    }

    /// Type 10h describes the log itself and is tested with it.
    @Test(arguments: (0x01...0x2C).filter { $0 != 0x10 }) func everyOffsetIsClassified(type: Int) {
        let expected = Self.table[type] ?? ""
        let found = String((0..<15).map { Self.outcome(.event(1, of: Self.source, typeCode: type, offset: $0)) })
        #expect(found == expected + String(repeating: ".", count: 15 - expected.count))
    }

    @Test func aMachineCheckCountsWhileItsSensorSaysPresent() {
        #expect(Self.outcome(.event(1, of: .processor(), typeCode: 0x07, offset: 0x0B)) == "R")
    }

    @Test func aDeassertionEndsAnEventOnlyState() {
        let fault = SELEntry.event(1, of: Self.source, typeCode: 0x08, offset: 1)
        #expect(Self.outcome(fault, .event(2, of: Self.source, typeCode: 0x08, offset: 1, .deassertion)) == ".")
    }

    @Test func aDeassertionEndsAWarningAndNoFailure() {
        for (type, offset, result) in [(0x09, 6, "." as Character), (0x07, 0x0B, "R")] {
            let fault = SELEntry.event(1, of: Self.source, typeCode: type, offset: offset)
            #expect(
                Self.outcome(fault, .event(2, of: Self.source, typeCode: type, offset: offset, .deassertion)) == result)
        }
    }

    @Test func aProcessorThatBecomesNonRecoverableHasFailed() {
        var entry = SELEntry.event(1, of: Self.source, typeCode: 0x07, offset: 6)
        entry.eventTypeCode = 0x07
        #expect(Self.outcome(entry) == "R")
    }

    @Test func anUpgradeEvacuatesNoNodeForAnOldEntry() throws {
        let stored = #"{"recordID":0,"disbelieved":[],"firstLook":{"progress":"over","recordID":0}}"#
        var acknowledged = try SELAcknowledgement(migrating: stored)
        let checks = (1...2).map { SELEntry.event($0, of: Self.source, typeCode: 0x07, offset: 0x0B) }
        // The upgrade, a restart, and the boot after a new machine check.
        for (count, health) in [(1, NodeHealth.yellow), (1, .yellow), (2, .red)] {
            var bench = AssessorBench(acknowledged: acknowledged)
            #expect(bench.pass(entries: Array(checks.prefix(count)), status: .status(.first)).health == health)
            acknowledged = bench.assessor.acknowledged
        }
    }

    @Test func aPOSTErrorCountsByItsCode() {
        var entry = SELEntry.event(1, of: Self.source, typeCode: 0x0F, offset: 0)
        entry.eventData = [0xC0, 0x04, 0xFF]
        #expect(Self.outcome(entry) == "Y", "system board")
        entry.eventData = [0xC0, 0x07, 0xFF]
        #expect(Self.outcome(entry) == "a", "keyboard")
    }
}
