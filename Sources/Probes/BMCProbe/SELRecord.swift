internal import HealthModel

/// One raw SEL record: 16 bytes (IPMI 2.0 section 32).
struct SELRecord: Hashable, Sendable {
    static let length = 16

    /// The bytes as two numbers, so that thousands of them can be remembered cheaply and compared exactly.
    private let first: UInt64
    private let second: UInt64

    /// nil unless there are exactly 16 bytes.
    init?(bytes: some Collection<UInt8>) {
        guard bytes.count == Self.length else { return nil }
        first = bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        second = bytes.dropFirst(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    var bytes: [UInt8] {
        (0..<8).map { UInt8(truncatingIfNeeded: first >> (56 - 8 * $0)) }
            + (0..<8).map { UInt8(truncatingIfNeeded: second >> (56 - 8 * $0)) }
    }

    var id: UInt16 { UInt16(truncatingIfNeeded: first >> 56 & 0xFF | first >> 40 & 0xFF00) }

    /// The timestamp, raw; of the types E0h to FFh, which have none, other data.
    var seconds: UInt32 { UInt32(truncatingIfNeeded: first >> 8).byteSwapped }

    /// Without what a BMC may work out anew at each read: the sensor's number, and the ID. Only a date can stand in for the ID,
    /// because the seconds since the BMC's start repeat.
    var content: SELRecord {
        var kept: [UInt8] = bytes
        guard kept[2] < 0xE0, seconds != 0, seconds != .max else { return self }
        if kept[2] == 0x02 { kept[11] = 0 }
        if seconds >= SELEntry.firstRealTimestamp { (kept[0], kept[1]) = (0, 0) }
        return SELRecord(bytes: kept) ?? self
    }
}
