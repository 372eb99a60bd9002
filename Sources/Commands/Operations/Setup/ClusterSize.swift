internal import Cluster

/// The number of Corosync members that setup accepts.
enum ClusterSize {
    static let limit: Int = 16

    static func requireSupported(_ count: Int) throws(OperationsError) {
        guard count > limit else { return }
        throw OperationsError(
            "Forewarn supports at most \(limit) cluster nodes, not \(count). Split the cluster, or delete nodes that no longer "
                + "exist with crm_node --force --remove NAME. Pacemaker Remote and guest nodes do not count.")
    }
}

extension CIBReading {
    /// More than a pair.
    var isLarge: Bool { memberNames.count > 2 }

    /// For a sentence.
    var everyNode: String { isLarge ? "every node" : "both nodes" }

    /// With no-quorum-policy=ignore a partition without quorum fences and runs services too.
    var respectsQuorum: Bool { options["no-quorum-policy"]?.lowercased() != "ignore" }
}
