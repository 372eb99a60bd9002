import Assessing
import FoundationEssentials
import HealthModel
import HealthPolicy
import LinuxAccess
import ReportFormats
import Testing

/// `forewarn scan` on a BMC whose event log holds memory errors. A script plays the probe.
@Suite final class ScanLogTests {
    private static let erased: Int64 = 1_700_000_000
    /// 2026-01-31 12:00:05.
    private static let logged: Int64 = 1_769_860_805
    private static let afterClear: ClearedLog = .known(
        SELAcknowledgement(lastErase: erased, recordID: 7, timestamp: logged))

    private let folder: String = FileManager.default.temporaryDirectory.path + "/scan-\(UUID())"

    init() throws { try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false) }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func memoryError(_ id: Int = 7, at time: Int64? = logged) -> Reading {
        .selEntry(
            SELEntry(
                recordID: id, recordType: 2, timestamp: time,
                component: Component(kind: .memory, id: "DIMM ECC#11", name: "DIMM ECC"), sensorTypeCode: 0x0C,
                sensorType: "Memory", sensorNumber: 11, direction: .assertion, eventTypeCode: 0x6F, eventOffset: 1,
                event: "Uncorrectable memory error", state: .critical, eventData: [0xA1, 0, 3]))
    }

    private func scan(
        _ entries: Reading..., cleared: ClearedLog, erased: Int64 = erased, format: AssessRun.Format = .text
    ) async throws -> (code: Int32, text: String) {
        let status = SELStatus(
            change: .first, entries: entries.count, freeBytes: 9000, overflow: false, lastAddition: 0, lastErase: erased
        )
        let drive = Measurement(component: Component(kind: .drive, id: "sda", name: "sda"), states: [.smartPassed])
        let report = ProbeReport(
            probe: "bmc", source: "test", sequence: 1, observedAt: MonotonicInstant(nanoseconds: 0), wallTime: 0,
            durationMilliseconds: 0, outcome: .complete, readings: [.measurement(drive), .selStatus(status)] + entries)
        var other = report
        (other.probe, other.readings) = ("disk", [])
        try JSONEncoder().encode(report).write(to: URL(filePath: "\(folder)/bmc"))
        try JSONEncoder().encode(other).write(to: URL(filePath: "\(folder)/other"))
        let script: String = "#!/bin/sh\n[ $1 = bmc ] && exec cat \(folder)/bmc\nexec cat \(folder)/other\n"
        try Data(script.utf8).write(to: URL(filePath: "\(folder)/script"))
        // A file that this process writes can be open in another test's child, and then cannot be executed.
        _ = await ChildProcess.runWithComplaint(
            "/usr/bin/install", ["\(folder)/script", "\(folder)/probe"], deadline: .seconds(60), outputLimit: 4096)
        var lines: [String] = []
        var notes: [String] = []
        let code: Int32 = await ScanRun(program: "\(folder)/probe", cleared: cleared).run(
            format: format, saveTo: "\(folder)/saved.json", print: { lines.append($0) }, log: { notes.append($0) })
        let saved = try Data(contentsOf: URL(filePath: "\(folder)/saved.json"))
        let verdict: Verdict = DocumentAssessment(of: ForeignDocument(name: "saved", bytes: Array(saved))).verdict
        #expect(verdict == (code == 0 ? .healthy : .failing), "assess must agree with scan")
        return (code, (lines + notes).flatMap { $0.split(separator: " ") }.joined(separator: " "))
    }

    @Test func anAcknowledgedEntryIsShownAndDoesNotCount() async throws {
        let (code, text) = try await scan(memoryError(), cleared: Self.afterClear)
        #expect(code == 0)
        #expect(text.contains("CLEARED SEL record 7 (2026-01-31 12:00:05 BMC time) of DIMM ECC"))
        #expect(!text.contains("forewarn clear"))
    }

    @Test func aNewerEntryOfTheSamePartCounts() async throws {
        let (code, text) = try await scan(memoryError(), memoryError(8, at: Self.logged + 60), cleared: Self.afterClear)
        #expect(code == 2)
        #expect(text.contains("CLEARED SEL record 7 (") && text.contains("FAILING SEL record 8 (2026-01-31 12:01:05"))
        #expect(text.contains("needs a running forewarnd"))
    }

    @Test func aReusedRecordIDWithALaterTimeCounts() async throws {
        #expect(try await scan(memoryError(1, at: Self.logged + 1), cleared: Self.afterClear).code == 2)
    }

    @Test(arguments: [(ScanLogTests.erased, Int32(0)), (1_700_000_001, 2)] as [(Int64, Int32)])
    func anUndatedEntryIsAcknowledgedUntilTheLogIsErased(erased: Int64, expected: Int32) async throws {
        let (code, text) = try await scan(memoryError(at: nil), cleared: Self.afterClear, erased: erased)
        #expect(code == expected && text.contains("SEL record 7 (undated)"))
    }

    @Test(arguments: [AssessRun.Format.text, .json])
    func withoutADaemonTheAdviceIsToEmptyTheLog(format: AssessRun.Format) async throws {
        let (code, text) = try await scan(memoryError(), cleared: .noDaemon, format: format)
        #expect(code == 2 && text.contains("2026-01-31 12:00:05"))
        #expect(text.contains("After the repair, run forewarn bmc clear-sel") && !text.contains("forewarn clear"))
    }

    @Test(arguments: [(ClearedLog.unreadable("No access."), "No access."), (.otherServer, "on that server")])
    func unknownAcknowledgementsCountAndAreExplained(cleared: ClearedLog, words: String) async throws {
        let (code, text) = try await scan(memoryError(), cleared: cleared)
        #expect(code == 2 && text.contains(words))
    }
}
