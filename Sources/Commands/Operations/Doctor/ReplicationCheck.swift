internal import Cluster
internal import HealthModel
internal import HealthPolicy

/// Whether each replica could take over, by what the resource agents report.
struct ReplicationCheck {
    let view: ClusterView
    var lacksReplicationLink: Bool = false

    func diagnoses() -> [Check] { view.replicated.flatMap { replication(of: $0) + deadLink(of: $0) } }

    /// The workload of a node that stays there, because it needs a resource without a replica in sync.
    func heldBack(on node: String) -> [String] {
        let held: [ReplicatedResource] = view.replicated.filter { resource in
            let verdicts: [GateAnswer.Verdict] = targets(of: resource).compactMap { verdict(of: resource, on: $0)?.0 }
            return sources(of: resource).contains(node) && !verdicts.isEmpty && !verdicts.contains(.yes)
        }
        return DecisionEngine.workload(on: node, in: view).filter { workload in
            held.contains { $0.dependents == nil || $0.isNeeded(by: workload) }
        }.map(\.id).sorted()
    }

    private func sources(of resource: ReplicatedResource) -> [String] {
        view.resources.filter { $0.id == resource.primitive && $0.isWorkload }.flatMap(\.nodes)
    }

    private func targets(of resource: ReplicatedResource) -> [NodeView] {
        let sources: [String] = sources(of: resource)
        guard !sources.isEmpty else { return [] }
        let others: [NodeView] = view.serving.filter { !sources.contains($0.name) }
        // Not every node of a larger cluster holds a replica.
        let holders: [String] = view.resources.filter { $0.id == resource.primitive }.flatMap(\.nodes)
        return others.contains { holders.contains($0.name) } ? others.filter { holders.contains($0.name) } : others
    }

    private func verdict(of resource: ReplicatedResource, on target: NodeView, afterLinkLoss: Bool = false)
        -> (GateAnswer.Verdict, String)?
    {
        ReplicationReadiness.of(resource, on: target, at: view.observedAt, afterLinkLoss: afterLinkLoss)
    }

    private func replication(of resource: ReplicatedResource) -> [Check] {
        let targets: [NodeView] = targets(of: resource)
        let hasReplica: Bool = targets.contains { verdict(of: resource, on: $0)?.0 == .yes }
        return targets.compactMap { target in
            guard let (verdict, evidence) = verdict(of: resource, on: target) else { return nil }
            if verdict == .yes { return Check(.ok, .replication, resource.id, "\(resource.id): \(evidence).") }
            // A node's own probe may know more about DRBD than its promotion score says.
            let isOpen: Bool = hasReplica || verdict == .unknown && resource.device != nil
            return Check(
                isOpen ? .warn : .fail, .replication, resource.id,
                "\(resource.id) will not be moved\(hasReplica ? " to \(target.name)" : "") until its replica is known to be in sync: \(evidence).",
                affects: verdict == .no ? .both : .evacuation, run: [remedy(for: resource, on: target)])
        }
    }

    private func remedy(for resource: ReplicatedResource, on target: NodeView) -> ShellCommand {
        if let device = resource.device { return "drbdadm status \(device.shellWord)" }
        guard let id = resource.primitive, resource.kind == .promotableClone, resource.syncCondition == nil,
            let kind = DatabaseKind(type: resource.agent?.split(separator: ":").last.map(String.init)),
            kind.isGuarded, kind.engine != .postgreSQL,
            target.attributes["\(id)-lag-status"] == nil, target.attributes["master-\(id)"] != nil,
            !view.resources.contains(where: { $0.id == "\(id)-lag" })
        else { return "crm_mon -1 --show-node-attributes" }
        return
            "pcs resource create \(id.shellWord)-lag ocf:forewarn:replica-lag resource=\(id.shellWord) op stop on-fail=block clone"
    }

    private func deadLink(of resource: ReplicatedResource) -> [Check] {
        let current: [NodeView] = targets(of: resource).filter { verdict(of: resource, on: $0)?.0 == .yes }
        guard lacksReplicationLink, !current.isEmpty,
            !current.contains(where: { verdict(of: resource, on: $0, afterLinkLoss: true)?.0 == .yes })
        else { return [] }
        return [
            Check(
                .warn, .replicationLink, resource.id,
                "If the primary's service link dies, \(resource.id) stays where it is and serves nobody: replication may use that "
                    + "link too, and a move could lose the last commits. Replicate over another link, and name it in nic.replication.",
                affects: .evacuation)
        ]
    }
}
