@testable import BMCProbe

/// A mainboard's BMC, as far as its event log goes.
final class LoggingBoard: SELSource, SELOriginSource {
    let guid: String
    /// Below 0x20000000 it is unset.
    var clock: UInt32
    /// It shows an empty log, as some do after a reset.
    var isHidingLog: Bool = false
    private(set) var records: [SELRecord] = []
    private let capacity: Int
    /// Record IDs begin anew after this one.
    private let lastID: UInt16
    private let datesErasures: Bool
    private var nextID: UInt16 = 1
    private var (lastAddition, lastErase): (UInt32, UInt32) = (0, 0)

    init(guid: String, clock: UInt32, capacity: Int, lastID: UInt16, datesErasures: Bool) {
        (self.guid, self.clock, self.capacity) = (guid, clock, capacity)
        (self.lastID, self.datesErasures) = (lastID, datesErasures)
    }

    var hasDate: Bool { clock >= 0x2000_0000 }

    /// An uncorrectable memory error or a harmless presence event (IPMI 2.0 table 32-1). A full log drops its oldest.
    func log(isError: Bool, sensor: UInt8 = 11) {
        let time: [UInt8] = (0..<4).map { UInt8(truncatingIfNeeded: clock >> (8 * $0)) }
        let head: [UInt8] = [UInt8(nextID & 0xFF), UInt8(nextID >> 8), 2]
        let event: [UInt8] = [0x20, 0, 4, 0x0C, sensor, 0x6F, isError ? 1 : 6, 0xFF, 0xFF]
        records.removeAll { $0.id == nextID }
        records = (records + [SELRecord(bytes: head + time + event)].compactMap(\.self)).suffix(capacity)
        (nextID, lastAddition) = (nextID % lastID + 1, clock)
    }

    /// OpenBMC works a sensor's number out at each read, from its place in the present list of sensors.
    func moveSensors(from first: UInt8) { rewrite { _, bytes in if bytes[11] >= first { bytes[11] += 1 } } }

    /// Each ID is the record's place in the log.
    func numberAnew() {
        rewrite { index, bytes in (bytes[0], bytes[1]) = (UInt8(index + 1), 0) }
        nextID = UInt16(records.count + 1)
    }

    func shuffle(using random: inout Random) { records.shuffle(using: &random) }

    private func rewrite(_ change: (Int, inout [UInt8]) -> Void) {
        records = records.enumerated().compactMap { index, record in
            var bytes = record.bytes
            change(index, &bytes)
            return SELRecord(bytes: bytes)
        }
    }

    func clear() {
        (records, nextID) = ([], 1)
        if datesErasures { lastErase = clock }
    }

    func systemGUID() -> String { guid }
    func selTime() -> UInt32 { clock }

    func selInfo() -> SELInfo {
        SELInfo(
            entries: isHidingLog ? 0 : UInt16(records.count), freeBytes: 0xFFFF,
            lastAddition: isHidingLog ? 0 : lastAddition, lastErase: isHidingLog ? 0 : lastErase, overflow: false)
    }

    func selEntry(_ id: UInt16) -> (record: SELRecord, next: UInt16)? {
        guard !isHidingLog, let index: Int = records.firstIndex(where: { id == 0 || $0.id == id }) else { return nil }
        return (records[index], index + 1 < records.count ? records[index + 1].id : 0xFFFF)
    }
}
