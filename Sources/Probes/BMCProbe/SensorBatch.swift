/// The sensors to read, and the samples collected so far. A sweep's batch can last for several passes. Pure.
struct SensorBatch {
    /// Whether every sensor is wanted, or only `priority`.
    let isSweep: Bool
    /// Records that are read first, and in this pass.
    private(set) var priority: [Int]
    private(set) var table: SDRTable = SDRTable([])
    private var collected: [Int: [SensorSample]] = [:]

    init(priority: [Int], isSweep: Bool) {
        self.priority = priority
        self.isSweep = isSweep
    }

    /// What is left, in reading order.
    var pending: [SDRSensor] {
        (priority + (isSweep ? table.readable.filter { !priority.contains($0) } : []))
            .filter { collected[$0] == nil }
            .compactMap { table.sensor(record: UInt16(truncatingIfNeeded: $0)) }
    }

    /// In the order of the SDR.
    var samples: [SensorSample] { table.readable.flatMap { collected[$0] ?? [] } }
    var prioritySamples: [SensorSample] { priority.flatMap { collected[$0] ?? [] } }

    /// Starts the next pass. The last pass reported its priority samples, and no sample may count twice.
    mutating func resume(priority: [Int]) {
        for record in self.priority + priority { collected[record] = nil }
        self.priority = priority
    }

    /// Takes newer samples of some records, which are then reported in this pass.
    mutating func add(newer other: SensorBatch, of records: [Int]) {
        use(other.table)
        for record in records where other.collected[record] != nil {
            collected[record] = other.collected[record]
            if !priority.contains(record) { priority.append(record) }
        }
    }

    mutating func add(_ sample: SensorSample) { collected[sample.recordID] = [sample] }

    func sample(of sensor: SDRSensor) -> SensorSample? { collected[Int(sensor.recordID)]?.first }

    /// A changed SDR gives record ids a new meaning, so the batch starts again.
    mutating func use(_ current: SDRTable) {
        if current != table { (table, collected) = (current, [:]) }
    }

    /// A record that several sensors share stays pending until all of them were read in one call.
    mutating func add(_ samples: [SensorSample], of sensors: [SDRSensor]) {
        let byRecord: [Int: [SensorSample]] = Dictionary(grouping: samples, by: \.recordID)
        for sensor in sensors {
            if let found: [SensorSample] = byRecord[Int(sensor.recordID)], found.count >= sensor.shareCount {
                collected[Int(sensor.recordID)] = found
            }
        }
    }

    /// Gives up on a record, keeping those of its sensors that are among `samples`.
    mutating func skip(_ sensor: SDRSensor, keeping samples: [SensorSample] = []) {
        let found: [SensorSample] = samples.filter { $0.recordID == sensor.recordID }
        collected[Int(sensor.recordID)] = found.isEmpty ? [SensorSample(unreadable: sensor)] : found
    }
}
