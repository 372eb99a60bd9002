internal import HealthModel

/// Finds where each unit of a node can go without displacing other nodes' workload, by simulating a standby.
///
/// Among several peers the simulation bans the units from all but the healthiest. What then finds no place is allowed on
/// more nodes, step by step. The bans are never written to the cluster.
struct TargetSearch {
    private let trial: PlacementTrial
    private let rules: PreferenceRules
    private let current: [String: [String]]
    private let own: Set<String>
    /// The nodes that are held back in each round; empty in a pair.
    private let rounds: [Set<String>]
    private let members: Set<String>

    init(_ trial: PlacementTrial, _ rules: PreferenceRules, current: [String: [String]], avoided: [String]) {
        (self.trial, self.rules, self.current) = (trial, rules, current)
        own = Set(current.filter { $0.value.contains(trial.node) }.keys)
        members = Set(trial.cib.memberNames)
        // Nothing is known of the health of a Pacemaker Remote node.
        let remote: Set<String> = Set((trial.cib.tree.child("status")?.children ?? []).compactMap { $0["uname"] })
            .subtracting(members)
        let steps: [Set<String>] = [remote.union(avoided), remote.union(avoided.dropFirst()), remote, []]
        rounds = trial.cib.hasSeveralPeers ? steps.reduce(into: []) { if $0.last != $1 { $0.append($1) } } : []
    }

    /// Whether Pacemaker's own choice is as good as a search would find.
    func accepts(_ standby: PlacementPreview) -> Bool {
        let after: [String: [String]] = trial.units.locations(standby.after)
        return own.isEmpty
            || displaced(in: standby).isEmpty && trial.memory.shortage(in: standby) == nil
                && own.allSatisfy { banned($0, holdingBack: rounds.first).isDisjoint(with: after[$0] ?? []) }
    }

    /// - Parameter holding: the preferences that keep the other nodes' workload in place.
    func run(holding: [Preference]) async throws(ClusterError) -> PlacementPreview {
        var heldBack: [String: Set<String>] = own.reduce(into: [:]) { $0[$1] = rounds.first }
        var result: PlacementPreview = try await simulate(holding, heldBack)
        for nodes in rounds.dropFirst() {
            let unplaced: Set<String> = own.intersection(stopped(in: result).flatMap(rules.family))
            guard !unplaced.isEmpty else { break }
            for unit in unplaced { heldBack[unit] = nodes }
            result = try await simulate(holding, heldBack)
        }
        return result
    }

    /// The units of other nodes that would not stay where they are.
    func displaced(in result: PlacementPreview) -> Set<String> {
        let after: [String: [String]] = trial.units.locations(result.after)
        return Set(current.filter { !own.contains($0.key) && after[$0.key] != $0.value }.keys)
    }

    /// The units that would lose a member or an instance.
    func stopped(in result: PlacementPreview) -> Set<String> {
        var balance: [String: Int] = [:]
        for (placements, change) in [(result.before, -1), (result.after, 1)] {
            for placement in placements where placement.isWorkload {
                balance[String(placement.service), default: 0] += change
            }
        }
        return Set(trial.units.units(balance.filter { $0.value < 0 }.keys))
    }

    private func banned(_ unit: String, holdingBack nodes: Set<String>?) -> Set<String> {
        guard let nodes, rules.canSteer(unit) else { return [] }
        // A bundle runs on guest nodes of its own.
        let heldBack: Set<String> = trial.units.isCloned(unit) ? nodes.intersection(members) : nodes
        return heldBack.union(members.filter { !rules.accepts(unit, on: $0) }).subtracting(current[unit] ?? [])
    }

    /// The other nodes' workload is given its capacity first.
    private func simulate(_ holding: [Preference], _ heldBack: [String: Set<String>]) async throws(ClusterError)
        -> PlacementPreview
    {
        let bans: [Preference] = own.flatMap { unit in
            banned(unit, holdingBack: heldBack[unit]).map {
                Preference(
                    resource: unit, node: $0, isForPromotion: trial.units.isPromotable(unit),
                    score: -Score.infinity)
            }
        }
        var tree: XMLTree = trial.memory.applied(to: trial.tree(with: holding + bans), of: trial.cib)
        tree.edit(["configuration", "resources"]) { section in
            for index in section.children.indices {
                guard let id = section.children[index]["id"], current[id] != nil, !own.contains(id) else { continue }
                let pair: XMLTree = XMLTree(
                    "nvpair", ["id": "forewarn-priority-\(index)", "name": "priority", "value": "INFINITY"])
                section.children[index].children.append(
                    XMLTree("meta_attributes", ["id": "forewarn-first-\(index)", "score": "INFINITY"], [pair]))
            }
        }
        return try await trial.run(PreviewEdit.settingStandby(true, of: trial.node, in: tree))
    }
}
