internal import HealthModel

/// The two questions around maintenance that a status answers about a node.
package enum MaintenanceCheck {
    /// Why `name` must not be shut down now; nil if it may.
    package static func powerOffRisk(of name: String, in status: StatusDocument) -> String? {
        let cluster: ClusterDocument = status.cluster
        guard cluster.reachable else { return "the cluster is unreachable" }
        guard let node = cluster.nodes.first(where: { $0.name == name }) else { return "it is not in this cluster" }
        let active: [String] = cluster.resources.filter { $0.nodes.contains(name) && !$0.agent.hasPrefix("stonith:") }
            .map(\.id)
        guard active.isEmpty else { return "it still runs \(active.joined(separator: ", "))" }
        guard node.standby else { return "it is not drained" }
        guard cluster.quorate else { return "the cluster has no quorum" }
        guard cluster.nodes.contains(where: { $0.online && !$0.unclean && !$0.standby }) else {
            return "no other node can run services"
        }
        if let replica = status.replicas?.first(where: { $0.isSource == (name == status.node) }) {
            return "it has the only current copy of \(replica.name)"
        }
        if let replica: ReplicaState = unreadReplica(in: status) {
            return "it may have the only current copy of a device: \(replica.evidence)"
        }
        // A device that Pacemaker does not manage stays up in standby, and may serve a peer that has lost its disk.
        for replica in status.replicas ?? [] where replica.sync == .outOfSync {
            let isPeerCurrent: Bool = replica.isPeerCurrent == true
            if name == status.node ? !isPeerCurrent : isPeerCurrent {
                return "it may have the only current copy of \(replica.name)"
            }
        }
        return node.quorumRisk ?? node.drainRisk
    }

    /// Not one that is unknown only because Pacemaker has just taken it down.
    private static func unreadReplica(in status: StatusDocument) -> ReplicaState? {
        let isProbeSilent: Bool = status.assessment.senses.contains { $0.probe == "disk" && $0.freshness != .fresh }
        return status.replicas?.first { $0.sync == .unknown && ($0.isPrimary == nil || isProbeSilent) }
    }

    /// What `undrain --wait` still waits for; nil once `name` is online and its data is current.
    package static func pendingReturn(of name: String, in status: StatusDocument) -> String? {
        guard let node = status.cluster.nodes.first(where: { $0.name == name }) else {
            return "the cluster is unreachable"
        }
        guard node.online, !node.unclean else { return "\(name) is offline" }
        guard !node.standby else { return "\(name) is in standby" }
        if let replica = status.replicas?.first(where: { $0.sync == .outOfSync }) ?? unreadReplica(in: status) {
            return "\(replica.name): \(replica.evidence)"
        }
        if let pending = status.pendingReplicas?[name] { return pending }
        for source in status.cluster.nodes where source.name != name {
            guard let check = status.check(.replicaInSync, forLeaving: source.name) else {
                return "the daemon does not report replication; run systemctl restart forewarnd"
            }
            if check.verdict != .yes { return check.evidence }
        }
        return status.cluster.transition == .idle ? nil : "Pacemaker is still starting resources"
    }
}
