import HealthAssessment
import HealthModel
import Testing

@testable import Assessing
@testable import ReportFormats

/// A saved report gives the numbers that the probe would read on that server.
@Suite struct ProbeAgreementTests {
    private func measurements(_ readings: [Reading]) -> [Measurement] {
        readings.compactMap { if case .measurement(let measurement) = $0 { measurement } else { nil } }
    }

    private func link(_ counters: [String]) throws -> Measurement {
        let text: String = "NIC statistics:\n" + counters.map { "     \($0)\n" }.joined()
        let document: ForeignDocument = ForeignDocument(name: "eth0", bytes: Array(text.utf8))
        return try #require(measurements(try EthtoolStatistics.readings(document)).first)
    }

    @Test func aTransmitTimeoutOfVirtioWarns() {
        #expect(assessed("NIC statistics:\n     rx_packets: 9\n     tx_tx_timeouts: 40\n").verdict == .warning)
    }

    @Test func packetsAreCountedOnceInAnyOrder() throws {
        let counters: [String] = ["rx_packets: 1000", "rx_unicast: 900", "rx_multicast: 100", "port.rx_unicast: 900"]
        #expect(try link(counters)[.receivedPackets] == 1000)
        #expect(try link(counters.reversed())[.receivedPackets] == 1000)
        #expect(try link(Array(counters.dropFirst()))[.receivedPackets] == 1000)
    }

    /// The kernel shows each error for the controller, for the module and for the row.
    @Test(arguments: ["", "mc0/", "sys/devices/system/edac/mc/mc0/"]) func aMemoryErrorCountsOnce(folder: String) throws
    {
        let files: [String: String] = [
            "ce_count": "1205", "ue_count": "0", "ce_noinfo_count": "5", "ue_noinfo_count": "0",
            "dimm0/dimm_ce_count": "600", "dimm0/dimm_ue_count": "0", "dimm1/dimm_ce_count": "600",
            "csrow0/ce_count": "1200", "csrow0/ch0_ce_count": "600", "csrow0/ch1_ce_count": "600",
        ]
        let tree: [String: [UInt8]] = Dictionary(
            uniqueKeysWithValues: files.map { (folder + $0, Array("\($1)\n".utf8)) })
        let parts: [Measurement] = measurements(
            try MemoryTree.readings(ForeignDocument(name: "mc", bytes: [], tree: tree)))
        #expect(parts.map { $0[.correctedErrors] ?? -1 }.sorted() == [5, 600, 600])
    }

    @Test(arguments: [
        ["dimm_ce_count": "0\n", "dimm_ue_count": "1\n", "dimm_label": "B2\n"],
        ["dimm3/dimm_ce_count": "0\n", "dimm3/dimm_ue_count": "1\n", "dimm3/dimm_label": "B2\n"],
        ["ce_count": "0\n", "ue_count": "1\n", "ch0_ce_count": "0\n", "ch0_dimm_label": "B2\n"],
    ])
    func aCopyOfOneModuleOrRowIsRead(files: [String: String]) {
        #expect(assessedTree(files).verdict == .failing)
    }
}
