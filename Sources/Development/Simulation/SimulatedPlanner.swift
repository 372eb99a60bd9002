internal import HealthModel

/// The actuator's planning of location preferences, for independent primitives. The real planner needs `crm_simulate`, and
/// is tested with it.
struct SimulatedPlanner {
    struct Preference: Equatable {
        let owner: Int
        let resource: Int
        let node: Int
        let score: Int
    }

    /// The result of a preview, which may be written only to the configuration that it was made on.
    struct Plan {
        let epoch: Int
        /// nil if nothing changes.
        let preferences: [Preference]?
    }

    private static let score: Int = 100_000

    let world: Simulation
    /// The node whose CIB is read.
    let reader: Int

    private var side: ClusterSide { world.sides[reader] }
    private var primitives: [Int] { world.resources.indices.filter { !world.resources[$0].everywhere } }

    /// All preferences in the CIB after the change.
    func preferences(after change: PreviewRequest?) -> [Preference] {
        let existing: [Preference] = world.sides[reader].cib.preferences
        guard world.scenario.usesPreferences, let change, let owner = Scenario.index(of: change.node),
            let level = level(of: change, owner)
        else { return existing }
        var others: [Preference] = existing.filter { $0.owner != owner }
        let own: [Preference] = existing.filter { $0.owner == owner }
        guard level.isEvacuation || !own.isEmpty else { return existing }
        let here: [Int] = primitives.filter { location(of: $0) == owner }
        if change.isStandby, here.isEmpty { return existing }
        var wanted: [Preference] = primitives.filter { !here.contains($0) }.flatMap { resource in
            let kept: [Preference] = own.filter { $0.resource == resource }
            let fresh: [Preference] = preferences(
                of: owner, for: resource, chosen: location(of: resource), level, avoided: [])
            return fresh.isEmpty ? kept : fresh
        }
        if change.source != nil {
            if !here.isEmpty, !change.isStandby {
                others.removeAll { $0.node == owner && !side.cib.permanent[$0.owner].isMark }
            }
            let excluded: [String] = change.limits?.excluded ?? []
            let avoided: [String] = (change.limits?.avoided ?? []) + excluded
            let rounds: [[Int]] = [avoided, excluded].map {
                world.placement(asSeenBy: reader, change: .standby(node: change.node), others + wanted, avoiding: $0)
            }
            let targets: [Int] = zip(rounds[0], rounds[1]).map { $0 < 0 ? $1 : $0 }
            wanted += here.filter { targets[$0] >= 0 }.flatMap {
                preferences(of: owner, for: $0, chosen: targets[$0], level, avoided: avoided)
            }
            let after: [Int] = world.placement(
                asSeenBy: reader, change: change.isStandby ? change : nil, others + wanted)
            wanted.removeAll { here.contains($0.resource) && after[$0.resource] == owner }
        } else if level.isEvacuation {
            wanted += own.filter { here.contains($0.resource) }
        } else if !side.cib.permanent[owner].isMark {
            let after: [Int] = world.placement(asSeenBy: reader, change: .unstandby(node: change.node), others)
            if primitives.allSatisfy({ location(of: $0) ?? after[$0] == after[$0] }) { wanted = [] }
        }
        return (others + wanted).sorted { ($0.owner, $0.resource, $0.node) < ($1.owner, $1.resource, $1.node) }
    }

    private func level(of change: PreviewRequest, _ owner: Int) -> HealthLevel? {
        switch change {
        case .preferences: side.attributes[owner].health.level
        case .limitedStandby: .urgent
        default: change.level
        }
    }

    private func location(of resource: Int) -> Int? {
        (0..<world.nodeCount).first { side.members.contains($0) && world.resources[resource].active.contains($0) }
    }

    private func preferences(of owner: Int, for resource: Int, chosen: Int?, _ level: HealthLevel, avoided: [String])
        -> [Preference]
    {
        let open: [Int] = (0..<world.nodeCount).filter {
            $0 != owner && !side.cib.permanent[$0].isMark
                && side.attributes[$0].health.level ?? .observe > min(level, .evacuate)
        }
        if let place = location(of: resource), place != owner, !open.contains(place) { return [] }
        return open.map {
            Preference(
                owner: owner, resource: resource, node: $0,
                score: $0 == chosen ? Self.score + 1 : avoided.contains(world.name($0)) ? Self.score / 2 : Self.score)
        }
    }
}
