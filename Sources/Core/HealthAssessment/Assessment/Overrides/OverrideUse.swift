package import HealthModel

/// What one override applies to on this node now.
package struct OverrideUse: Equatable, Sendable {
    package let entry: HealthOverride
    /// Sorted names; empty for an override without a component.
    package let components: [String]
    /// Ids of the findings that it ignores or caps.
    package let findings: [String]
    /// Why it can have no effect; nil if it can.
    package let mismatch: String?

    /// In the order of the configuration.
    package static func all(in assessor: Assessor, at now: MonotonicInstant) -> [OverrideUse] {
        guard let entries = assessor.configuration.overrides else { return [] }
        let findings = assessor.findingsWithoutOverrides(at: now)
        let measured = assessor.measurements.records.map(\.component)
        let known = Set(assessor.sensors.records.values.map(\.component) + measured + findings.map(\.component))
        let analog = Set(
            assessor.sensors.records.values.filter(\.isAnalog).map(\.component)
                + measured.filter { ThresholdOverride.measuredKinds.contains($0.kind) })
        let rules: [String] =
            RuleBook.rows.map(\.id) + assessor.measurements.book.rows.map(\.rule.id) + findings.map(\.rule)
        return entries.map { entry in
            let components =
                entry.component == nil ? [] : (entry.setsThresholds ? analog : known).filter { entry.selects($0) }
            var mismatch: String?
            if !rules.contains(where: { entry.selects(rule: $0) && !OverrideSet.isExempt($0) }) {
                mismatch = "no rule that can be overridden has such an id"
            } else if entry.component != nil, components.isEmpty {
                mismatch =
                    "no probe has reported such a \(entry.setsThresholds ? "sensor with a numeric value" : "component")"
            }
            return OverrideUse(
                entry: entry, components: components.map(\.name).sorted(),
                findings: findings.filter { entry.limits($0.rule, $0.component) }.map(\.id), mismatch: mismatch)
        }
    }
}
