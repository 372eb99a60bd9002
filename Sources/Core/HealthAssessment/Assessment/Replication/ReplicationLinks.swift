internal import HealthModel

/// The state of the network links that carry replication.
enum ReplicationLinks {
    private struct Carrier {
        var record: MeasurementRecord
        var isFresh: Bool
        /// One of several below a bond.
        var isLeg: Bool
        var trouble: String?
    }

    /// The links that carry replication by the configuration, in order of name. A name fails if one of its links does that
    /// has no bond above it, or if all legs of its bond do.
    static func states(
        _ measurements: MeasurementTracker, _ findings: [Finding], _ freshness: ProbeFreshness,
        _ configuration: AssessorConfiguration
    ) -> [ReplicationLink] {
        let isNamed = !configuration.replicationLinks.isEmpty
        guard isNamed || measurements.byProbe.values.contains(where: \.carriesReplication) else { return [] }
        var failing: [ComponentKey: String] = [:]
        for finding in findings where finding.confidence == .confirmed && finding.severity >= .failing {
            failing[ComponentKey(finding.component)] = finding.id
        }
        var carriers: [String: [Carrier]] = Dictionary(
            configuration.replicationLinks.map { ($0, []) }, uniquingKeysWith: { first, _ in first })
        for (probe, sense) in measurements.byProbe where !ExtensionLimit.isExtension(probe) {
            for (key, known) in sense.uses {
                guard let record = sense.record(of: key) else { continue }
                let isLeg = known.use.carries.contains { $0.kind == .bond && $0.redundancy != nil }
                let trouble = failing[key] ?? (record.isWorking ? nil : "it is down")
                let isFresh = freshness.isFresh(probe) && record.condition != .garbled && record.condition != .refused
                for carried in known.use.carries where carried.kind == .replication {
                    carriers[carried.name, default: []].append(
                        Carrier(record: record, isFresh: isFresh, isLeg: isLeg, trouble: trouble))
                }
            }
        }
        return carriers.sorted { $0.key < $1.key }
            .map { name, carriers in
                let carriers = carriers.sorted { $0.record.component.id < $1.record.component.id }
                guard let observedAt = carriers.map(\.record.seenAt).min() else {
                    return ReplicationLink(
                        name: name, condition: .unknown, evidence: "no probe has identified this link",
                        observedAt: nil)
                }
                let (condition, evidence) = state(of: carriers)
                return ReplicationLink(name: name, condition: condition, evidence: evidence, observedAt: observedAt)
            }
    }

    private static func state(of carriers: [Carrier]) -> (ReplicationLink.Condition, String) {
        func words(_ carriers: [Carrier]) -> String {
            carriers.map { "\($0.record.component.name)\($0.trouble.map { ": \($0)" } ?? "")" }.joined(separator: ", ")
        }
        let legs = carriers.filter(\.isLeg)
        let broken = carriers.filter { !$0.isLeg && $0.trouble != nil }
        if !broken.isEmpty { return (.fails, words(broken)) }
        if !legs.isEmpty, legs.allSatisfy({ $0.trouble != nil }) { return (.fails, words(legs)) }
        let silent = carriers.filter { !$0.isFresh }
        guard silent.isEmpty else { return (.unknown, "there is no current reading of \(words(silent))") }
        return (.works, "\(words(carriers)) works")
    }
}
