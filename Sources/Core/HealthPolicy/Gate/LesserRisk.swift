import HealthModel

/// The checks that yield to an urgent fault. They accept no more than a crash of the source would force on the cluster.
enum LesserRisk {
    /// A target is healthy but in its recovery dwell, where only the urgent level reaches it.
    static func overridesDwell(_ choice: LadderChoice, _ keeper: GateKeeper) -> Bool {
        choice.isUrgent && !keeper.view.workload(on: keeper.source).isEmpty
            && keeper.recovering.contains { node in keeper.targets.contains { $0.node == node } }
    }

    /// A node of which only the BMC is unreadable counts as yellow, unless it is still evacuated.
    static func accepting(_ targets: [GateKeeper.Target]) -> [GateKeeper.Target] {
        targets.map { target in
            guard let score = target.scoreWithoutBMC, !target.evacuated else { return target }
            var accepted: GateKeeper.Target = target
            (accepted.health, accepted.score) = (.yellow, score)
            return accepted
        }
    }

    static func note(on targets: [GateKeeper.Target]) -> String {
        targets.filter { $0.scoreWithoutBMC != nil }.map {
            "; the BMC of \($0.node) is unreadable, but its other probes are good and the fault is urgent"
        }.joined()
    }

    /// Pacemaker starts nothing elsewhere after a failed stop until the node is fenced, so there is still one writer.
    static func waiving(_ fencePath: GateAnswer) -> GateAnswer {
        guard fencePath.verdict != .yes else { return fencePath }
        return GateAnswer(
            .fencePathProved, .yes, "waived, because the fault is urgent: \(fencePath.evidence)",
            ageMilliseconds: fencePath.ageMilliseconds)
    }

    /// A stop has failed on this evacuating node, and no fencing has resolved that.
    static func alarms(_ context: DecisionContext) -> [Alarm] {
        guard context.held.isEvacuation, context.local.unclean || !context.view.stonithEnabled else { return [] }
        let guests: [String] = (context.view.guests ?? []).filter { $0.failedMigration != nil }.map(\.resource)
        let stuck: [String] = context.view.running(on: context.node)
            .filter { $0.failed && ($0.blocked || context.local.unclean) && !guests.contains($0.id) }.map(\.id)
        guard !stuck.isEmpty else { return [] }
        let remedy: String =
            context.local.unclean
            ? "If fencing keeps failing: \(ManualFencing.steps(for: context.node))"
            : "Stop it by hand, then run crm_resource --cleanup"
        return [
            Alarm(
                .stopFailed, .critical,
                "\(stuck.commaList) failed to stop on \(context.node), so it is blocked and starts nowhere else. \(remedy)",
                affects: .both)
        ]
    }
}
