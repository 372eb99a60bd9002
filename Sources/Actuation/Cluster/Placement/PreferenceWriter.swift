internal import HealthModel
internal import Synchronization

/// Remembers the plans that the daemon has previewed, and writes one when it is ordered. So the daemon cannot name a
/// constraint, and what is written is exactly what was simulated.
final class PreferenceWriter: Sendable {
    private struct Subject: Hashable {
        let node: String
        /// nil for upkeep.
        let level: HealthLevel?
        var isStandby: Bool = false
    }

    private struct Entry {
        let plan: PlacementPlan
        let revision: String?
    }

    /// Rules can depend on the time, so a plan is made again although the CIB is unchanged.
    private static let reuseTime: Duration = .seconds(30)
    private static let entryLimit: Int = 16

    private let runner: any CommandRunner
    private let entries: Mutex<[Subject: Entry]> = Mutex([:])

    init(runner: any CommandRunner) { self.runner = runner }

    /// A blocked or partial evacuation asks every second, so `make` runs only if something has changed.
    func plan(
        for request: PreviewRequest, on cib: CIBReading, at now: MonotonicInstant,
        make: () async throws(ClusterError) -> PlacementPlan
    ) async throws(ClusterError) -> PlacementPlan {
        let subject: Subject = Subject(node: request.node, level: request.level, isStandby: request.isStandby)
        let revision: String? = CIBReading.revision(of: cib.stored)
        var entry: Entry? = entries.withLock { $0.removeValue(forKey: subject) }
        if let known = entry,
            revision == nil || known.revision != revision || known.plan.preview.request != request
                || known.plan.preview.observedAt.age(at: now) > Self.reuseTime
        {
            entry = nil
        }
        let plan: PlacementPlan = if let entry { entry.plan } else { try await make() }
        entries.withLock {
            if $0.count >= Self.entryLimit { $0 = [:] }
            $0[subject] = Entry(plan: plan, revision: revision)
        }
        return plan
    }

    /// Pacemaker accepts the patch only on the configuration that was simulated.
    /// - Parameter level: nil for upkeep.
    func write(for level: HealthLevel?, of node: String, clock: ActuatorClock) async -> ActionOutcome {
        let entry: Entry? = entries.withLock { $0.removeValue(forKey: Subject(node: node, level: level)) }
        // Observe and avoid need no plan on a node without preferences, nor on the last one while crm_simulate fails.
        guard entry != nil || level?.isEvacuation == false else {
            return clock.outcome(
                .failed, "The change has not been simulated, so nothing was written; it is planned again.")
        }
        return await write(entry, of: node, clock: clock)
    }

    /// The preferences that steer the standby that was last previewed, if it has any.
    func writeBeforeStandby(of node: String, clock: ActuatorClock) async -> ActionOutcome {
        await write(takeStandby(of: node), of: node, clock: clock)
    }

    func forgetStandby(of node: String) { _ = takeStandby(of: node) }

    private func takeStandby(of node: String) -> Entry? {
        entries.withLock { $0.removeValue(forKey: Subject(node: node, level: nil, isStandby: true)) }
    }

    private func write(_ entry: Entry?, of node: String, clock: ActuatorClock) async -> ActionOutcome {
        guard let patch = entry?.plan.patch else {
            return clock.outcome(.already, "The location preferences of \(node) are up to date.")
        }
        do {
            try await patch.apply(with: runner)
            return clock.outcome(.confirmed, "The location preferences of \(node) are updated.")
        } catch {
            return clock.outcome(
                error.code == .timeout ? .unconfirmed : .failed,
                "The location preferences of \(node) are planned again: \(error.message)")
        }
    }
}
