/// A sensor's answer as the BMC sends it (IPMI 2.0 section 35.14).
struct RawReading: Equatable {
    var counts: UInt8
    var states: Int
    var isScanning: Bool
}

/// What libipmimonitoring last made of each of the BMC's own sensors.
///
/// That library opens the BMC and parses the SDR for every call. While a sensor's state bits stay the same, its
/// interpretation does too, and a request on the open session is enough.
struct SensorMemory {
    private let ignoresScanning: Bool
    private var samples: [UInt16: SensorSample] = [:]

    init(_ target: BMCTarget) {
        ignoresScanning = target.workaroundFlags.contains("ignorescanningdisabled")
    }

    var isEmpty: Bool { samples.isEmpty }

    func knows(_ sensor: SDRSensor) -> Bool { samples[sensor.recordID] != nil }

    mutating func remember(_ sample: SensorSample, of sensor: SDRSensor) {
        if sensor.owner == .bmc, sensor.shareCount == 1 { samples[sensor.recordID] = sample }
    }

    mutating func forget() { samples = [:] }

    /// - Parameter raw: nil if the BMC has no reading.
    /// - Returns: nil if the library has to read the sensor again.
    mutating func sample(of sensor: SDRSensor, answering raw: RawReading?) -> SensorSample? {
        samples[sensor.recordID] = samples[sensor.recordID].flatMap { updated($0, sensor, raw) }
        return samples[sensor.recordID]
    }

    private func updated(_ known: SensorSample, _ sensor: SDRSensor, _ raw: RawReading?) -> SensorSample? {
        guard let raw, raw.isScanning || ignoresScanning else { return known.hasReading ? nil : known }
        // The other bits of a threshold sensor are reserved.
        let mask: Int = sensor.eventTypeCode == 0x01 ? 0x3F : 0x7FFF
        guard known.hasReading, known.bitmask & mask == raw.states & mask else { return nil }
        guard known.value != nil else { return known }
        var sample: SensorSample = known
        sample.value = sensor.factors?.value(of: raw.counts)
        return sample.value == nil ? nil : sample
    }
}
