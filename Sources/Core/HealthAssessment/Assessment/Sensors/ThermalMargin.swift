internal import HealthModel

/// The direction in which a margin sensor moves as its part heats up. At 0 the margin is used up.
enum ThermalMargin {
    /// Negative when cool; the upper thresholds mean heat.
    case rising
    /// Positive when cool; the lower thresholds mean heat.
    case falling

    /// Degrees past 0 that a part can reach before it trips. A value further out is on the cool side.
    static let overshoot: Double = 15

    /// nil for an absolute temperature and for any other sensor.
    init?(_ reading: SensorReading) {
        guard reading.component.kind == .temperature, let value = reading.value else { return nil }
        if !SensorName.isMargin(reading.name) {
            guard value <= Self.overshoot, SensorName.mayBeMargin(reading.name) || reading.hasUpperLimitsNearZero,
                !reading.limits(upper: true).contains(where: { (30..<126).contains($0) })
            else { return nil }
        }
        let watchesLow = reading.eventBits & 0b111 != 0 || reading.limits(upper: false).contains { $0 > 0 }
        // A negative value that the BMC accepts is on the cool side.
        let isInRange = value >= 0 || value > -Self.overshoot && reading.isAlarming
        self = watchesLow && isInRange && !reading.hasPlaceholderThresholds ? .falling : .rising
    }

    /// The threshold that triggers the temperature rule of `level`; nil for the rules about cold.
    func threshold(for level: ThresholdLevel) -> ThresholdLevel? {
        guard level.isUpper else { return nil }
        return self == .rising ? level : ThresholdLevel(rawValue: level.rank - 1)
    }
}

extension SensorReading {
    var isMargin: Bool { ThermalMargin(self) != nil }

    fileprivate var isAlarming: Bool { eventBits & 0b111_111 != 0 || state == .warning || state == .critical }

    /// No absolute temperature is too hot near 0. But 0 and -1 also mean "unset", so they need a value far below them.
    fileprivate var hasUpperLimitsNearZero: Bool {
        let upper: [Double] = limits(upper: true)
        guard !upper.isEmpty, upper.allSatisfy({ abs($0) <= ThermalMargin.overshoot }), !hasPlaceholderThresholds,
            !limits(upper: false).contains(where: { $0 > 0 })
        else { return false }
        return upper.contains { ![0, -1].contains($0) } || value ?? 0 < -ThermalMargin.overshoot
    }

    /// For a margin, 0 and -1 can be real thresholds. They are unset if the value has reached them and the BMC is content.
    var hasMarginThresholds: Bool {
        guard isMargin, !hasPlaceholderThresholds, let value else { return false }
        return isAlarming || !limits(upper: true).contains { [0, -1].contains($0) && value >= $0 }
    }

    /// A margin far below a lower threshold that was set: either used up, or cool with the wrong thresholds.
    var isAmbiguousMargin: Bool { hasMarginThresholds && limits(upper: false).contains { $0 > 0 } }

    /// The BMC filled both sides with one number.
    var hasPlaceholderThresholds: Bool {
        let (lower, upper) = (limits(upper: false), limits(upper: true))
        return !lower.isEmpty && !upper.isEmpty && Set(lower + upper).count == 1
    }

    fileprivate func limits(upper: Bool) -> [Double] {
        guard let thresholds else { return [] }
        return ThresholdLevel.allCases.filter { $0.isUpper == upper }.compactMap { $0.limit(in: thresholds) }
    }
}
