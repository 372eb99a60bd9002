/// The requests with which a BMC's System Event Log is archived and cleared (IPMI 2.0 section 31).
package protocol SELAccess {
    func summary() throws -> SELSummary
    /// Id 0 is the first record. nil if there is no such record.
    func record(_ id: UInt16) throws -> (record: RawSELRecord, next: UInt16)?
    func reserve() throws -> UInt16
    /// - Returns: false if the BMC has cancelled the reservation, because the log changed.
    func clear(reservation: UInt16) throws -> Bool
    /// - Returns: false if the BMC has cancelled the reservation.
    func delete(_ id: UInt16, reservation: UInt16) throws -> Bool
}

/// The answer to Get SEL Info.
package struct SELSummary: Equatable {
    package var entries: Int
    package var lastAddition: UInt32
    package var lastErase: UInt32
    package var canReserve: Bool
    package var canDelete: Bool
}

/// The 16 bytes of one record.
package struct RawSELRecord: Hashable {
    /// As `next`, marks the end of the log.
    package static let end: UInt16 = 0xFFFF

    package let bytes: [UInt8]

    package var id: UInt16 { UInt16(bytes[0]) | UInt16(bytes[1]) << 8 }
}
