internal import HealthModel

/// Changes a node's preferences without moving anything.
struct UpkeepPlanner {
    private static let roundLimit: Int = 4

    let trial: PlacementTrial

    func plan(for level: HealthLevel) async throws(ClusterError) -> PlacementPlan {
        let unchanged: PlacementPlan = PlacementPlan(preview: try await trial.run(trial.cib.stored))
        let keepsAway: Bool = level.isEvacuation || trial.cib.isMarked(trial.node)
        guard level.isEvacuation || trial.constraints.views.contains(where: { $0.from == trial.node }) else {
            return unchanged
        }
        let current: [String: [String]] = trial.units.locations(unchanged.preview.before)
        let rules: PreferenceRules = PreferenceRules(
            trial.cib, trial.units, active: Set(current.keys), source: trial.node, level: level, limits: MoveLimits())
        let holding: WorkloadHold = WorkloadHold(trial, rules, current: current)
        var wanted: [Preference]
        if keepsAway {
            wanted = holding.preferences(coveringNew: !current.values.joined().contains(trial.node))
            wanted = try await weakest(wanted, rules, current)
            // A marked node that has to serve gives up only those that could move data to a stale replica.
            let covered: Set<String?> = Set(wanted.map(\.resource))
            wanted += trial.existing.filter {
                !covered.contains($0.resource) && trial.cib.resources[$0.resource ?? ""]?.ancestors.isEmpty == true
                    && (level.isEvacuation || $0.isForPromotion)
            }
        } else {
            wanted = try await stillNeeded(holding, current)
        }
        guard !CIBPatch(from: trial.cib.stored, to: trial.tree(with: wanted)).isEmpty else { return unchanged }
        let plan: PlacementPlan = try await trial.plan(wanted)
        return plan.preview.changesNothing ? plan : unchanged
    }

    /// Also those that would move only once a standby or maintenance has ended.
    private func unitsThatMove(with preferences: [Preference], _ current: [String: [String]]) async throws(ClusterError)
        -> [String]
    {
        let tree: XMLTree = try PreviewEdit.settingStandby(false, of: trial.node, in: trial.tree(with: preferences))
        let after: [String: [String]] = trial.units.locations(
            try await trial.run(PreviewEdit.managingEverything(in: tree)).after)
        return current.keys.filter { after[$0] != current[$0] }
    }

    /// Lowers every score that holds its unit without its full weight, so that the operator's rules decide again.
    private func weakest(_ preferences: [Preference], _ rules: PreferenceRules, _ current: [String: [String]])
        async throws(ClusterError) -> [Preference]
    {
        let weak: [Preference] = preferences.map(rules.weakened)
        guard weak != preferences else { return preferences }
        let needy: Set<String?> = Set(try await unitsThatMove(with: weak, current).flatMap(rules.family))
        return zip(preferences, weak).map { needy.contains($0.resource) ? $0 : $1 }
    }

    /// The preferences without which workload would move.
    private func stillNeeded(_ holding: WorkloadHold, _ current: [String: [String]]) async throws(ClusterError)
        -> [Preference]
    {
        var held: Set<String> = []
        var kept: [Preference] = []
        for _ in 0..<Self.roundLimit {
            let moving: [String] = try await unitsThatMove(with: kept, current).filter { !held.contains($0) }
            guard !moving.isEmpty else { return kept }
            let leaders: [String] = moving.filter(holding.needsPreference)
            held.formUnion(leaders.isEmpty ? moving : leaders)
            kept = held.flatMap { unit in
                holding.preferences(of: unit).filter { current[unit]?.contains($0.node) == true }
            }
        }
        // Without stickiness, holding some resources makes Pacemaker rebalance others.
        return current.keys.filter { holding.needsPreference($0) || held.contains($0) }.flatMap(
            holding.preferences(of:))
    }
}
