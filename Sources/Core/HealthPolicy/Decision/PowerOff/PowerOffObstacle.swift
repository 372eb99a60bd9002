import HealthModel

/// Why this node should not ask to be powered off: its data is needed, or the peer's `PowerOffGate` would refuse.
struct PowerOffObstacle {
    enum Kind {
        case onlyGoodCopy
        /// May end by itself in a moment.
        case transient
        case lasting
    }

    let kind: Kind
    let evidence: String

    private init(_ kind: Kind, _ evidence: String) { (self.kind, self.evidence) = (kind, evidence) }

    /// nil if there is none.
    init?(_ context: DecisionContext) {
        let (view, keeper) = (context.view, context.keeper)
        let checks = [
            keeper.quorate(without: context.node), keeper.notInMaintenance(), keeper.fencePathProved(to: context.node),
        ]
        // An empty node has passed no replication check, and a DRBD primary whose disk is behind reads from this one. The
        // standby stops the replica, so the check ends there.
        if !context.local.standby, let replica = [keeper.replicaInSync()].closed.first {
            self.init(.onlyGoodCopy, replica.evidence)
        } else if view.stonithAction != "off" {
            self.init(.lasting, "\(FencingOption.action.name(renamed: view.renamedFencingOptions)) is not off")
        } else if let failed = checks.closed.first {
            self.init(.transient, failed.evidence)
        } else {
            let peers = view.peers.filter { $0.online && !$0.unclean }
            let obstacles = peers.compactMap { Self.of($0, context) }
            guard obstacles.count == peers.count else { return nil }
            self = obstacles.first ?? Self(.transient, "no other node is online")
        }
    }

    /// The peers that would comply, in the order in which they are asked.
    static func willingPeers(_ context: DecisionContext) -> [String] {
        let willing: [NodeView] = context.view.peers.filter { $0.online && !$0.unclean && of($0, context) == nil }
        return NodeRing.successors(of: context.node, among: willing.map(\.name))
    }

    private static func of(_ peer: NodeView, _ context: DecisionContext) -> Self? {
        let name = peer.name
        guard let status = context.status(of: name) else {
            return Self(.transient, "the agent on \(name) sends no heartbeat")
        }
        if !status.acts { return Self(.lasting, "\(name) is in mode \(status.mode)") }
        // Pacemaker reports a joining node as in standby too.
        if peer.pending { return Self(.transient, "\(name) is still joining") }
        if peer.standby { return Self(.lasting, "\(name) is itself in standby") }
        if status.ends == true,
            !(context.configuration.environmentPlan == .consolidate && context.assessment.endsBySharedCause)
        {
            return Self(.lasting, "\(name) is about to be stopped by heat or an empty battery")
        }
        // A node is unknown for a moment while it checks a suspicion.
        if !status.isFitToFence {
            // What follows the semicolon is about the peer's own moves.
            let cause: String = status.why.map { " (\($0.prefix { $0 != ";" }))" } ?? ""
            return Self(
                status.health == .unknown ? .transient : .lasting, "\(name) is \(status.health.rawValue)\(cause)")
        }
        return status.hold == true
            ? Self(.lasting, "an operator holds \(name); forewarn unhold on \(name) lifts it") : nil
    }
}
