package import AgentAPI
package import HealthModel
package import HealthPolicy

extension SensorsDocument {
    package init(node: String, readings: [ComponentReading], at now: MonotonicInstant) {
        let components: [Entry] = readings.map { reading in
            var entry: Entry = Entry(
                id: reading.component.id, name: reading.component.name, kind: reading.component.kind,
                probe: reading.probe, verdict: reading.isIgnored ? "ignored" : reading.verdict.rawValue,
                fresh: reading.isFresh, ageMilliseconds: reading.readAt?.age(at: now).wholeMilliseconds,
                values: reading.values.map {
                    Value(
                        name: $0.name.rawValue, value: $0.value, unit: $0.unit, kind: $0.kind, thresholds: $0.thresholds
                    )
                }, states: reading.states, findings: reading.findings.map(\.id))
            (entry.title, entry.sizeBytes) = (reading.title, reading.identity["size"].flatMap { Int64($0) })
            let uses: [Carried] = reading.carries.filter { [.array, .drbd, .mount, .swap].contains($0.kind) }
            if !uses.isEmpty { entry.uses = uses.map { $0.kind == .swap ? "swap" : $0.name }.removingDuplicates }
            return entry
        }
        self.init(node: node, components: components)
    }
}
