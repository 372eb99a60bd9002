internal import HealthModel

/// A log entry with its rule and its sensor, matched by name or number so that log and sensor raise the same finding.
struct LogEvent {
    let entry: SELEntry
    let rule: Rule?
    let component: Component
    let sensor: SensorKey?

    enum Age {
        case new
        /// Written before the last look at the log.
        case history
        /// Without a date, in a log without a known record. It may be either, so it moves the workload and powers nothing off.
        case undated
        /// Possibly written while the BMC malfunctioned.
        case unverified

        /// Why the entry does not count in full; nil if it does.
        var caveat: String? {
            switch self {
            case .new: nil
            case .history: "logged before monitoring began"
            case .undated: "which has no date and may be an old entry"
            case .unverified: "possibly logged while the BMC malfunctioned"
            }
        }
    }

    init(_ entry: SELEntry, of probe: String, _ sensors: SensorTracker) {
        let named = SensorKey(probe: probe, component: entry.component)
        let numbered = sensors.records.lazy.filter { key, record in
            key.probe == probe && key.kind == named.kind && record.sensorNumber == entry.sensorNumber
                && record.component.sensorOwner == entry.component.sensorOwner
        }
        self.entry = entry
        sensor = sensors.records[named] != nil ? named : numbered.map(\.key).min()
        let record = sensor.flatMap { sensors.records[$0] }
        component = entry.namedModule ?? record?.component ?? entry.component
        rule = RuleBook.rule(
            for: entry, subject: record?.subject ?? SensorSubject(component: entry.component, entity: nil))
    }

    /// The entry latches without confirmation by a sensor.
    var isFatal: Bool { rule?.logSuffices == true }
    var isAssertion: Bool { entry.direction != .deassertion }
}
