internal import HealthModel

/// Turns the problems of each poll into beginnings, escalations and ends.
struct ProblemTracker: Codable, Sendable {
    private enum CodingKeys: CodingKey {
        case active, lost
    }

    /// Notified and not yet resolved, with the newest evidence.
    private(set) var active: [String: Notice] = [:]
    /// Active problems that were notified as `Problems.lost`.
    private var lost: Set<String> = []
    /// Since when a problem has been present without being active, or the reverse.
    private var changing: [String: Moment] = [:]

    /// - Parameter delay: how long a change must last. Findings begin at once, because the daemon has confirmed them.
    mutating func update(_ problems: Problems, delay: Duration, at now: Moment) -> [Notice] {
        var changes: [Notice] = []
        var waiting: [String: Moment] = [:]
        func settledSince(_ id: String) -> Int64? {
            let since: Moment = changing[id] ?? now
            if since.instant.age(at: now.instant) >= delay { return since.wall }
            waiting[id] = since
            return nil
        }
        for var problem in problems.present {
            if let known: Notice = active[problem.id] {
                problem.startedAt = known.startedAt
                // Critical until resolved: a reading that hovers at a threshold is notified once.
                if known.severity == .critical { problem.severity = .critical }
                let isNewlyLost: Bool = problems.lost.contains(problem.id) && !lost.contains(problem.id)
                if known.severity != problem.severity || isNewlyLost { changes.append(problem) }
            } else {
                guard let since: Int64 = problem.kind == .finding ? problem.startedAt : settledSince(problem.id) else {
                    continue
                }
                problem.startedAt = since
                changes.append(problem)
            }
            active[problem.id] = problem
        }
        let present: Set<String> = Set(problems.present.map(\.id))
        for var problem in active.values.sorted(by: { $0.id < $1.id }) where !present.contains(problem.id) {
            guard problems.rulesOut(problem), let since: Int64 = settledSince(problem.id) else { continue }
            (problem.state, problem.endedAt) = (.resolved, since)
            changes.append(problem)
            active[problem.id] = nil
        }
        lost = lost.union(problems.lost).intersection(active.keys)
        changing = waiting
        return changes
    }
}
