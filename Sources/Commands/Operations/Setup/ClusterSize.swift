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

    /// Since Pacemaker 2.1.7 `crmd` is the time at which the node came online, or 0.
    var onlineMembers: [String] {
        let states: [XMLTree] = tree.child("status")?.children("node_state") ?? []
        return memberNames.filter { name in
            states.contains { $0["uname"] == name && !["offline", "0"].contains($0["crmd"] ?? "0") }
        }
    }

    /// For a sentence.
    var everyNode: String { isLarge ? "every node" : "both nodes" }

    /// With no-quorum-policy=ignore a partition without quorum fences and runs services too.
    var respectsQuorum: Bool { options["no-quorum-policy"]?.lowercased() != "ignore" }
}
