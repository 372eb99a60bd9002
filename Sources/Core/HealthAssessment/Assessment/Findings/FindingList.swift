internal import HealthModel

/// The node's findings after overrides, and the health that follows from them.
struct FindingList {
    private var entries: [JudgedFinding]
    private let now: MonotonicInstant

    init(
        _ collected: [JudgedFinding], without ended: Set<String>, _ overrides: OverrideSet,
        at now: MonotonicInstant
    ) {
        (entries, self.now) = (collected, now)
        guard !entries.isEmpty else { return }
        entries = overrides.applied(to: entries)
        // Many empty fan headers cost no more than one.
        let headers = entries.indices.filter { entries[$0].finding.rule == SensorRules.neverTurned.id }
            .map { (-entries[$0].finding.penalty, entries[$0].finding.id, $0) }
        for (_, _, index) in headers.sorted(by: <).dropFirst() { entries[index].finding.penalty = 0 }
        // A stale suspicion is dropped. A confirmed finding stays until it reads normal.
        entries.removeAll { !($0.isConfirmed || $0.hasLapsed || $0.isFresh(at: now)) || ended.contains($0.finding.id) }
        entries.sort {
            guard $0.isConfirmed == $1.isConfirmed else { return $0.isConfirmed }
            return ($1.finding.severity, $0.finding.id) < ($0.finding.severity, $1.finding.id)
        }
    }

    /// Worst first. Stale evidence predicts no consequence.
    var findings: [Finding] {
        entries.map { entry in
            var finding = entry.finding
            if !entry.isFresh(at: now) { finding.consequence = .none }
            return finding
        }
    }

    /// A certain failure is red even if other data is missing. Otherwise any gap in the data makes health unknown.
    /// - Parameter isObserved: all probes are fresh and plausible, and no fatal log entry awaits its check.
    func health(_ freshness: ProbeFreshness, isObserved: Bool) -> NodeHealth {
        var isUnknown = !isObserved
        var isDegraded = false
        for entry in entries {
            let finding = entry.finding
            if entry.isConfirmed {
                let isFresh = entry.isFresh(at: now)
                if finding.scope == .node, finding.severity >= .failing, finding.latched || isFresh { return .red }
                if finding.severity > .advisory { isDegraded = true }
                if finding.rule == BMCRules.sensorsLost.id || (finding.severity > .advisory && !isFresh) {
                    isUnknown = true
                }
            } else if finding.severity >= .failing, entry.lastRead != nil, freshness.isStarting {
                isUnknown = true
            }
            if entry.hasLapsed, finding.severity > .advisory { isUnknown = true }
        }
        return isUnknown ? .unknown : isDegraded ? .yellow : .green
    }
}
