internal import HealthModel

/// A finding with the age and origin of its evidence.
struct JudgedFinding {
    var finding: Finding
    /// nil for evidence that does not age, such as a latch.
    var lastRead: MonotonicInstant?
    /// How long the evidence counts.
    var limit: Duration = .zero
    /// The physical device behind a measurement. All findings of one device cost points once.
    var device: String?
    /// See `FindingTrack.lapsed`.
    var hasLapsed: Bool = false

    /// The measured component; nil for findings about a BMC sensor or a whole probe.
    var key: ComponentKey? { device == nil ? nil : ComponentKey(finding.component) }
    var isConfirmed: Bool { finding.confidence == .confirmed }

    func isFresh(at now: MonotonicInstant) -> Bool { lastRead.map { $0.age(at: now) <= limit } ?? true }
}

extension Finding {
    init(
        rule: Rule, component: Component, confidence: Confidence = .confirmed, firstSeen: MonotonicInstant,
        lastSeen: MonotonicInstant, latched: Bool = false, evidence: [String]
    ) {
        self.init(
            id: FindingTrack.id(rule: rule, component: component), rule: rule.id, component: component,
            severity: rule.severity, confidence: confidence, scope: rule.scope, consequence: rule.consequence,
            // A node that cannot fence its peer is no worse a host.
            penalty: confidence == .confirmed && component.kind != .fencing
                ? ScoreTable.penalty(rule.severity, rule.scope, rule.consequence) : 0,
            firstSeen: firstSeen, lastSeen: lastSeen, latched: latched, evidence: evidence, advice: rule.advice)
    }

    mutating func raise(to limit: Severity) {
        guard severity < limit else { return }
        severity = limit
        if penalty > 0 { penalty = ScoreTable.penalty(limit, scope, consequence) }
    }

    mutating func lower(to limit: Severity, because reason: String) {
        guard severity > limit else { return }
        severity = limit
        consequence = .none
        if penalty > 0 { penalty = ScoreTable.penalty(limit, scope) }
        evidence.append(reason)
    }
}
