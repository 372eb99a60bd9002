import HealthModel

/// Whether the eligible nodes can take a node's workload, as far as that shows without a simulation. For status only.
struct TargetRoom {
    private typealias Amounts = [String: Int]

    private let keeper: GateKeeper
    /// Without what the operator has pinned.
    private let movable: [ResourceView]
    /// The unused capacity of each eligible node.
    private let free: [String: Amounts]

    init(_ keeper: GateKeeper) {
        let view: ClusterView = keeper.view
        self.keeper = keeper
        movable = view.workload(on: keeper.source).filter { resource in
            keeper.others.contains { view.allows(resource, on: $0.node) }
        }
        let consumers: [ResourceView] = view.resources.filter { $0.utilization != nil }
        free = keeper.targets.map(\.node).filter { keeper.excluded[$0] == nil }.reduce(into: [:]) { free, node in
            let used: Amounts = Self.sum(consumers.filter { $0.nodes.contains(node) }.compactMap(\.utilization))
            free[node] = Self.sum([view.node(named: node)?.capacity ?? [:], used.mapValues(-)]).mapValues { max(0, $0) }
        }
    }

    var shortage: String? {
        for resource in movable {
            let needs: Amounts = Self.needs(
                resource.group == nil ? [resource] : movable.filter { $0.group == resource.group })
            let allowed: [String] = keeper.others.map(\.node).filter { keeper.view.allows(resource, on: $0) }
            let reasons: [String] = allowed.compactMap { node in
                if let reason = keeper.excluded[node] { return reason }
                if resource.failedOn?.contains(node) == true { return "it cannot start on \(node)" }
                return Self.lacking(needs, in: free[node] ?? [:]).map { "\(node) has too little \($0)" }
            }
            if reasons.count == allowed.count {
                return "\(resource.id) has no target: \(reasons.joined(separator: "; "))"
            }
        }
        return Self.lacking(Self.needs(movable), in: Self.sum(Array(free.values))).map {
            "the eligible nodes have too little \($0) for its workload"
        }
    }

    /// A promotion needs no more room than its replica has.
    private static func needs(_ resources: [ResourceView]) -> Amounts {
        sum(resources.filter { $0.role != "Promoted" }.compactMap(\.utilization))
    }

    private static func sum(_ amounts: [Amounts]) -> Amounts {
        amounts.reduce(into: [:]) { $0.merge($1, uniquingKeysWith: +) }
    }

    private static func lacking(_ needs: Amounts, in free: Amounts) -> String? {
        needs.filter { $0.value > free[$0.key] ?? 0 }.keys.min()
    }
}
