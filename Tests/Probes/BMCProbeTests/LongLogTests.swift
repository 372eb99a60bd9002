internal import HealthModel
internal import Testing

@testable internal import BMCProbe

extension RealBMC {
    @Suite struct LongLogTests {
        @Test func aSingleReportReachesTheNewestEntry() async throws {
            try await TestBMC.with { bmc in
                for _ in 0..<SELTracker.batchLimit {
                    try bmc.addEntry(type: 0x0C, number: 11, event: 0x6F, data: 0xA0)
                }
                try bmc.addEntry(type: 0x07, number: 13, event: 0x6F, data: 0xA1)
                let report: ProbeReport = try await bmc.probe().report()
                #expect(report.outcome == .complete && report.sensors.count == 13)
                #expect(report.entries.count == SELTracker.batchLimit + 1)
                #expect(report.entries.last?.component.name == "CPU Status")
            }
        }
    }
}
