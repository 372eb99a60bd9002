internal import HealthModel

extension SensorStateBits {
    /// The offsets that tables 42-2 and 42-3 define; nil where the rules do not cover all of them.
    fileprivate static func defined(_ eventType: EventType, _ type: SensorType?) -> Int? {
        switch (eventType, type) {
        case (.state, _), (.predictiveFailure, _), (.limit, _), (.presence, _): 0x03
        case (.redundancy, _), (.sensorSpecific, .powerSupply), (.sensorSpecific, .powerUnit): 0xFF
        case (.severity, _), (.sensorSpecific, .driveSlot): 0x1FF
        case (.sensorSpecific, .memory): 0x7FF
        case (.sensorSpecific, .criticalInterrupt): 0xFFF
        case (.sensorSpecific, .processor): 0x1FFF
        default: nil
        }
    }
}

extension SensorReading {
    /// Reserved bits would make a real fault look like a register of ones. A first byte of ones stays implausible.
    var withoutReservedBits: SensorReading {
        guard eventBits > 0b11, eventBits & 0xFF != 0xFF, let eventType, eventType != .threshold else { return self }
        let defined = SensorStateBits.defined(eventType, SensorType(words: sensorType, kind: component.kind))
        let bits = SensorStateBits.withoutPadding(eventBits) & (defined ?? 0x7FFF)
        guard bits != eventBits else { return self }
        var reading = self
        reading.eventBits = bits
        // FreeIPMI has no interpretation for undefined bits; the rules evaluate the rest.
        if state == .unknown, defined != nil, bits != 0 { reading.state = .nominal }
        return reading
    }

    /// By FreeIPMI's interpretation, or by the bit of a critical or non-recoverable threshold.
    var isCalledCritical: Bool {
        (state == .critical || (eventBits & 0b110_110 != 0 && eventType == .threshold)) && !isUnusedInput
    }

    /// It reads 0, and its BMC compares that with lower thresholds that nobody set. Only fans and margins end at 0.
    var isUnusedInput: Bool {
        guard value == 0, component.kind != .fan, !isMargin, !isAmbiguousMargin else { return false }
        let lower: [Double] = [
            thresholds?.lowerNonCritical, thresholds?.lowerCritical, thresholds?.lowerNonRecoverable,
        ]
        .compactMap(\.self)
        // Some listings have no thresholds. No part of a running server is frozen at exactly 0 °C.
        guard !lower.isEmpty else { return unit == .celsius && eventBits & 0b111 != 0 }
        return lower.allSatisfy { $0 == 0 }
    }
}
