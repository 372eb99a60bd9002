internal import CFreeIPMIRead
internal import HealthModel
internal import LinuxAccess

/// One open connection to a BMC through libfreeipmi; closed when it goes out of scope, on every path.
final class BMCSession: SELSource, SELOriginSource {
    private let handle: OpaquePointer
    private let mapping: BMCErrorMapping
    /// Since `allow`.
    private(set) var requests = 0
    /// No more of them are made.
    var allowance = Int.max
    /// A request got no answer, whether or not its caller needed one.
    private(set) var hasFailed: Bool = false
    /// At the earliest.
    private(set) var answeredAt: MonotonicInstant

    /// - Throws: `BMCError`; nothing stays open then.
    init(_ target: BMCTarget, workaroundFlags: UInt32, mapping: BMCErrorMapping) throws(BMCError) {
        var number: Int32 = 0
        let opened: OpaquePointer? =
            switch target.transport {
            case .openIPMI(let device): fwbr_open_openipmi(device, &number)
            case .lan(let session):
                session.withOptions(target, workaroundFlags: workaroundFlags) { fwbr_open_lan($0, &number) }
            }
        guard let opened else { throw mapping.freeIPMI(number) }
        (handle, answeredAt) = (opened, MonotonicClock.now())
        self.mapping = mapping
    }

    deinit { fwbr_close(handle) }

    private func failure(_ number: Int32) -> BMCError {
        let error: BMCError = mapping.freeIPMI(number)
        hasFailed = hasFailed || error.code.endsPass
        return error
    }

    /// Starts a new count.
    func allow(_ count: Int) { (requests, allowance) = (0, count) }

    private func spend() throws(BMCError) {
        guard requests < allowance else { throw mapping.error(.budget) }
        (requests, answeredAt) = (requests + 1, MonotonicClock.now())
    }

    /// How many records of the SDR the next sweep would fetch; `BMCCost.inquiry` is what that costs.
    func missingRecords(cache: String) throws(BMCError) -> Int {
        var records: UInt16 = 0
        let number = fwbr_sdr_missing(handle, cache, &records)
        guard number == 0 else { throw failure(number) }
        return Int(records)
    }

    /// The number of the machine that the BMC belongs to, in lower case digits.
    func systemGUID() throws(BMCError) -> String { Self.digits(try systemGUIDBytes()) }

    static func digits(_ guid: [UInt8]) -> String { guid.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }

    func systemGUIDBytes() throws(BMCError) -> [UInt8] {
        try spend()
        var guid = [UInt8](repeating: 0, count: 16)
        let number = fwbr_get_system_guid(handle, &guid)
        guard number == 0 else { throw failure(number) }
        return guid
    }

    /// At least one byte from the start of the range.
    func fruData(of device: UInt8, _ range: Range<Int>) throws(BMCError) -> [UInt8] {
        try spend()
        var (bytes, count): ([UInt8], UInt8) = ([UInt8](repeating: 0, count: range.count), UInt8(range.count))
        let number: Int32 = fwbr_read_fru(handle, device, UInt16(range.lowerBound), &bytes, &count)
        guard number == 0 else { throw failure(number) }
        return Array(bytes.prefix(Int(count)))
    }

    /// "2.61", followed by the vendor's own four bytes if it sets them.
    func firmwareVersion() throws(BMCError) -> String {
        try spend()
        var bytes: [UInt8] = [UInt8](repeating: 0, count: 6)
        let number: Int32 = fwbr_get_firmware(handle, &bytes)
        guard number == 0 else { throw failure(number) }
        let digits: [Substring] = bytes.map { String(0x100 + Int($0), radix: 16).dropFirst() }
        return "\(bytes[0]).\(digits[1])"
            + (bytes[2...].contains { $0 != 0 } ? " (\(digits[2...].joined(separator: " ")))" : "")
    }

    func selInfo() throws(BMCError) -> SELInfo {
        try spend()
        var info = fwbr_sel_info()
        let number = fwbr_get_sel_info(handle, &info)
        guard number == 0 else { throw failure(number) }
        return SELInfo(
            entries: info.entries, freeBytes: info.free_bytes, lastAddition: info.last_addition,
            lastErase: info.last_erase, overflow: info.overflow != 0)
    }

    func selTime() throws(BMCError) -> UInt32 {
        try spend()
        var seconds: UInt32 = 0
        let number: Int32 = fwbr_get_sel_time(handle, &seconds)
        guard number == 0 else { throw failure(number) }
        return seconds
    }

    /// Of one of the BMC's own sensors; nil if it has no reading. The caller counts this request.
    func rawReading(ofSensor number: UInt8) throws(BMCError) -> RawReading? {
        var reading: fwbr_raw_reading = fwbr_raw_reading()
        let error: Int32 = fwbr_get_sensor_reading(handle, number, &reading)
        if error == FWBR_NOT_PRESENT { return nil }
        guard error == 0 else { throw failure(error) }
        answeredAt = MonotonicClock.now()
        guard reading.flags & 0x01 == 0 else { return nil }
        return RawReading(counts: reading.raw, states: Int(reading.states), isScanning: reading.flags & 0x02 != 0)
    }

    /// Those of one sensor that hold now, as they were sent (IPMI 2.0 section 35.9).
    func thresholds(ofSensor number: UInt8) throws(BMCError) -> [UInt8] {
        try spend()
        var bytes = [UInt8](repeating: 0, count: Int(FWBR_THRESHOLD_BYTES))
        let error = fwbr_get_sensor_thresholds(handle, number, &bytes)
        guard error == 0 else { throw failure(error) }
        return bytes
    }

    func selEntry(_ id: UInt16) throws(BMCError) -> (record: SELRecord, next: UInt16)? {
        try spend()
        var bytes = [UInt8](repeating: 0, count: SELRecord.length)
        var next: UInt16 = 0xFFFF
        let number = fwbr_get_sel_entry(handle, id, &bytes, &next)
        if number == FWBR_NOT_PRESENT { return nil }
        guard number == 0, let record = SELRecord(bytes: bytes) else { throw failure(number) }
        return (record, next)
    }
}

extension LANSession {
    /// The C form of the options; the secrets are lent, never copied.
    fileprivate func withOptions<Result>(
        _ target: BMCTarget, workaroundFlags: UInt32, _ body: (UnsafePointer<fwbr_lan>) -> Result
    ) -> Result {
        host.withCString { host in
            LANSession.withCString(username) { username in
                LANSession.withCString(password) { password in
                    LANSession.withBytes(key) { key, keyLength in
                        var options = fwbr_lan(
                            host: host, username: username, password: password, kg: key,
                            kg_length: keyLength, privilege: privilege.ipmiNumber,
                            cipher_suite: UInt8(truncatingIfNeeded: cipherSuite),
                            session_timeout_ms: target.sessionTimeout.cMilliseconds,
                            retransmission_timeout_ms: target.retransmissionTimeout.cMilliseconds,
                            workaround_flags: workaroundFlags)
                        return body(&options)
                    }
                }
            }
        }
    }

    static func withCString<Result>(_ text: String?, _ body: (UnsafePointer<CChar>?) -> Result) -> Result {
        text.map { $0.withCString(body) } ?? body(nil)
    }

    static func withCString<Result>(_ secret: Secret?, _ body: (UnsafePointer<CChar>?) -> Result) -> Result {
        secret.map { $0.withUnsafeCString(body) } ?? body(nil)
    }

    static func withBytes<Result>(_ secret: Secret?, _ body: (UnsafePointer<UInt8>?, UInt32) -> Result) -> Result {
        guard let secret else { return body(nil, 0) }
        return secret.withUnsafeBytes { body($0.bindMemory(to: UInt8.self).baseAddress, UInt32($0.count)) }
    }
}

extension LANSession.Privilege {
    /// IPMI 2.0 table 6-5.
    var ipmiNumber: UInt8 {
        switch self {
        case .user: 2
        case .operator: 3
        case .administrator: 4
        }
    }
}

extension Duration {
    /// Whole milliseconds within what a C option can hold; at least 1, because 0 means "default" to the library.
    var cMilliseconds: UInt32 { UInt32(clamping: max(1, wholeMilliseconds)) }
}
