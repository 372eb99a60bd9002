import HealthModel

/// An evacuation by standby, for workload that publishing the level does not move, or not safely.
struct StandbyRoute {
    private let keeper: GateKeeper
    /// What the level alone would do.
    private let movesSomething: Bool
    /// Why that is not enough.
    private let reason: String

    /// nil if a standby cannot overcome the cause either.
    init?(after byLevel: PlacementPreview, _ keeper: GateKeeper) {
        let left: [String] = byLevel.after.filter { $0.isWorkload && $0.node == keeper.source }.map(\.resource)
        let plan: WorkloadPlan = WorkloadPlan(byLevel, source: keeper.source)
        // A standby against a location lasts until that is removed, and the peer would hold the only copy of the data meanwhile.
        guard let reason = Self.binding(of: left, plan, byLevel, keeper) ?? byLevel.hazard,
            keeper.view.replicated.isEmpty
                || left.allSatisfy({ keeper.view.location(binding: $0, to: keeper.source) == nil })
        else { return nil }
        (self.keeper, self.reason, movesSomething) = (keeper, reason, !plan.moving.isEmpty)
    }

    /// The answers about placement and guests; nil if the standby would not help.
    func answers(_ placement: PlacementPreview) -> [GateAnswer]? {
        var answers: [GateAnswer] = PlacementCheck(placement, keeper).answers()
        guard answers[0].verdict == .yes else { return nil }
        if let guest = placement.guestsFirst?.first, !keeper.isUrgent {
            let risk: String = "a standby could stop a clone that \(guest) depends on before it has left"
            answers.removeAll { $0.question == .migrationSafe }
            answers.append(
                GateAnswer(.migrationSafe, .no, "\(risk); forewarn drain \(keeper.source) moves it first (\(reason))"))
        }
        // A guest that cannot leave does not hold back what the level moves.
        guard answers.isOpen || !movesSomething else { return nil }
        answers[0].evidence += " with \(keeper.source) in standby; \(reason)"
        return answers
    }

    private static func binding(
        of resources: [String], _ plan: WorkloadPlan, _ preview: PlacementPreview, _ keeper: GateKeeper
    ) -> String? {
        for resource in resources {
            guard let constraint = keeper.binding(of: resource) else { continue }
            let effect: String =
                constraint.kind == .stickiness ? "has stickiness INFINITY" : "binds \(resource) to \(keeper.source)"
            return "\(constraint.id) \(effect), so no preference moves it"
        }
        // Colocation scores add up to INFINITY, and a host's score does not reach a role inside a bundle.
        let pins: PinnedWorkload = PinnedWorkload(on: keeper.source, in: keeper.view)
        guard let first = plan.staying.first?.resource,
            plan.staying.allSatisfy({ pins.reason(for: $0.resource) == nil })
        else { return nil }
        return preview.causes?[first].map { "\(first) would otherwise stay, because \($0)" }
            ?? "no preference outweighs the scores of \(first)"
    }
}
