package import HealthModel

/// With several targets a replicated resource needs one that is in sync, and must go to no other.
package struct ReplicaTargets {
    /// By resource and target: why it must not go there.
    private(set) var stale: [String: [String: String]] = [:]
    private let view: ClusterView

    init(_ keeper: GateKeeper) {
        view = keeper.view
        guard keeper.targets.count > 1 else { return }
        let leaving: [String?] = view.workload(on: keeper.source).flatMap { [$0.id, $0.clone] }
        for resource in view.replicated where !resource.liesOnAnother && leaving.contains(resource.id) {
            for target in keeper.targets {
                guard let verdict = keeper.replica(of: resource, on: target.node), verdict.verdict != .yes else {
                    continue
                }
                stale[resource.id, default: [:]][target.node] = "\(resource.id): \(verdict.evidence)"
            }
        }
    }

    func objection(to move: DrainMove) -> String? {
        guard !stale.isEmpty else { return nil }
        let clone: String? = view.resources.first { $0.id == move.resource }?.clone
        return stale[move.resource]?[move.to] ?? clone.flatMap { stale[$0]?[move.to] }
    }

    /// Why a replica on `node` is not current yet; nil if all are. Of several PostgreSQL standbys only one is synchronous.
    package static func pending(on node: NodeView, in view: ClusterView) -> String? {
        for resource in view.replicated
        where view.resources.contains(where: {
            $0.clone == resource.id && $0.role == "Unpromoted" && $0.nodes == [node.name]
        }) {
            guard node.attributes["\(resource.primitive ?? resource.id)-data-status"]?.hasPrefix("STREAMING") != true,
                let result = ReplicationReadiness.of(resource, on: node, at: view.observedAt), result.verdict != .yes
            else { continue }
            return "\(resource.id): \(result.evidence)"
        }
        return nil
    }
}
