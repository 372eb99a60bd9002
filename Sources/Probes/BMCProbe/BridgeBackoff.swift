internal import HealthModel

/// Which bridged sensors to leave out for now. Each failure costs a session, and a silent controller costs seconds. Pure.
struct BridgeBackoff {
    /// Consecutive failures. From the second on there is a pause: one minute, doubling up to ten.
    private struct Failures {
        var count: Int = 0
        var last: MonotonicInstant

        var isRepeated: Bool { count >= 2 }

        func isPaused(at now: MonotonicInstant) -> Bool {
            isRepeated && last.age(at: now) < .seconds(min(600, 60 << min(count - 2, 4)))
        }
    }

    private var owners: [SensorOwner: Failures] = [:]
    private var records: [UInt16: Failures] = [:]

    func isPaused(_ sensor: SDRSensor, at now: MonotonicInstant) -> Bool {
        owners[sensor.owner]?.isPaused(at: now) == true || records[sensor.recordID]?.isPaused(at: now) == true
    }

    /// Fewest failures first, so that broken sensors cannot hide the working ones of their controller.
    func ordered(_ sensors: [SDRSensor]) -> [SDRSensor] {
        sensors.sorted { (records[$0.recordID]?.count ?? 0) < (records[$1.recordID]?.count ?? 0) }
    }

    mutating func answered(_ sensor: SDRSensor) {
        owners[sensor.owner] = nil
        records[sensor.recordID] = nil
    }

    mutating func failed(_ sensor: SDRSensor, at now: MonotonicInstant) {
        // A sensor that is known to be broken is no evidence against a working controller.
        if records[sensor.recordID] == nil || owners[sensor.owner]?.isRepeated == true {
            owners[sensor.owner] = Failures(count: (owners[sensor.owner]?.count ?? 0) + 1, last: now)
        }
        records[sensor.recordID] = Failures(count: (records[sensor.recordID]?.count ?? 0) + 1, last: now)
    }
}
