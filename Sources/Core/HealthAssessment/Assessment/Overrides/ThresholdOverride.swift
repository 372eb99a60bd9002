internal import HealthModel

/// Replaces thresholds in a reading, together with the alarms that the device derived from its own.
struct ThresholdOverride {
    /// The kinds of measured component whose rules compare an input with its limits.
    static let measuredKinds: Set<ComponentKind> = [.temperature, .fan, .voltage, .current, .power, .humidity]
    /// In the order of `HealthOverride.thresholdKeys`.
    private static let levels: [ThresholdLevel] = [
        .lowerNonRecoverable, .lowerCritical, .lowerNonCritical, .upperNonCritical, .upperCritical,
        .upperNonRecoverable,
    ]

    private let values: [Double?]

    init(_ named: [String: Double]) {
        values = HealthOverride.thresholdKeys.map { named[$0] }
    }

    func applied(to reading: SensorReading) -> SensorReading {
        guard let value = reading.value, reading.quality != .unreadable else { return reading }
        let own = BelievableThresholds(
            reading.thresholds, unit: reading.unit, isMargin: reading.hasMarginThresholds)
        let limits = merged(with: Self.levels.map { own[$0] })
        var result = reading
        result.thresholds = SensorThresholds(
            lowerNonRecoverable: limits[0], lowerCritical: limits[1], lowerNonCritical: limits[2],
            upperNonCritical: limits[3], upperCritical: limits[4], upperNonRecoverable: limits[5])
        // The BMC's alarms remain for a side that the operator left alone.
        result.eventBits &= 0b111_111 & ~own.disbelievedBits
        for (level, value) in zip(Self.levels, values) where value != nil {
            result.eventBits &= level.isUpper ? 0b000_111 : 0b111_000
        }
        for case (let level, let limit?) in zip(Self.levels, limits)
        where level.isUpper ? value >= limit : value <= limit {
            result.eventBits |= level.bit
        }
        let crossed = ThresholdLevel.allCases.filter { result.eventBits & $0.bit != 0 }
        result.eventWords = crossed.map { "\($0.words) threshold reached" }
        result.state = crossed.isEmpty ? .nominal : crossed.contains { $0.rank > 1 } ? .critical : .warning
        return result
    }

    func applied(to measurement: Measurement) -> Measurement {
        guard Self.measuredKinds.contains(measurement.component.kind), let index = measurement.place(of: .input) else {
            return measurement
        }
        let own = measurement.quantities[index].limits ?? QuantityLimits()
        let limits = merged(with: [
            nil, own.lowerCritical, own.lowerWarning, own.upperWarning, own.upperCritical, own.upperEmergency,
        ])
        var result = measurement
        result.quantities[index].limits = QuantityLimits(
            lowerCritical: limits[1] ?? limits[0], lowerWarning: limits[2], upperWarning: limits[3],
            upperCritical: limits[4], upperEmergency: limits[5])
        result.states.removeAll { [.alarm, .criticalAlarm, .emergencyAlarm].contains($0) }
        return result
    }

    /// A threshold that a new value overtakes moves with it; one of the opposite side is dropped.
    private func merged(with own: [Double?]) -> [Double?] {
        var limits = own
        for case (let index, let value?) in values.enumerated() {
            limits[index] = value
            for case (let other, let limit?) in limits.enumerated() where other < index ? limit > value : limit < value
            {
                limits[other] = Self.levels[other].isUpper == Self.levels[index].isUpper ? value : nil
            }
        }
        return limits
    }
}
