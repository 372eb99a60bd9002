import HealthTestKit
import LinuxAccess
import Testing

@testable import Operations
@testable import PowerControl

/// Against ipmi_sim. Each entry has a serial number in its last byte.
@Suite(.serialized) struct SELClearingTests {
    private let bmc: BMCSimulator
    private var choice = BMCChoice(node: "node-a")
    private var path: String { bmc.directory + "/archive" }

    init() throws {
        bmc = try BMCSimulator()
        try PrivateFile.replace(bmc.directory + "/password", with: Array("fencepass\n".utf8))
        choice.settings = [
            "ip=\(bmc.address)", "username=fence", "password_file=\(bmc.directory)/password", "cipher=3",
            "workaround_flags=opensesspriv",
        ]
        for serial in 1...3 { try add(serial) }
    }

    private func add(_ serial: Int) throws {
        try bmc.console("sel_add 0x20 2 0 0 0 0 0x20 0 4 0x0c 11 0x6f 0 0 \(serial)")
    }

    private func connect() throws -> SELConnection { try SELConnection(choice.resolve().device) }

    private func archived() throws -> [UInt8] {
        try TextFile.read(path).enumerated().filter { $0.offset % 16 == 15 }.map(\.element)
    }

    private func clear(_ log: any SELAccess, meanwhile: @escaping () -> Void = {}) throws -> SELClearing.Result {
        var clearing = SELClearing(
            log: log, archive: try SELArchive(path: path), settleSeconds: 1, waitOneSecond: meanwhile)
        return try clearing.run()
    }

    /// The real BMC with the traits of others: no deletion of single records, and perhaps a missing one.
    private struct OtherBMC: SELAccess {
        let real: SELConnection
        var hidden: UInt8?
        var beforeClear: () throws -> Void = {}

        func summary() throws -> SELSummary {
            var summary = try real.summary()
            summary.canDelete = false
            return summary
        }
        func record(_ id: UInt16) throws -> (record: RawSELRecord, next: UInt16)? {
            try real.record(id).flatMap { $0.record.bytes.last == hidden ? nil : $0 }
        }
        func reserve() throws -> UInt16 { try real.reserve() }
        func clear(reservation: UInt16) throws -> Bool {
            try beforeClear()
            return try real.clear(reservation: reservation)
        }
        func delete(_ id: UInt16, reservation: UInt16) -> Bool { false }
    }

    @Test func archivesAndClears() throws {
        var lines: [String] = []
        try SELClearCommand(.lan(choice), archive: path, settleSeconds: 0).run { lines.append($0) }
        #expect(try archived() == [1, 2, 3])
        #expect(try connect().summary().entries == 0)
        #expect(lines.last == "Cleared the SEL.")
    }

    @Test func anEntryThatArrivesMeanwhileStaysInTheLog() throws {
        #expect(try clear(connect()) { try? add(4) } == .deleted)
        #expect(try archived() == [1, 2, 3])
        #expect(try connect().record(0)?.record.bytes.last == 4)
    }

    @Test func anEntryAtTheLastMomentIsArchivedToo() throws {
        let real = try connect()
        let log = OtherBMC(real: real) {
            guard try archived() == [1, 2, 3] else { return }
            try add(4)
            // ipmi_sim does not cancel the reservation for a new entry, but does for a new reservation.
            _ = try real.reserve()
        }
        #expect(try clear(log) == .cleared)
        #expect(try archived() == [1, 2, 3, 4])
    }

    @Test func aFloodedLogIsNotCleared() throws {
        let error = #expect(throws: OperationsError.self) { try clear(OtherBMC(real: connect())) { try? add(9) } }
        #expect(error?.description.contains("keeps changing") == true)
        #expect(try connect().summary().entries == 8)
    }

    @Test(arguments: [1, 2] as [UInt8]) func anUnreadableLogIsNotCleared(hidden: UInt8) throws {
        let error = #expect(throws: OperationsError.self) { try clear(OtherBMC(real: connect(), hidden: hidden)) }
        #expect(error?.description.contains("cannot be read") == true)
        #expect(try connect().summary().entries == 3)
    }

    @Test func badInputClearsNothing() throws {
        var other = choice
        other.settings.append("bmc_identity=b" + bmc.identity.dropFirst())
        let cases: [(SELClearCommand.Route, String, String)] = [
            (.lan(choice), bmc.directory + "/missing/archive", "not cleared"),
            (.lan(choice), bmc.directory + "/password", "already exists"),
            (.lan(other), path, "enrol"),
            (.inBand(device: bmc.directory + "/ipmi0"), path, "ipmi_devintf"),
        ]
        for (route, archive, words) in cases {
            let error = #expect(throws: (any Error).self) {
                try SELClearCommand(route, archive: archive, settleSeconds: 0).run { _ in }
            }
            #expect(error.map { "\($0)" }?.contains(words) == true, "\(words): \(String(describing: error))")
        }
        #expect(try connect().summary().entries == 3)
    }
}
