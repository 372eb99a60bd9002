internal import HealthModel

/// Pacemaker's scheduler: each service goes to the node with the highest score.
struct ModelScheduler {
    private let model: ClusterModel
    /// The `node-health-base` that goes with an operator's own health attributes.
    private let base: Int

    init(_ model: ClusterModel) {
        self.model = model
        base = model.nodes.contains { $0.otherHealth != 0 } ? 100_000 : 0
    }

    func isAvailable(_ node: ClusterModel.Node) -> Bool {
        node.online && !node.unclean && !node.pending && !node.maintenance && !node.standby && health(of: node) >= 0
    }

    func places() -> [ClusterModel.Places] {
        guard model.quorate, !model.maintenance else { return model.services.map(\.places) }
        let available: [ClusterModel.Node] = model.nodes.filter(isAvailable)
        var placed: [ClusterModel.Places] = []
        for service in model.services { placed.append(place(service, among: available, after: placed)) }
        return placed
    }

    private func health(of node: ClusterModel.Node) -> Int { base + node.otherHealth }

    private func place(
        _ service: ClusterModel.Service, among available: [ClusterModel.Node], after placed: [ClusterModel.Places]
    )
        -> ClusterModel.Places
    {
        // What runs on an unclean node stays there, as far as anybody knows, until the node is fenced.
        let isFrozen: Bool = model.nodes.contains { $0.name == service.at && ($0.unclean || $0.maintenance) }
        guard service.isManaged, service.guest?.failedMigration == nil, !isFrozen else { return service.places }
        let allowed: [ClusterModel.Node] = available.filter { service.bans[$0.name] == nil }
        guard service.kind != .clone else { return ClusterModel.Places(instances: allowed.map(\.name)) }
        let taken: String? = zip(model.services, placed).first { $0.0.id == service.apart }?.1.at
        var best: (node: String, rank: (Int, Int, Int, Int))?
        for node in allowed where node.name != taken && !service.failsOn.contains(node.name) {
            guard service.kind != .promotable || service.promotionScores[node.name] ?? 0 > 0 else { continue }
            let (points, stays): (Int, Int) = (score(of: service, on: node), service.at == node.name ? 1 : 0)
            // A tie goes to the present node; at a score of 0, to the node with fewer services first.
            let rank: (Int, Int, Int, Int) = (
                points, points > 0 ? stays : 0, -placed.count { $0.at == node.name }, stays
            )
            if best.map({ rank > $0.rank }) ?? true { best = (node.name, rank) }
        }
        return ClusterModel.Places(at: best?.node, instances: service.kind == .promotable ? allowed.map(\.name) : [])
    }

    private func score(of service: ClusterModel.Service, on node: ClusterModel.Node) -> Int {
        let stickiness: Int = service.at == node.name ? service.stickiness : 0
        guard stickiness < ClusterModel.infinity, service.prefers[node.name] == nil else {
            return ClusterModel.infinity
        }
        let promotion: Int = service.promotionScores[node.name] ?? 0
        var sum: Int = health(of: node) + stickiness + promotion
        for preference in model.preferences
        where preference.service == service.id && preference.node == node.name
            && promotion >= preference.promotionScore ?? .min
        {
            sum += preference.score
        }
        return min(sum, ClusterModel.infinity)
    }
}
