import HealthModel

/// Retries failed live migrations. With `on-fail=block` the guest keeps running on its source, but Pacemaker neither
/// monitors nor moves it until the failure is cleared.
struct MigrationRecovery: Equatable, Sendable {
    private struct Attempts: Equatable {
        var count: Int = 0
        /// nil while a retry is under way.
        var blockedSince: MonotonicInstant?
    }

    /// The pause before each retry. The first lets the target's readiness report catch up with the failure. There are few,
    /// because a guest that never converges is slowed by every attempt.
    private static let pauses: [Duration] = [.seconds(10), .seconds(60), .seconds(300)]

    private var attempts: [String: Attempts] = [:]

    mutating func observe(_ view: ClusterView, at now: MonotonicInstant) {
        let local: [GuestView] = Self.localGuests(in: view)
        attempts = attempts.filter { name, _ in Self.isLeaving(view) && local.contains { $0.resource == name } }
        for guest in local where Self.isLeaving(view) {
            let since: MonotonicInstant = attempts[guest.resource]?.blockedSince ?? now
            attempts[guest.resource, default: Attempts()].blockedSince = guest.failedMigration == nil ? nil : since
        }
    }

    mutating func finished(_ result: ActionResult) {
        guard case .retryMigration(let resource) = result.action.kind else { return }
        attempts[resource] = Attempts(count: (attempts[resource]?.count ?? 0) + 1)
    }

    /// - Returns: an alarm for each blocked guest, and the retry that is due.
    func evaluate(_ context: DecisionContext) -> (alarms: [Alarm], retry: Proposal?) {
        var alarms: [Alarm] = []
        var retry: Proposal?
        for guest in Self.localGuests(in: context.view) {
            guard let failure = guest.failedMigration else { continue }
            // Not --cleanup: it leaves an earlier migration in the peer's history, for which Pacemaker restarts the guest.
            let command: String = "`crm_resource --refresh -r \(guest.resource)`"
            let gate: [GateAnswer] = Self.gate(for: guest, context.keeper)
            var next: String = "Remove the cause, then run \(command)"
            if gate.closed.contains(where: { $0.question == .targetReady })
                || !gate.isOpen && Self.isLeaving(context.view)
            {
                // No command here: while libvirt still migrates, a refresh finds the guest on both nodes and stops it.
                next = "A retry is blocked: \(gate.obstacles)"
            } else if let record = attempts[guest.resource], record.count < Self.pauses.count {
                next = "In mode act it is retried shortly; to retry manually, run \(command)"
                let waited: Duration = record.blockedSince?.age(at: context.now) ?? .zero
                if waited >= Self.pauses[record.count], retry == nil {
                    retry = context.act(
                        .retryMigration(resource: guest.resource),
                        "The failed live migration of \(guest.resource) is retried")
                    retry?.basis = .failedMigration(resource: guest.resource)
                }
            }
            alarms.append(
                Alarm(
                    .migrationFailed, subject: guest.resource, .critical,
                    "The live migration of \(guest.resource) failed (\(failure)); Pacemaker leaves it running, blocked and "
                        + "unmonitored. \(next)"))
        }
        return (alarms, retry)
    }

    /// A retry completes a move that was counted already, so interval and budget do not apply.
    private static func gate(for guest: GuestView, _ available: GateKeeper) -> [GateAnswer] {
        let questions: [GateQuestion] = [
            .quorate, .notInMaintenance, .noTransition, .peerOnline, .peerAgentFresh, .noHold, .replicaInSync,
            .replicationLinkHealthy,
        ]
        // Pacemaker lists a blocked guest on its target too, and a retry goes there again.
        let nodes: [String] = available.view.resources.first { $0.id == guest.resource }?.nodes ?? []
        var keeper: GateKeeper = TargetSelection(available).keeper
        keeper.targets = keeper.others.filter { nodes.contains($0.node) }.nilIfEmpty ?? keeper.targets
        let readiness: [GateAnswer] = keeper.targets.map { target in
            let move = DrainMove(resource: guest.resource, role: "Started", from: keeper.source, to: target.node)
            return GuestCheck(moves: [move], in: keeper.view).targetReady()
        }
        return keeper.answers(to: questions) + [keeper.peerWell()] + readiness
    }

    /// Forewarn has evacuated or drained this node. Any other migration is the operator's to retry.
    private static func isLeaving(_ view: ClusterView) -> Bool {
        view.hasDrainBan(on: view.localNode)
            || view.local.map { $0.hasEvacuationValue || $0.standby && $0.standbyMark != nil } ?? false
    }

    /// Pacemaker lists a blocked guest on both nodes; its source is the one without a readiness entry.
    private static func localGuests(in view: ClusterView) -> [GuestView] {
        guard let guests = view.guests else { return [] }
        let here: Set<String> = Set(view.workload(on: view.localNode).map(\.id))
        return guests.filter { here.contains($0.resource) && $0.readiness[view.localNode] == nil }
    }
}
