internal import HealthModel

/// The findings that stay until an operator clears them.
struct LatchStore: Sendable {
    private var byID: [String: LatchedFinding] = [:]

    init(_ latches: [LatchedFinding] = []) {
        for latch in latches { byID[latch.id] = latch }
    }

    var all: [LatchedFinding] { byID.values.sorted { $0.id < $1.id } }
    var findings: [JudgedFinding] { byID.values.map { JudgedFinding(finding: $0.finding) } }

    func contains(_ id: String) -> Bool { byID[id] != nil }
    mutating func remove(_ id: String) { byID[id] = nil }

    /// Call after each bad reading.
    mutating func latchIfDue(_ track: FindingTrack, on component: Component) {
        guard track.rule.latches, track.confirmed else { return }
        latch(track.rule, on: component, evidence: track.evidence, since: track.firstSeen, at: track.lastSeen)
        byID[track.id]?.finding.lastSeen = track.lastSeen
    }

    /// Latches a certain fault. It replaces one that was known only from old log entries.
    mutating func latch(
        _ rule: Rule, on component: Component, evidence: String, since: MonotonicInstant, at instant: MonotonicInstant
    ) {
        let id = FindingTrack.id(rule: rule, component: component)
        if byID[id]?.isHistory(of: rule) == false {
            byID[id]?.wasSeenAgain(evidence, at: instant)
            return
        }
        let history = byID[id]?.finding.evidence.prefix(1) ?? []
        byID[id] = LatchedFinding(
            finding: Finding(
                rule: rule, component: component, firstSeen: since, lastSeen: instant, latched: true,
                evidence: [evidence] + history))
    }

    /// Latches a log entry that may be outdated or false, as degraded at most.
    mutating func latchHistory(_ rule: Rule, on component: Component, evidence: String, at instant: MonotonicInstant) {
        let latch = LatchedFinding(history: rule, component: component, evidence: evidence, at: instant)
        byID[latch.id, default: latch].wasSeenAgain(evidence, at: instant)
    }
}
