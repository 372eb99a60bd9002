internal import CFreeIPMIRead

/// The SDR cache that libipmimonitoring made, opened for reading: no request goes to the BMC.
struct SDRCacheFile: ~Copyable {
    private let handle: OpaquePointer

    /// nil if there is no cache yet, or no valid one.
    init?(path: String) {
        guard let opened = fwbr_sdr_open(path) else { return nil }
        handle = opened
    }

    deinit { fwbr_sdr_close(handle) }

    /// Of every kind, not only sensors.
    borrowing func recordCount() -> Int { Int(fwbr_sdr_count(handle)) }

    borrowing func table() -> SDRTable {
        var sensors: [SDRSensor] = []
        var record = fwbr_sdr_record()
        for index in 0..<fwbr_sdr_count(handle) where fwbr_sdr_read(handle, index, &record) == 0 {
            if let sensor = SDRSensor(record) { sensors.append(sensor) }
        }
        return SDRTable(sensors)
    }

    /// The logical FRU devices of the BMC itself, besides the server's own (IPMI 2.0 table 43-7).
    borrowing func fruDevices() -> [FRUInventory.Device] {
        var devices: [FRUInventory.Device] = []
        var head: [UInt8] = [UInt8](repeating: 0, count: 14)
        for index in 0..<fwbr_sdr_count(handle) where fwbr_sdr_head(handle, index, &head, 14) == 0 {
            guard head[3] == 0x11, head[5] == 0x20, head[6] != 0, head[7] & 0x98 == 0x80 else { continue }
            let entity: String? = SensorVocabulary.entity(id: head[12], instance: head[13])
            devices.append(FRUInventory.Device(id: head[6], location: entity ?? "FRU \(head[6])"))
        }
        return devices
    }

    /// A sensor with the thresholds that the BMC answered (`BMCSession.thresholds`) in the place of those it began with.
    borrowing func sensor(record: UInt16, with thresholds: [UInt8]) -> SDRSensor? {
        var found = fwbr_sdr_record()
        return fwbr_sdr_read_with(handle, record, thresholds, &found) == 0 ? SDRSensor(found) : nil
    }

    /// Words and interpretation of one SEL record, with the help of the SDR.
    borrowing func words(for record: SELRecord) -> SELWords { SELWords(record, sdr: handle) }
}
