internal import HealthModel

/// Whether a pass shows a fault of the BMC itself instead of the hardware that it watches.
struct MalfunctionCheck {
    /// One real fault reaches two kinds within a pass: fans and temperatures, or supplies and rails.
    private static let smallestJump: (sensors: Int, kinds: Int) = (5, 3)

    private let sensors: [EvaluatedSensor]
    /// Without empty fan headers and sensors that were already implausible.
    private var readings: [SensorReading] = []

    init(_ all: [EvaluatedSensor], _ configuration: AssessorConfiguration) {
        let overrides = configuration.overrideSet
        sensors = overrides.all.isEmpty ? all : all.filter { !overrides.ignoresEntirely($0.record.component) }
        let hasAirflow = all.contains { $0.record.subject == .fan && $0.reading.value ?? 0 > 0 }
        readings.reserveCapacity(sensors.count)
        for sensor in sensors where sensor.record.suspects < configuration.confirmReadings {
            let neverTurned = sensor.reading.isStoppedFan && sensor.record.subject == .fan && !sensor.record.wasPresent
            if neverTurned, hasAirflow || sensor.record.readAt != nil { continue }
            if sensor.raw.count == 1 { readings.append(sensor.reading) } else { readings += sensor.raw }
        }
    }

    var extremes: String? { ReportPlausibility.sickness(in: readings) }
    var isAllExtreme: Bool { ReportPlausibility.isAllExtreme(readings) }

    /// Evidence if half of the analog or half of the discrete sensors went bad since the last accepted pass
    /// (https://github.com/gebn/bmc_exporter/issues/29).
    func jump(from records: [SensorKey: SensorRecord], of probe: String) -> String? {
        let all = sensors.filter(\.hasJumped)
        guard all.count >= Self.smallestJump.sensors else { return nil }
        for isAnalog in [true, false] {
            let jumped = all.filter { $0.record.isAnalog == isAnalog }
            let known = records.count { $0.probe == probe && $1.isAnalog == isAnalog && $1.readAt != nil }
            guard jumped.count >= Self.smallestJump.sensors, jumped.count * 2 >= known,
                Set(jumped.map(\.key.kind)).count >= Self.smallestJump.kinds
            else { continue }
            return "\(jumped.count) of \(known) \(isAnalog ? "analog" : "discrete") sensors went bad at once"
        }
        return nil
    }
}
