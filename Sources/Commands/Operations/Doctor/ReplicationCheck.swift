internal import HealthModel
internal import HealthPolicy

/// Whether each replica could take over, by what the resource agents report.
struct ReplicationCheck {
    let view: ClusterView

    func diagnoses() -> [Diagnosis] { view.replicated.flatMap(replication) }

    private func replication(of resource: ReplicatedResource) -> [Diagnosis] {
        let sources = view.resources.filter { $0.id == resource.primitive && $0.isWorkload }.flatMap(\.nodes)
        guard !sources.isEmpty else { return [] }
        return view.serving.filter { !sources.contains($0.name) }.compactMap { target in
            guard let (verdict, evidence) = ReplicationReadiness.of(resource, on: target, at: view.observedAt) else {
                return nil
            }
            if verdict == .yes { return Diagnosis(.ok, "replication", resource.id, "\(resource.id): \(evidence).") }
            return Diagnosis(
                verdict == .no ? .fail : .warn, "replication", resource.id,
                "\(resource.id) will not be moved until its replica is known to be in sync: \(evidence).",
                run: [resource.device.map { "drbdadm status \($0.shellWord)" } ?? "crm_mon -1 --show-node-attributes"])
        }
    }
}
