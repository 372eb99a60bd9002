internal import HealthModel
internal import HealthPolicy

/// The deadline of a drain or undrain, and the text that says what it waits for.
struct OrderWait: Sendable {
    /// For Pacemaker to record an action's result and start the next one.
    private static let grace: Duration = .seconds(15)

    /// The operator gave the timeout, so nothing extends it.
    let isFixed: Bool
    private let start: MonotonicInstant
    private let timeout: Duration
    private var deadline: MonotonicInstant
    /// Each extends the deadline once, so that a resource that keeps restarting cannot extend it for ever.
    private var seenActions: Set<[String]> = []

    init(from start: MonotonicInstant, timeout: Duration, isFixed: Bool = false) {
        self.isFixed = isFixed
        self.start = start
        self.timeout = timeout
        deadline = start.advanced(by: timeout)
    }

    var limit: String {
        let allowed: Int64 = start.age(at: deadline).components.seconds
        let source: String = allowed > timeout.components.seconds ? "the actions' timeouts" : "cluster.vacate_deadline"
        return "\(allowed) s (\(isFixed ? "--timeout" : source))"
    }

    /// The timeout does not run while guests may still be migrating, and does not end before that of a running action.
    mutating func isOver(at now: MonotonicInstant, _ view: ClusterView?) -> Bool {
        guard !isFixed else { return now >= deadline }
        let migrated: MonotonicInstant = min(now, start.advanced(by: view?.migrationAllowance ?? .zero))
        deadline = max(deadline, migrated.advanced(by: timeout))
        for action in view?.runningActions(at: now) ?? []
        where seenActions.insert([action.resource, action.task, action.node]).inserted {
            deadline = max(deadline, now.advanced(by: .seconds(action.timeoutSeconds) + Self.grace))
        }
        return now >= deadline
    }

    /// The actions that are taking a while.
    static func slowActions(in view: ClusterView?, at now: MonotonicInstant) -> String {
        (view?.runningActions(at: now) ?? []).filter { $0.elapsedSeconds ?? 0 >= 5 }.prefix(3).compactMap(\.progress)
            .map { "; \($0)" }.joined()
    }

    static func words(remaining: [String], missing: [DrainMove], _ view: ClusterView?) -> String {
        let here: [String] = remaining.map { name in
            guard let guest = view?.guests?.first(where: { $0.resource == name }) else { return name }
            if let failure = guest.failedMigration {
                return
                    "\(name) (its live migration failed: \(failure); forewarn status on its node shows the next step)"
            }
            return guest.migrationTimeout.map { "\(name) (live migration, may take \(DurationText.format($0)))" }
                ?? name
        }
        // What has not left cannot have arrived: it is named once.
        let away: [String] = missing.filter { !remaining.contains($0.resource) }.map {
            $0.resource + ($0.role == "Started" ? "" : " (\($0.role))")
        }
        let parts: [String] = [("still there", here), ("not yet running elsewhere", away)]
            .filter { !$0.1.isEmpty }.map { "\($0.0): \($0.1.joined(separator: ", "))" }
        return parts.isEmpty ? "the cluster is still busy" : parts.joined(separator: "; ")
    }
}
