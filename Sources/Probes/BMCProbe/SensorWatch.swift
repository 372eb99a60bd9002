internal import HealthModel

/// Which sensors are worth a look between two sweeps. Pure.
struct SensorWatch: Equatable, Sendable {
    /// So many quiet looks end the watch.
    static let calmLooks = 3
    private static let stillLooks: Int = 5
    /// So many at most: a BMC that is all excitement is looked at as a whole.
    static let limit = 16
    /// A part of a threshold's size, or of the room between the thresholds if that is less: nearer than that a value is near it.
    private static let nearness = 0.1
    /// A part of the last value: more than that it is on the move.
    private static let movement = 0.05

    private struct Seen: Equatable {
        var value: Double?
        var bits: Int
        var state: SensorState
        /// Looks since it was last of interest; nil: it is not watched.
        var calm: Int?
        /// Looks since it last moved.
        var still: Int
        /// When this very reading came with a change of state.
        var changedAt: MonotonicInstant?

        var rank: Int { state == .critical ? 0 : state == .warning ? 1 : 2 }
        /// What a malfunctioning BMC gives.
        var isZero: Bool { value == 0 && state != .unknown }

        func isSame(as sensor: SensorReading) -> Bool {
            (value, bits, state) == (sensor.value, sensor.eventBits, sensor.state)
        }
    }

    private var seen: [Int: Seen] = [:]

    /// SDR record ids. At the limit, those that are not nominal come first.
    var records: [Int] {
        let all: [(key: Int, value: Seen)] = seen.filter { $1.calm != nil }.sorted {
            ($0.value.rank, $0.key) < ($1.value.rank, $1.key)
        }
        return all.prefix(Self.limit).map(\.key).sorted()
    }

    /// One of them has moved lately. Otherwise they are only near a limit or bad, as they may be for months.
    var isRestless: Bool { seen.values.contains { $0.calm != nil && $0.still < Self.stillLooks } }

    /// Processor and inlet temperatures, which some BMCs do not log.
    private(set) var heatRecords: [Int] = []

    /// When the sensor changed its state, if it has read exactly the same since.
    func unchanged(_ sensor: SensorReading) -> MonotonicInstant? {
        seen[sensor.recordID].flatMap { $0.isSame(as: sensor) ? $0.changedAt : nil }
    }

    /// - Returns: whether the state of one of them has changed.
    @discardableResult
    mutating func saw(_ sensors: [SensorReading], at instant: MonotonicInstant) -> Bool {
        var hasChanged: Bool = false
        for sensor in sensors {
            let before = seen[sensor.recordID]
            let hasMoved: Bool = before.map { Self.moved($0, sensor) } ?? false
            let isInteresting = Self.isNear(sensor) || hasMoved
            var calm = isInteresting ? 0 : before?.calm.map { $0 + 1 }
            if let count = calm, count >= Self.calmLooks { calm = nil }
            var now: Seen = Seen(
                value: sensor.value, bits: sensor.eventBits, state: sensor.state, calm: calm,
                still: hasMoved || before?.calm == nil ? 0 : (before?.still ?? 0) + 1, changedAt: unchanged(sensor))
            if before == nil, sensor.isProcessorOrInletTemperature { heatRecords.append(sensor.recordID) }
            if let before, before.bits != now.bits || before.state != now.state || before.isZero != now.isZero {
                (hasChanged, now.changedAt) = (true, instant)
            }
            seen[sensor.recordID] = now
        }
        return hasChanged
    }

    private static func moved(_ before: Seen, _ sensor: SensorReading) -> Bool {
        // One that answers with an error has nothing to look at.
        if sensor.state == .unknown, sensor.value == nil { return false }
        if before.bits != sensor.eventBits || before.state != sensor.state { return true }
        guard let last = before.value, let value = sensor.value else { return false }
        return (value - last).magnitude > max(last.magnitude, 1) * movement
    }

    /// Not nominal, or near one of its thresholds.
    private static func isNear(_ sensor: SensorReading) -> Bool {
        if sensor.state == .warning || sensor.state == .critical { return true }
        guard let value = sensor.value, let thresholds = sensor.thresholds else { return false }
        let upper = thresholds.upperNonCritical ?? thresholds.upperCritical ?? thresholds.upperNonRecoverable
        let lower = thresholds.lowerNonCritical ?? thresholds.lowerCritical ?? thresholds.lowerNonRecoverable
        // All the room of a rail is a tenth of its size to either side: by its size alone each would be near for ever.
        let room = max(0, (upper ?? .infinity) - (lower ?? -.infinity))
        return upper.map { value >= $0 - min($0.magnitude, room) * nearness } ?? false
            || lower.map { value <= $0 + min($0.magnitude, room) * nearness } ?? false
    }
}
