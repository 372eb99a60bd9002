/// A BMC's malfunction as it is stored in `decision.state`. It holds what the sensors read before they jumped, because
/// the same readings are plausible to a daemon that has nothing to compare them with.
struct RejectedPass: Codable, Equatable, Sendable {
    struct Sensor: Codable, Equatable, Sendable {
        /// nil for a discrete one.
        let value: Double?
        let wasPresent: Bool
    }

    /// Bounds its share of the decision state.
    private static let limit: (count: Int, idBytes: Int) = (192, 48)

    let evidence: String
    private let analogCount: Int
    private let discreteCount: Int
    /// By component ID.
    private var jumped: [String: Sensor] = [:]

    init(evidence: String, analogCount: Int, discreteCount: Int) {
        (self.evidence, self.analogCount, self.discreteCount) = (evidence, analogCount, discreteCount)
    }

    subscript(_ key: SensorKey) -> Sensor? { jumped[key.id] }

    /// How many such sensors had been read.
    func count(isAnalog: Bool) -> Int { isAnalog ? analogCount : discreteCount }

    mutating func add(_ sensors: [EvaluatedSensor]) {
        for sensor in sensors
        where sensor.hasJumped && jumped[sensor.key.id] == nil && jumped.count < Self.limit.count
            && sensor.key.id.utf8.count <= Self.limit.idBytes
        {
            let before: Double? = sensor.record.jump?.from ?? sensor.record.value
            jumped[sensor.key.id] = Sensor(
                value: before?.isFinite == true ? before : nil, wasPresent: sensor.record.wasPresent)
        }
    }
}
