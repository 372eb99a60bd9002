internal import HealthModel
internal import HealthPolicy

/// Whether each replica could take over, by what the resource agents report.
struct ReplicationCheck {
    let view: ClusterView

    func diagnoses() -> [Diagnosis] { view.replicated.flatMap(replication) }

    private func replication(of resource: ReplicatedResource) -> [Diagnosis] {
        let sources = view.resources.filter { $0.id == resource.primitive && $0.isWorkload }.flatMap(\.nodes)
        guard !sources.isEmpty else { return [] }
        var targets: [NodeView] = view.serving.filter { !sources.contains($0.name) }
        // Not every node of a larger cluster holds a replica.
        let holders: [String] = view.resources.filter { $0.id == resource.primitive }.flatMap(\.nodes)
        if targets.contains(where: { holders.contains($0.name) }) { targets.removeAll { !holders.contains($0.name) } }
        let hasReplica: Bool = targets.contains {
            ReplicationReadiness.of(resource, on: $0, at: view.observedAt)?.0 == .yes
        }
        return targets.compactMap { target in
            guard let (verdict, evidence) = ReplicationReadiness.of(resource, on: target, at: view.observedAt) else {
                return nil
            }
            if verdict == .yes { return Diagnosis(.ok, "replication", resource.id, "\(resource.id): \(evidence).") }
            return Diagnosis(
                verdict == .no && !hasReplica ? .fail : .warn, "replication", resource.id,
                "\(resource.id) will not be moved\(hasReplica ? " to \(target.name)" : "") until its replica is known to be in sync: \(evidence).",
                run: [resource.device.map { "drbdadm status \($0.shellWord)" } ?? "crm_mon -1 --show-node-attributes"])
        }
    }
}
