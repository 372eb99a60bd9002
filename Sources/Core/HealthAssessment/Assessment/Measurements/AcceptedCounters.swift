package import HealthModel

/// The error counts of one component that an operator has acknowledged. Rules apply again once a count is higher.
/// Stored in `decision.state`.
package struct AcceptedCounters: Codable, Equatable, Sendable {
    /// Components; the state file has a fixed size.
    static let limit: Int = 48

    package let kind: ComponentKind
    package let id: String
    /// Another drive in the same slot starts from zero.
    package let serial: String?
    /// By quantity name.
    package private(set) var values: [String: Double]

    /// nil if none of the rules reads a counter that is above zero.
    init?(_ record: MeasurementRecord, rules: Set<String>, earlier: AcceptedCounters?) {
        let names: [String] =
            record.rows.filter { rules.contains($0.rule.id) }.flatMap(\.condition.counted).map(\.rawValue)
            + (earlier?.values ?? [:]).keys
        let counts: [Quantity] = record.quantities.filter {
            names.contains($0.name.rawValue) && $0.name != .errorsSinceAck
                && ($0.unit == .count || $0.name == .corruptedMemory) && $0.value > 0
                && $0.value.isFinite
        }
        guard !counts.isEmpty else { return nil }
        (kind, id, serial) = (record.component.kind, record.component.id, record.identity["serial"])
        values = Dictionary(counts.map { ($0.name.rawValue, $0.value) }, uniquingKeysWith: max)
    }

    package func covers(_ component: Component) -> Bool { kind == component.kind && id == component.id }

    /// Follows a count that falls, so that the next error is growth again, and adds a drive's growth to its measurement.
    mutating func read(_ measurement: inout Measurement) {
        guard measurement.condition == .answered else { return }
        if measurement.identity["serial"] ?? serial != serial { values = [:] }
        var growth: Double = 0
        for (name, accepted) in values {
            guard let value: Double = measurement[QuantityName(name)], value.isFinite else { continue }
            growth += max(0, value - accepted)
            values[name] = min(value, accepted)
        }
        if kind == .drive { measurement.quantities.append(Quantity(.errorsSinceAck, growth, .count)) }
    }
}

/// The result of `forewarn ack`.
package enum AcceptResult: Equatable, Sendable {
    case accepted(Component, values: [String: Double])
    /// Nothing changed, for this reason.
    case refused(String)
}

extension QuantityName {
    static let errorsSinceAck: QuantityName = QuantityName("errors-since-ack")
}
