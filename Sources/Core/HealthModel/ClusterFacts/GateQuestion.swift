/// The questions that must all be answered yes before a workload is moved.
package enum GateQuestion: String, Codable, Sendable, CaseIterable {
    case clusterReachable = "cluster-reachable"
    case quorate
    case notInMaintenance = "not-in-maintenance"
    case noTransition = "no-transition"
    case peerOnline = "peer-online"
    case peerAgentFresh = "peer-agent-fresh"
    case peerBetter = "peer-better"
    /// What calls for the move is this node's own, and not what the peer suffers from as well.
    case notEnvironment = "not-environment"
    case replicaInSync = "replica-in-sync"
    /// The link that carries replication works, as far as this node sees.
    case replicationLinkHealthy = "replication-link-healthy"
    case fencePathProved = "fence-path-proved"
    case moveInterval = "move-interval"
    case budget
    /// With more than two nodes: not too many of them are evacuated already.
    case evacuatedShare = "evacuated-share"
    case noHold = "no-hold"
    /// What calls for the move was bad at its newest reading: nothing begins for what is getting better. Said only where it
    /// is not so.
    case causeStands = "cause-stands"
    /// `crm_simulate` says that everything that can move runs on a peer afterwards, and that nothing stops.
    case everythingMoves = "everything-moves"
    /// The target's libvirt can take every guest that moves.
    case targetReady = "target-ready"
    /// A failed live migration would leave the guest running.
    case migrationSafe = "migration-safe"
    /// No storage stops under a guest that the cluster does not move. Said only where it is not so.
    case outsideGuestsSafe = "outside-guests-safe"
    /// No drive of the source or the target has stalled. Asked only while one has.
    case storageResponds = "storage-responds"
    /// For the power-off of a hung node: its agent was running, in mode act and without a hold.
    case peerConsents = "peer-consents"
    /// For a power-off: the peer carries no workload any more.
    case targetVacated = "target-vacated"
    /// For a power-off: this node is itself green.
    case selfGreen = "self-green"
    /// For a power-off: this cause has not been answered before.
    case causeNotAnswered = "cause-not-answered"
}

extension GateQuestion {
    /// What a "no" means, where its evidence is not at hand.
    package var obstacle: String {
        switch self {
        case .clusterReachable: "Pacemaker does not answer"
        case .quorate: "the cluster has no quorum"
        case .notInMaintenance: "the cluster is in maintenance mode"
        case .noTransition: "Pacemaker is busy"
        case .peerOnline: "no other node is online"
        case .peerAgentFresh: "the other node's agent is silent"
        case .peerBetter: "no other node is healthier"
        case .notEnvironment: "the other node has the same trouble"
        case .replicaInSync: "a replica is not in sync"
        case .replicationLinkHealthy: "the replication link is down"
        case .fencePathProved: "fencing is not ready"
        case .moveInterval: "the last move was too recent"
        case .budget: "the day's moves are used up"
        case .evacuatedShare: "too many nodes are evacuated"
        case .noHold: "a node is on hold"
        case .causeStands: "the latest reading was normal"
        case .everythingMoves: "a service cannot move"
        case .targetReady: "the other node cannot run a guest"
        case .migrationSafe: "a failed migration would stop a guest"
        case .outsideGuestsSafe: "a guest outside the cluster could lose its storage"
        case .storageResponds: "a drive has stalled"
        case .peerConsents: "the hung node's agent does not permit it"
        case .targetVacated: "the node still runs services"
        case .selfGreen: "the node that would fence is unhealthy"
        case .causeNotAnswered: "the node was already powered off for this fault"
        }
    }
}
