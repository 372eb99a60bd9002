package import HealthModel

/// Applies the configured overrides. Ignoring and capping change only how findings count, never what is tracked or
/// latched, so adding and removing them takes effect at once.
struct OverrideSet {
    let all: [HealthOverride]

    /// These findings say that the node cannot be observed or cannot fence. Hiding them would repair neither.
    static func isExempt(_ rule: String) -> Bool {
        rule == BMCRules.implausibleReport.id || rule == BMCRules.sensorsLost.id || rule.hasPrefix("fencing.")
    }

    /// The highest severity that such a finding may have; nil if it is ignored.
    func ceiling(_ rule: String, _ component: Component) -> Severity? {
        var ceiling = Severity.failed
        for entry in all where entry.limits(rule, component) {
            guard case .cap(let severity) = entry.effect else { return nil }
            ceiling = min(ceiling, severity)
        }
        return ceiling
    }

    /// Whether it may make the node red, alone or as a member of a group.
    func mayFail(_ rule: String, _ component: Component) -> Bool { ceiling(rule, component) ?? .advisory >= .failing }

    func ignoresEntirely(_ component: Component) -> Bool {
        all.contains { $0.effect == .ignore && $0.rule == nil && $0.selects(component) }
    }

    /// Idempotent.
    func applied(to findings: [JudgedFinding]) -> [JudgedFinding] {
        guard !all.isEmpty else { return findings }
        return findings.compactMap { judged in
            let finding = judged.finding
            guard let cap = ceiling(finding.rule, finding.component) else { return nil }
            guard finding.partSeverity ?? finding.severity > cap || (cap < .failed && finding.consequence != .none)
            else { return judged }
            var capped = judged
            capped.finding.severity = min(finding.severity, cap)
            capped.finding.partSeverity = finding.partSeverity.map { min($0, cap) }
            capped.finding.consequence = .none
            capped.finding.penalty = min(finding.penalty, ScoreTable.penalty(cap, finding.scope))
            let note = "an override limits it to \(cap.rawValue)"
            if !finding.evidence.contains(note) { capped.finding.evidence.append(note) }
            return capped
        }
    }

    /// Later overrides replace the values of earlier ones; nil if none applies.
    func thresholds(for component: Component) -> ThresholdOverride? {
        var merged: [String: Double] = [:]
        for entry in all {
            guard case .thresholds(let values) = entry.effect, entry.selects(component) else { continue }
            merged.merge(values) { _, later in later }
        }
        return merged.isEmpty ? nil : ThresholdOverride(merged)
    }

    func applied(to reading: SensorReading) -> SensorReading {
        thresholds(for: reading.component)?.applied(to: reading) ?? reading
    }

    func applied(to measurement: Measurement) -> Measurement {
        thresholds(for: measurement.component)?.applied(to: measurement) ?? measurement
    }
}

extension HealthOverride {
    package var setsThresholds: Bool { if case .thresholds = effect { true } else { false } }

    /// Whether it ignores or caps such a finding.
    package func limits(_ rule: String, _ component: Component) -> Bool {
        !setsThresholds && selects(rule: rule) && selects(component) && !OverrideSet.isExempt(rule)
    }
}
