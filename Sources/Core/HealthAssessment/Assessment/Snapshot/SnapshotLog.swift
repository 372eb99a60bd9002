internal import HealthModel

/// A whole event log at once: assertions that no later deassertion took back.
struct SnapshotLog {
    struct Assertion {
        let rule: Rule
        let component: Component
        let evidence: String
        let recordID: Int
        fileprivate let sensor: ComponentKey
    }

    private(set) var assertions: [Assertion] = []

    init(_ readings: [Reading]) {
        let entries = readings.logEntries
        guard !entries.isEmpty else { return }
        let sensors = readings.sensorReadings
        var open: [Place: (order: Int, assertion: Assertion)] = [:]
        var modules: AssertedModules = AssertedModules()
        for (order, entry) in entries.sorted(by: { $0.recordID < $1.recordID }).enumerated() {
            let key = ComponentKey(entry.component)
            let sensor =
                sensors.first { ComponentKey($0.component) == key }
                ?? sensors.first { SnapshotLog.is($0, of: entry) }
            let component = entry.namedModule ?? sensor?.component ?? entry.component
            let subject = sensor?.subject ?? SensorSubject(component: entry.component, entity: nil)
            for ended in RuleBook.rules(endedBy: entry) {
                open[Place(component: ComponentKey(component), rule: ended.id)] = nil
            }
            guard let rule = RuleBook.rule(for: entry, subject: subject) else { continue }
            let place = Place(component: ComponentKey(component), rule: rule.id)
            let stands: Bool = modules.stands(FindingTrack.id(rule: rule, component: component), after: entry)
            // What latches is not undone by its own deassertion: a module that lost bits has lost them.
            if entry.direction == .deassertion {
                guard !rule.latches, !stands else { continue }
                open[place] = nil
                // Without the name of a module, it is about the whole sensor.
                if entry.module == nil { open = open.filter { $0.rule != rule.id || $1.assertion.sensor != key } }
            } else {
                open[place] = (
                    order,
                    Assertion(
                        rule: rule, component: component, evidence: Evidence.log(entry), recordID: entry.recordID,
                        sensor: key)
                )
            }
        }
        assertions = open.values.sorted { $0.order < $1.order }.map(\.assertion)
    }

    private struct Place: Hashable {
        let component: ComponentKey
        let rule: String
    }

    private static func `is`(_ sensor: SensorReading, of entry: SELEntry) -> Bool {
        entry.sensorNumber == sensor.sensorNumber && entry.component.kind == sensor.component.kind
    }
}
