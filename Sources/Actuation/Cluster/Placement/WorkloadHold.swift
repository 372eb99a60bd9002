internal import HealthModel

/// The preferences that keep away from a node what does not run there: other nodes' workload, stopped resources and new
/// ones. Without them Pacemaker would rebalance onto the emptied node.
struct WorkloadHold {
    private let source: String
    private let units: ResourceUnits
    private let rules: PreferenceRules
    private let current: [String: [String]]
    private let existing: [String?: [Preference]]
    /// Units that are left to follow their colocation, so that no preference separates them later.
    private var followers: Set<String>

    init(_ trial: PlacementTrial, _ rules: PreferenceRules, current: [String: [String]]) {
        (source, units, self.rules, self.current) = (trial.node, trial.units, rules, current)
        existing = Dictionary(grouping: trial.existing, by: \.resource)
        followers = Set(
            units.ties.filter {
                $0.score > 0 && current[$0.dependent] == current[$0.primary]
                    && rules.family($0.dependent).contains($0.primary)
            }.map(\.dependent)
        ).subtracting(trial.existing.compactMap(\.resource))
    }

    func needsPreference(_ unit: String) -> Bool { !followers.contains(unit) }

    /// Gives units that did not follow their colocation a preference of their own.
    /// - Returns: whether one of them lacked it.
    mutating func steer(_ strays: Set<String>) -> Bool {
        defer { followers.subtract(strays) }
        return !followers.isDisjoint(with: strays)
    }

    /// - Parameter coveringNew: false while workload stays on the node, which a new dependant would pull away.
    func preferences(coveringNew: Bool) -> [Preference] {
        let unplaced: Set<String> = units.replicaFollowers.union(
            units.ties.filter { units.isPromotable($0.primary) }.map(\.dependent))
        let stopped: [String] = units.all.filter { unit in
            rules.family(unit).allSatisfy { current[$0] == nil && !units.isCloned($0) && !unplaced.contains($0) }
                && units.primitives(of: unit).contains { !$0.agent.isFenceDevice }
        }
        let unpromoted: [String] = units.all.filter { current[$0] == nil && units.isPromotable($0) }
        return unpromoted.flatMap { existing[$0] ?? rules.promotionTieBreaks(for: $0) }
            + (current.keys + stopped).filter(needsPreference).flatMap(preferences(of:))
            + (coveringNew ? rules.preferencesForNewResources : [])
    }

    /// Those that exist are kept, because their conditions record the scores of a replica that was in sync.
    func preferences(of unit: String) -> [Preference] {
        let nodes: [String] = current[unit] ?? []
        guard !nodes.contains(source) else { return [] }
        if let kept = existing[unit], let best = kept.map(\.score).max(), best > Preference.tieBreak || nodes.isEmpty,
            Set(kept.filter { $0.score == best }.map(\.node)).isSuperset(of: nodes)
        {
            return kept
        }
        return rules.preferences(for: unit, chosen: nodes, isThere: true)
    }
}
