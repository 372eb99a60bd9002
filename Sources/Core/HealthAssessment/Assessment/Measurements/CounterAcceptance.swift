internal import HealthModel

/// Finds what `forewarn ack NAME` would accept.
enum CounterAcceptance {
    case possible(Component, AcceptedCounters)
    case refused(String)

    init(of name: String, _ measurements: MeasurementTracker, findings: [Finding]) {
        let records: [MeasurementRecord] = measurements.deviceRecords.filter { record in
            let kernel: [String] = record.component.kernelNames
            return record.missed == 0
                && ([record.component.id, record.component.name, record.identity["serial"]].contains(name)
                    || (kernel + kernel.map { "/dev/" + $0 }).contains(name))
        }
        let ids: [String] = Set(records.map(\.component.id)).sorted()
        guard let record: MeasurementRecord = records.first, ids.count == 1 else {
            self = .refused(
                ids.isEmpty
                    ? "No component with error counters is named \(name). forewarn sensors lists names and IDs."
                    : "Several components are named \(name). Use one ID: \(ids.joined(separator: ", ")).")
            return
        }
        let component: Component = record.component
        let own: [Finding] = findings.filter { ComponentKey($0.component) == ComponentKey(component) }
        let rules: [Rule] = record.tracks.tracks.map(\.rule)
        if let grave: String = rules.first(where: { $0.severity >= .failing })?.id
            ?? own.first(where: { $0.latched || $0.partSeverity ?? $0.severity >= .failing })?.rule
        {
            self = .refused(
                "\(component.name) is failing (\(grave)), which cannot be acknowledged. Replace it, or add an [[override]]."
            )
        } else if let counts: AcceptedCounters = AcceptedCounters(
            record, rules: Set(rules.map(\.id) + own.map(\.rule)),
            earlier: measurements.accepted.first { $0.covers(component) })
        {
            self = .possible(component, counts)
        } else {
            self = .refused(
                "No finding on \(component.name) comes from an error counter. After a repair, run forewarn clear.")
        }
    }
}
