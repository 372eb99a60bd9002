internal import HealthModel

/// Decides how much of a BMC's pass counts. Nothing else discards more than a single reading.
///
/// Only a sweep shows that a BMC malfunctions, because a short pass holds just the sensors that already look bad. Zeros
/// that one fault explains, those of stopped fans and of a dead supply, never outvote the other sensors.
struct PassPlausibility {
    enum Verdict {
        /// These count. A short pass leaves its doubtful readings to the next sweep.
        case believed([EvaluatedSensor])
        case malfunction(evidence: String)
    }

    /// One real fault reaches two kinds within a pass: fans and temperatures, or supplies and rails.
    private static let smallestJump: (sensors: Int, kinds: Int) = (5, 3)
    private static let fewestExtremes: Int = 3

    private let all: [EvaluatedSensor]
    /// Without those that an override ignores.
    private let sensors: [EvaluatedSensor]
    /// Analog readings, without explained zeros and sensors that were already implausible.
    private var witnesses: [SensorReading] = []
    /// Without empty fan headers.
    private var explainedZeros: Int = 0

    init(_ all: [EvaluatedSensor], _ configuration: AssessorConfiguration) {
        let overrides: OverrideSet = configuration.overrideSet
        self.all = all
        sensors = overrides.all.isEmpty ? all : all.filter { !overrides.ignoresEntirely($0.record.component) }
        let hasAirflow: Bool = all.contains { $0.record.subject == .fan && $0.reading.value ?? 0 > 0 }
        witnesses.reserveCapacity(sensors.count)
        for sensor in sensors where sensor.record.suspects < configuration.confirmReadings {
            let isHeader: Bool = sensor.record.subject == .fan && !sensor.record.wasPresent
            if sensor.reading.isStoppedFan, isHeader, hasAirflow || sensor.record.readAt != nil { continue }
            if sensor.raw.count == 1 {
                add(sensor.reading, of: sensor.record)
            } else {
                for reading in sensor.raw { add(reading, of: sensor.record) }
            }
        }
        // An idle load reads 0 as well, so it is no proof that the other zeros are real.
        if explainedZeros > 0 { witnesses.removeAll { $0.value == 0 && !$0.isExtreme } }
    }

    private mutating func add(_ reading: SensorReading, of record: SensorRecord) {
        guard reading.value != nil, !reading.isUnjudgedZero else { return }
        if reading.isStoppedFan || Self.isOfDeadSupply(reading, record) {
            explainedZeros += 1
        } else {
            witnesses.append(reading)
        }
    }

    /// - Parameters:
    ///   - mayJump: false after a gap, when many changes at once are no jump.
    ///   - known: how many analog, or else discrete, sensors were read before this pass.
    func verdict(on pass: ProbePass, mayJump: Bool, known: (_ isAnalog: Bool) -> Int) -> Verdict {
        let extremes: Int = witnesses.count(where: \.isExtreme)
        let nonsense: String? = widespread(extremes) ?? equalTemperatures
        if pass.isSweep, let nonsense { return .malfunction(evidence: nonsense) }
        if mayJump, let jump: String = jump(among: known) {
            return .malfunction(evidence: jump)
        }
        if nonsense != nil { return .believed([]) }
        // Without one ordinary value, a short pass cannot distinguish stopped fans from a BMC that reads zeros.
        guard !pass.isSweep, extremes == witnesses.count, extremes + explainedZeros > 0 else { return .believed(all) }
        return .believed(all.filter { $0.reading.value == nil })
    }

    /// Half of the witnesses are extreme. Explained zeros make up the number only if most witnesses are extreme too.
    private func widespread(_ extremes: Int) -> String? {
        let enough: Bool =
            extremes >= Self.fewestExtremes
            ? extremes * 2 >= witnesses.count
            : extremes * 2 > witnesses.count && extremes + explainedZeros >= Self.fewestExtremes
        guard enough else { return nil }
        return "\(extremes + explainedZeros) of \(witnesses.count + explainedZeros) analog sensors read 0, all ones or "
            + "impossible values in one pass"
    }

    /// All temperatures have the same value, of at most 0 or at least 100 °C.
    private var equalTemperatures: String? {
        func isOdd(_ reading: SensorReading) -> Bool {
            reading.component.kind == .temperature && reading.value.map { !($0 > 0 && $0 < 100) } == true
        }
        guard witnesses.contains(where: isOdd) else { return nil }
        let temperatures: [SensorReading] = witnesses.filter { $0.component.kind == .temperature && !$0.isMargin }
        guard temperatures.count >= Self.fewestExtremes, let first: Double = temperatures[0].value,
            temperatures.allSatisfy({ isOdd($0) && $0.value == first }),
            // Processors of one model throttle at the same temperature, and stay there.
            !temperatures.allSatisfy({ first > 0 && $0.quality == .plausible && $0.isOfProcessor })
        else { return nil }
        return "all \(temperatures.count) temperatures read exactly \(Evidence.value(first, .celsius))"
    }

    /// Half of the analog or half of the discrete sensors went bad since the last accepted pass
    /// (https://github.com/gebn/bmc_exporter/issues/29).
    private func jump(among count: (Bool) -> Int) -> String? {
        let all: [EvaluatedSensor] = sensors.filter { $0.hasJumped && !Self.isOfDeadSupply($0.reading, $0.record) }
        guard all.count >= Self.smallestJump.sensors else { return nil }
        for isAnalog in [true, false] {
            let jumped: [EvaluatedSensor] = all.filter { $0.record.isAnalog == isAnalog }
            let known: Int = count(isAnalog)
            // Stopped fans explain high temperatures, but not impossible ones.
            let impossible: Int = jumped.count {
                $0.key.kind == ComponentKind.temperature.rawValue && $0.reading.isExtreme
            }
            guard jumped.count >= Self.smallestJump.sensors, jumped.count * 2 >= known,
                Set(jumped.map(\.key.kind)).count >= Self.smallestJump.kinds || impossible >= 2
            else { continue }
            return "\(jumped.count) of \(known) \(isAnalog ? "analog" : "discrete") sensors went bad at once"
        }
        return nil
    }

    private static func isOfDeadSupply(_ reading: SensorReading, _ record: SensorRecord) -> Bool {
        record.subject == .insideSupply && reading.value == 0
    }
}

extension SensorReading {
    /// What a malfunctioning BMC gives for every sensor. A rail far beyond its last threshold is possible alone.
    fileprivate var isExtreme: Bool {
        if case .suspect = quality { return true }
        guard component.kind == .voltage, let value,
            let last: Double = thresholds?.upperNonRecoverable ?? thresholds?.upperCritical, last > 0
        else { return false }
        return value > last * 1.05
    }

    fileprivate var isOfProcessor: Bool {
        entity?.lowercased().hasPrefix("processor") == true || SecondSource.isDie(component)
    }
}
