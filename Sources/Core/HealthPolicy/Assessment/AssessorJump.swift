internal import HealthModel

/// One sensor of a report, judged, and not yet believed.
struct JudgedSensor {
    let key: SensorKey
    /// With its history up to this report.
    let record: SensorRecord
    /// The first, where the report has several under its name.
    let reading: SensorReading
    /// The same before overrides.
    let raw: SensorReading
    let isAlone: Bool
    let verdict: SensorVerdict

    /// Celsius that a temperature does not go up or down by between two passes while rails and fans go bad as well.
    private static let leap = 15.0

    /// From a reading with nothing wrong to one that is more than a warning, implausible, or far away.
    var jumpsNow: Bool {
        record.readAt != nil && record.suspects == 0 && record.tracks.tracks.isEmpty && isBad(orFarFrom: record.value)
    }

    /// Or did so at its last reading, and stays there: sensors are read one after another, so a glitch may begin in mid-pass.
    fileprivate var hasJumped: Bool { jumpsNow || record.jump.map { isBad(orFarFrom: $0.from) } == true }

    private func isBad(orFarFrom before: Double?) -> Bool {
        if case .suspect = verdict.quality { return true }
        if reading.unit == .celsius, let value = reading.value, let before, abs(value - before) >= Self.leap {
            return true
        }
        return verdict.bad.keys.contains { RuleBook.rule($0).map { $0.severity > .advisory } ?? false }
    }
}

extension Assessor {
    /// So many sensors at least, of so many kinds. One real fault reaches two kinds within a pass: fans and temperatures, or
    /// supplies and rails.
    private static let jump = (sensors: 5, kinds: 3)

    /// A sentence if half of a BMC's analog sensors, or half of its discrete ones, went bad at once, whatever their values: it
    /// is the BMC and not the hardware (https://github.com/gebn/bmc_exporter/issues/29). Nothing of such a pass is remembered, so the
    /// next is compared with the last one that was believed.
    func jump(in judged: [JudgedSensor], of probe: String, at instant: MonotonicInstant) -> String? {
        guard judged.count(where: \.hasJumped) >= Self.jump.sensors else { return nil }
        // What went bad while nothing was read has had its time to.
        let limit = readingLimit(of: probe, at: instant)
        guard sicknesses[probe] != nil || senses[probe]?.lastSweep.map({ $0.age(at: instant) <= limit }) == true else {
            return nil
        }
        for isAnalog in [true, false] {
            let jumped = judged.filter { $0.hasJumped && $0.record.isAnalog == isAnalog }
            let known = sensors.count {
                $0.key.probe == probe && $0.value.isAnalog == isAnalog && $0.value.readAt != nil
            }
            guard jumped.count >= Self.jump.sensors, jumped.count * 2 >= known,
                Set(jumped.map(\.key.kind)).count >= Self.jump.kinds
            else { continue }
            return "\(jumped.count) of \(known) \(isAnalog ? "analog" : "discrete") sensors went bad at once"
        }
        return nil
    }
}
