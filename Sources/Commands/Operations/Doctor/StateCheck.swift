internal import HealthModel
internal import HealthPolicy

/// The present state of nodes, fence devices and replicas.
struct StateCheck {
    let view: ClusterView
    /// Tests that this node's fencer has just made.
    let tests: [FencingTest]

    func diagnoses() -> [Diagnosis] {
        cluster + view.nodes.compactMap(availability) + view.nodes.compactMap(fencing)
            + view.replicated.flatMap(replication)
    }

    private var cluster: [Diagnosis] {
        var found: [Diagnosis] = []
        if view.nodes.count < 2 || !view.quorate {
            let cause = view.nodes.count < 2 ? "has only one node" : "has no quorum"
            found.append(
                Diagnosis(
                    .fail, "cluster", "", "The cluster \(cause), so nothing can fail over.",
                    run: [view.nodes.count < 2 ? "forewarn setup" : "corosync-quorumtool -s"]))
        }
        if view.maintenanceMode {
            found.append(
                Diagnosis(
                    .fail, "cluster", "", "maintenance-mode or stop-all-resources is set, so nothing fails over.",
                    set: ["maintenance-mode", "stop-all-resources"].map { ClusterSetting(.option, $0, "false") }))
        }
        return found
    }

    private func availability(of node: NodeView) -> Diagnosis? {
        func failure(_ state: String, _ command: String) -> Diagnosis {
            Diagnosis(.fail, "node", node.name, "\(node.name) is \(state) and cannot take over.", run: [command])
        }
        let name = node.name.shellWord
        if !node.online || node.unclean { return failure("offline", "systemctl start pacemaker   # on \(name)") }
        if node.maintenance { return failure("in maintenance", "crm_attribute -N \(name) -n maintenance --delete") }
        guard node.standby else { return nil }
        return switch node.standbyMark?.owner {
        case nil: failure("in standby", "crm_standby -N \(name) --delete")
        case StandbyMark.agentOwner: failure("evacuated", "forewarn clear \(name)   # after the repair")
        default: failure("drained", "forewarn undrain \(name)")
        }
    }

    private func fencing(of node: NodeView) -> Diagnosis? {
        let paths = view.fencePaths.filter { $0.target == node.name }
        guard view.stonithEnabled, !paths.isEmpty else { return nil }
        let test = tests.first { $0.target == node.name }
        let failed = (test?.failures ?? []).map { (device: $0.device, cause: $0.failure ?? "") }
        let problems = failed.isEmpty ? paths.filter { !$0.proved }.map { ($0.device, $0.evidence) } : failed
        guard !problems.isEmpty else { return Diagnosis(.ok, "fencing", node.name, "\(node.name) can be fenced.") }
        let works = test?.works != false && paths.fencingLevels(\.level).contains { $0.allSatisfy(\.proved) }
        let consequence = works ? "has lost one of its fence devices" : "may not be fenceable, which blocks failover"
        return Diagnosis(
            works ? .warn : .fail, "fencing", node.name,
            "\(node.name) \(consequence). " + problems.map { "\($0.device): \($0.cause)" }.joined(separator: "; "),
            run: ["forewarn test-fence \(node.name.shellWord)   # on the other node"]
                + problems.map { "crm_resource --cleanup --resource \($0.device.shellWord)" })
    }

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
