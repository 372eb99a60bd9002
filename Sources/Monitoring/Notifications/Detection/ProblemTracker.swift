internal import AgentAPI
internal import HealthModel
internal import LinuxAccess

/// Turns the problems of each poll into beginnings, worsenings and ends.
struct ProblemTracker: Codable, Sendable {
    private enum CodingKeys: CodingKey {
        case active, lost, courses
    }

    /// What has been sent about one problem.
    struct Course: Codable, Equatable, Sendable {
        /// The worst of `ProblemDocument.levels`.
        var levels: [String: Int]
        /// How often it has returned soon after it was resolved.
        var returns: Int = 0
        var resolvedAt: Int64?
        var resolvedAtUptime: Int64?
        /// The start of a rebuild. nil is no.
        var isRebuilding: Bool?
    }

    /// Seconds after its resolution in which a problem that returns is flapping.
    private static let flapWindow: Int64 = 3600
    private static let unobserved: String = "unobserved"

    /// Notified and not yet resolved, with the newest evidence.
    private(set) var active: [String: Notice] = [:]
    private(set) var courses: [String: Course] = [:]
    /// Active problems that were notified as `Problems.lost`.
    private var lost: Set<String> = []
    /// Problems whose last notice the newest poll contradicts, for too short a time to send another.
    private(set) var unsettled: Set<String> = []
    private var debounce: Debounce = Debounce()

    /// As in the newest `Problems`.
    private var withheld: Set<String> = []

    var isSettling: Bool { debounce.isWaiting || !unsettled.isSubset(of: withheld) }

    /// - Parameter delay: how long a change must last. Findings begin at once, because the daemon has confirmed them.
    mutating func update(_ problems: Problems, delay: Duration, at now: Moment) -> [Notice] {
        debounce.nextPoll()
        courses = courses.filter { _, course in
            course.resolvedAt.map { now.clocks.age(of: $0, uptime: course.resolvedAtUptime) < Self.flapWindow } ?? true
        }
        var changes: [Notice] = problems.present.compactMap { problem in
            // A fault that returns after its repair is news, even before the first one's end has been sent.
            guard let known: Notice = active[problem.id],
                known.startedAt == problem.startedAt
                    || problems.dismissed[problem.id]?.contains(known.startedAt) != true
            else {
                if active[problem.id] != nil { courses[problem.id] = nil }
                return begin(problem, problems, delay: delay, at: now)
            }
            return follow(problem, known: known, problems, delay: delay, at: now)
        }
        let present: Set<String> = Set(problems.present.map(\.id))
        changes += active.values.filter { !present.contains($0.id) }.sorted { $0.id < $1.id }
            .compactMap { end($0, problems, delay: delay, at: now) }
        unsettled = Set(active.values.filter { !present.contains($0.id) && problems.contradicts($0) }.map(\.id))
            .union(present.subtracting(active.keys))
        withheld = problems.withheld
        lost = lost.union(problems.lost).intersection(active.keys)
        return changes
    }

    private mutating func begin(_ found: Notice, _ problems: Problems, delay: Duration, at now: Moment) -> Notice? {
        var problem: Notice = found
        let isPatient: Bool = problems.patient.contains(found.id)
        guard !problems.withheld.contains(found.id),
            let since: Int64 = found.kind == .finding || problems.settled.contains(found.id)
                ? found.startedAt
                : debounce.settled("begin \(found.id) \(isPatient)", for: isPatient ? delay * 10 : delay, at: now)
        else { return nil }
        let returns: Int = courses[found.id].map { $0.returns + 1 } ?? 0
        (problem.startedAt, problem.incident, problem.change) = (
            since, "\(found.id)@\(since)", returns > 0 ? .flapping : nil
        )
        courses[found.id] = Course(
            levels: problems.levels(of: found.id), returns: returns,
            isRebuilding: problems.records[found.id]?.isRebuilding)
        active[found.id] = problem
        return problem
    }

    private mutating func follow(_ found: Notice, known: Notice, _ problems: Problems, delay: Duration, at now: Moment)
        -> Notice?
    {
        var problem: Notice = found
        (problem.startedAt, problem.incident) = (known.startedAt, known.incident)
        problem.duringRehearsal = known.duringRehearsal
        // Critical until resolved: a reading that hovers at a threshold is notified once.
        problem.severity = max(found.severity, known.severity)
        if ProtectionProblems.isLoss(found.id) { return followLoss(problem, problems, delay: delay, at: now) }
        // A node that was off, and is now starting, is still the same incident.
        if lost.contains(found.id), !problems.lost.contains(found.id), found.isPlanned != true,
            debounce.settled("starting \(found.id)", for: delay * 10, at: now) == nil
        {
            active[found.id] = problem
            return nil
        }
        var levels: [String: Int] = problems.levels(of: found.id)
        let isObserved: Bool = problems.records[found.id]?.observed != false
        // A faulty part that has been pulled is being repaired.
        let isHidden: Bool = !isObserved && problems.records[found.id]?.isMissing != true
        // Longer than a restart of the daemon or a probe takes.
        if isHidden, debounce.settled("hidden \(found.id)", for: delay * 4, at: now) != nil {
            (levels[Self.unobserved], problem.change) = (1, .unobserved)
        }
        active[found.id] = problem
        var course: Course = courses[found.id] ?? Course(levels: levels)
        let risen: [String] = levels.filter { $1 > course.levels[$0] ?? -1 }.map(\.key)
        course.levels.merge(levels, uniquingKeysWith: max)
        // After a lasting improvement, the same worsening is news again. An array does not hover.
        let lasting: Duration = found.id.hasPrefix("finding/array/") ? delay : delay * 30
        for (key, level) in course.levels where isObserved && levels[key] != level {
            if debounce.settled("better \(found.id) \(key)", for: lasting, at: now) != nil {
                course.levels[key] = levels[key]
            }
        }
        let wasRebuilding: Bool = course.isRebuilding == true
        course.isRebuilding = problems.records[found.id]?.isRebuilding
        courses[found.id] = course
        if problem.severity > known.severity {
            problem.change = .escalated
        } else if risen.contains(where: { $0 != Self.unobserved }) {
            // A crash does not get worse when its cause is found.
            problem.change = found.kind == .peer ? .progress : .worse
        } else if course.isRebuilding == true, !wasRebuilding {
            problem.change = .progress
        } else if risen.isEmpty, !problems.lost.contains(found.id) || lost.contains(found.id) {
            return nil
        }
        return problem
    }

    /// A change of the causes is an update. It pages only if a further cause needs a person.
    private mutating func followLoss(_ found: Notice, _ problems: Problems, delay: Duration, at now: Moment) -> Notice?
    {
        var problem: Notice = found
        typealias Need = ProtectionProblems.Need
        let sent: [String: Int] = courses[found.id]?.levels ?? [:]
        // While Pacemaker is at work, a cause keeps the need that was last sent.
        let causes: [String: Int] = problems.levels(of: found.id).reduce(into: [:]) {
            $0[$1.key] = $1.value == Need.undecided.rawValue ? sent[$1.key] ?? $1.value : $1.value
        }
        // A reminder is no page either while nobody has to act.
        if causes.values.allSatisfy({ $0 == Need.nobody.rawValue }) { problem.change = .progress }
        active[found.id] = problem
        guard causes != sent, debounce.settled("causes \(causes.sorted(by: <))", for: delay, at: now) != nil else {
            return nil
        }
        courses[found.id] = Course(levels: causes)
        let isWorse: Bool = causes.contains { $1 == Need.person.rawValue && sent[$0] != $1 }
        problem.change = isWorse ? .worse : .progress
        return problem
    }

    private mutating func end(_ known: Notice, _ problems: Problems, delay: Duration, at now: Moment) -> Notice? {
        guard let outcome: ProblemDocument.Outcome = problems.outcome(of: known) else { return nil }
        let returns: Int = outcome == .resolved ? courses[known.id]?.returns ?? 0 : 0
        let wait: Duration = known.isRehearsal == true ? .zero : returns == 0 ? delay : delay * (10 << min(returns, 5))
        guard let since: Int64 = debounce.settled("end \(known.id)", for: wait, at: now) else { return nil }
        active[known.id] = nil
        // A peer or daemon that is restarted twice is not flapping, and neither is a second hold.
        let mayFlap: Bool =
            outcome == .resolved && [.finding, .alarm].contains(known.kind) && !ProtectionProblems.isLoss(known.id)
            && !ProtectionProblems.isPause(known.id) && known.isRehearsal != true
        courses[known.id] =
            mayFlap ? Course(levels: [:], returns: returns, resolvedAt: now.wall, resolvedAtUptime: now.uptime) : nil
        guard known.state != .event else { return nil }
        var problem: Notice = known
        (problem.state, problem.endedAt, problem.outcome, problem.change) = (.resolved, since, outcome, nil)
        if ProtectionProblems.isLoss(known.id) { problem.summary = "the loss of protection has ended" }
        if known.kind == .peer, lost.contains(known.id) || known.isPlanned == true {
            problem.summary = "the node is back"
        }
        if known.kind == .peer || known.severity == .critical {
            problem.next = problems.afterRepair.map { Printable.clean($0, limit: 600) }
        }
        if let worst: ProblemDocument = problems.records[known.id] {
            (problem.summary, problem.part) = (Printable.clean(worst.summary), worst.part)
            problem.evidence = worst.evidence.prefix(8).map { Printable.clean($0, limit: 600) }
            problem.reason = worst.reason.map { Printable.clean($0) }
        }
        return problem
    }
}
