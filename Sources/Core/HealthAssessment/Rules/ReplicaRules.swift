internal import HealthModel

/// Replicated devices. A replica that is behind forbids a move; only a disk that is lost below one in use causes one.
package enum ReplicaRules {
    private static let source = "drbdsetup(8): connection, disk and replication states"

    package static let disconnected = RuleName.replicaDisconnected
    package static let outOfSync = "replica.out-of-sync"
    package static let behind = RuleName.replicaBehind
    package static let suspended: String = "replica.suspended"
    /// What says that two copies differ, and nothing against the node.
    package static let ofCatchingUp: Set<String> = [disconnected, outOfSync, behind]

    static let rows: [MeasurementRule] = [
        ArrayRules.row(
            disconnected, .degraded, [.replica], .says(.replicaDisconnected), family: "replica", rank: 3,
            advice: "Check the replication link and the peer's DRBD; until it is connected nothing can be moved there.",
            source: source),
        ArrayRules.row(
            behind, .degraded, [.replica], .says(.resyncTarget), family: "replica", rank: 2,
            advice: "Keep the peer running until the resynchronisation ends; it has the only current copy.",
            source: source),
        ArrayRules.row(
            outOfSync, .degraded, [.replica], .says(.replicaOutOfSync), family: "replica", rank: 1,
            advice: "Wait for the resynchronisation to end; until then nothing can be moved to the peer.",
            source: source),
        ArrayRules.row(
            "replica.primary-diskless", .failing, [.replica], .all([.says(.replicaDiskless), .says(.replicaPrimary)]),
            family: "replica.disk", rank: 2,
            advice: "Replace the backing disk; all I/O of the workload now goes over the network.",
            source: source),
        ArrayRules.row(
            "replica.diskless", .degraded, [.replica], .says(.replicaDiskless), family: "replica.disk", rank: 1,
            advice: "Replace the backing disk; this node has no local copy.", source: source),
        ArrayRules.row(
            suspended, .degraded, [.replica], .says(.replicaSuspended), family: "replica.io", rank: 1,
            advice: "Find out why its writes are suspended (fencing, quorum) and resume them.", source: source),
        ArrayRules.row(
            "replica.client-disconnected", .advisory, [.replica], .says(.replicaClientDisconnected),
            family: "replica.client", rank: 1,
            advice: "Reconnect the diskless peer; without a tiebreaker, DRBD may lose quorum when a node fails.",
            source: source),
    ]
}
