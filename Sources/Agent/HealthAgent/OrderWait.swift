internal import HealthModel
internal import HealthPolicy

/// The deadline of a drain or undrain, and the text that says what it waits for.
struct OrderWait: Sendable {
    /// The operator gave the timeout, so migrations do not extend it.
    let isFixed: Bool
    private let start: MonotonicInstant
    private let timeout: Duration
    private var deadline: MonotonicInstant

    init(from start: MonotonicInstant, timeout: Duration, isFixed: Bool = false) {
        self.isFixed = isFixed
        self.start = start
        self.timeout = timeout
        deadline = start.advanced(by: timeout)
    }

    var limit: String { "\(timeout.components.seconds) s (\(isFixed ? "--timeout" : "cluster.vacate_deadline"))" }

    /// The timeout does not run while guests may still be migrating.
    mutating func isOver(at now: MonotonicInstant, _ view: ClusterView?) -> Bool {
        let migrated: MonotonicInstant = min(now, start.advanced(by: view?.migrationAllowance ?? .zero))
        if !isFixed { deadline = max(deadline, migrated.advanced(by: timeout)) }
        return now >= deadline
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
        let away: [String] = missing.filter { !remaining.contains($0.resource) }.map { "\($0.resource) (\($0.role))" }
        let parts: [String] = [("still there", here), ("not running on another node", away)]
            .filter { !$0.1.isEmpty }.map { "\($0.0): \($0.1.joined(separator: ", "))" }
        return parts.isEmpty ? "the cluster is still busy" : parts.joined(separator: "; ")
    }
}
