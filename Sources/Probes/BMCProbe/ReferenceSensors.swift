internal import HealthModel

/// A few nominal sensors of different types, with their readings from the last sweep. Pure.
///
/// A malfunctioning BMC reports nonsense on most sensors and logs it too. These show that in a fraction of a sweep.
struct ReferenceSensors {
    private static let count: Int = 8
    /// A real fault may change two of them.
    private static let needed: Int = 6
    private static let tolerance: Double = 0.25

    private var samples: [SensorSample] = []

    init() {}

    /// Takes the sensor types in turn, temperature first. Bridged sensors would cost another session.
    init(_ sweep: [SensorSample], table: SDRTable) {
        var taken: [UInt8: Int] = [:]
        var ranked: [(round: Int, type: UInt8, sample: SensorSample)] = []
        for sample in sweep where SensorState(monitoring: sample.state) == .nominal && sample.value != 0 {
            guard let sensor: SDRSensor = table.sensor(record: UInt16(truncatingIfNeeded: sample.recordID)),
                sensor.owner == .bmc, sensor.shareCount == 1,
                SensorVocabulary.componentKind(sensor.sensorType) != .other
            else { continue }
            ranked.append((taken[sensor.sensorType, default: 0], sensor.sensorType, sample))
            taken[sensor.sensorType, default: 0] += 1
        }
        samples = ranked.sorted { ($0.round, $0.type) < ($1.round, $1.type) }.prefix(Self.count).map(\.sample)
    }

    var records: [Int] { samples.map(\.recordID) }

    /// Adds one ordinary sensor: the daemon distrusts a report that has only extreme values.
    func accompanying(_ wanted: [Int]) -> [Int] {
        wanted.isEmpty ? [] : wanted + records.filter { !wanted.contains($0) }.prefix(1)
    }

    func areSteady(in current: [SensorSample]) -> Bool {
        samples.count { old in current.contains { Self.isUnchanged(old, $0) } } >= Self.needed
    }

    private static func isUnchanged(_ old: SensorSample, _ new: SensorSample) -> Bool {
        let before: Double = old.value ?? 0
        let change: Double = (new.value ?? 0) - before
        return new.recordID == old.recordID && new.state == old.state && new.bitmask == old.bitmask
            && abs(change) <= abs(before) * tolerance
    }
}
