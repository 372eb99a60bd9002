import HealthModel
import PowerControl
import Testing

@testable import Operations

@Suite struct CrashLogTests {
    /// 2027-01-15 08:00:00 UTC.
    private static let fencedAt: Int64 = 1_800_000_000

    /// A processor's IERR, so many seconds before the fencing, on a BMC whose clock is an hour ahead.
    private func ipmi(_ ages: [Int64?], ended: Bool = false, unread: Int = 0, isFull: Bool = false) -> CrashReport {
        var entries = ages.enumerated().map { index, age in
            SELEntry(
                recordID: index + 1, recordType: 2, timestamp: age.map { Self.fencedAt + 3600 - $0 },
                component: Component(kind: .processor, id: "CPU2#7", name: "CPU2"), sensorTypeCode: 7,
                sensorType: "Processor", sensorNumber: 7, direction: .assertion, eventTypeCode: 0x6F, eventOffset: 0,
                event: "IERR", state: .critical, eventData: [0, 0, 0])
        }
        if ended, var end = entries.last {
            (end.recordID, end.direction) = (99, .deassertion)
            entries.append(end)
        }
        return report(entries, unread: unread, isFull: isFull)
    }

    private func report(_ entries: [SELEntry], unread: Int = 0, isFull: Bool = false) -> CrashReport {
        var status = SELStatus(
            change: .first, entries: entries.count + unread, freeBytes: 4096, overflow: isFull, lastAddition: 0,
            lastErase: 0)
        status.clockOffset = 3600
        let report = ProbeReport(
            probe: "bmc", source: "", sequence: 1, observedAt: MonotonicInstant(nanoseconds: 0), wallTime: 0,
            durationMilliseconds: 0, outcome: .complete, readings: [.selStatus(status)] + entries.map(Reading.selEntry))
        return CrashLog(report, fencedAt: Self.fencedAt).report
    }

    @Test func onlyACompleteLogWithoutARecentFaultIsClean() {
        #expect(ipmi([]).state == .clean && ipmi([86_400]).state == .clean)
        #expect(ipmi([10]).state == .fault && ipmi([10], ended: true).text.contains("CPU2"))
        #expect([ipmi([nil]), ipmi([], unread: 1), ipmi([], isFull: true)].allSatisfy { $0.state == .unknown })
    }

    @Test(arguments: [false, true]) func undatedHeatIsSaidToHaveEnded(hasEnded: Bool) {
        let entries = [EventDirection.assertion, .deassertion].prefix(hasEnded ? 2 : 1).enumerated().map {
            SELEntry(
                recordID: $0 + 1, recordType: 2, timestamp: nil,
                component: Component(kind: .temperature, id: "CPU Temp#1", name: "CPU Temp"), sensorTypeCode: 1,
                sensorType: "Temperature", sensorNumber: 1, direction: $1, eventTypeCode: 1, eventOffset: 9,
                event: "Upper Critical - going high", state: .critical, eventData: [9, 255, 255])
        }
        #expect(report(entries).state == .unknown && report(entries).text.contains("has ended") == hasEnded)
    }

    @Test(arguments: [(Int64(200), CrashReport.State.clean), (20, .fault)])
    func heatThatEndedWhileTheNodeRanIsNoCause(endedBefore: Int64, state: CrashReport.State) {
        let entries = [(Int64(300), EventDirection.assertion), (endedBefore, .deassertion)].map { age, direction in
            SELEntry(
                recordID: Int(400 - age), recordType: 2, timestamp: Self.fencedAt + 3600 - age,
                component: Component(kind: .temperature, id: "CPU Temp#1", name: "CPU Temp"), sensorTypeCode: 1,
                sensorType: "Temperature", sensorNumber: 1, direction: direction, eventTypeCode: 1, eventOffset: 9,
                event: "Upper Critical - going high", state: .critical, eventData: [9, 0, 0])
        }
        #expect(report(entries).state == state)
    }

    @Test(arguments: [
        ("08:59:50", "WrapsWhenFull", CrashReport.State.fault), ("03:00:00", "WrapsWhenFull", .clean),
        ("03:00:00", "NeverOverWrites", .unknown),
    ])
    func aRedfishLogIsReadFromAllItsPages(created: String, policy: String, state: CrashReport.State) throws {
        let pages = [
            "/bmc": #"{"Id": "1", "LogServices": {"@odata.id": "/logs"}}"#,
            "/logs": #"{"Members": [{"@odata.id": "/sel"}, {"@odata.id": "/audit"}]}"#,
            "/audit": #"{"Id": "Audit", "Entries": {"@odata.id": "/missing"}}"#,
            "/sel": """
            {"Id": "Sel", "DateTime": "2027-01-15T09:00:00+00:00", "MaxNumberOfRecords": 2,
            "OverWritePolicy": "\(policy)", "Entries": {"@odata.id": "/entries"}}
            """,
            "/entries": """
            {"Members": [{"Id": "2", "Severity": "OK", "Message": "The system is powered off.",
            "Created": "2027-01-15T09:00:00+00:00"}], "Members@odata.nextLink": "/older"}
            """,
            "/older": #"{"Members": [{"@odata.id": "/1"}]}"#,
            "/1": """
            {"Id": "1", "Severity": "Critical", "Message": "CPU2 has an internal error (IERR).",
            "Created": "2027-01-15T\(created)+00:00"}
            """,
        ]
        let logs = try RedfishLogs.read(system: ["Links": ["ManagedBy": [["@odata.id": "/bmc"]]]]) {
            try JSONValue(Array((pages[$0] ?? "").utf8))
        }
        let report = CrashLog(redfish: logs, fencedAt: Self.fencedAt, now: Self.fencedAt).report
        #expect(report.state == state && report.text.contains("CPU2") == (state == .fault), "\(report)")
        #expect(CrashLog(redfish: [], fencedAt: Self.fencedAt, now: Self.fencedAt).report.state == .unknown)
    }
}
