package import HealthModel
package import HealthPolicy

/// Derives the `FencingHint` of a pair. It describes the cluster as it was while the peer was still a member.
package struct FencingAdvisor: Sendable {
    /// A crash also disconnects the replicas, and they can notice it before Corosync does.
    private static let disconnectionGrace: Duration = .seconds(10)

    /// A peer's statement is missing just before the view shows its loss, and for a heartbeat after its return.
    private static let reportingGrace: Duration = .seconds(30)

    private var hint: FencingHint?
    private var hasPeerDaemon: Bool = false
    private var unreportedSince: MonotonicInstant?
    private var doubtedSince: MonotonicInstant?
    private var wasCurrent: Bool = false

    package init() {}

    /// - Parameters:
    ///   - replicas: what this node's probes report.
    ///   - isPeerReporting: without its daemon the peer withdraws nothing, and would win if this node did.
    package mutating func hint(
        view: ClusterView, statements: [NodeStatement], replicas: [ReplicaState], isPeerReporting: Bool = true,
        at now: MonotonicInstant
    ) -> FencingHint? {
        guard view.peers.count == 1, let peer = view.peers.first else { return nil }
        guard peer.online, !peer.unclean else {
            unreportedSince = nil
            return hint
        }
        unreportedSince = isPeerReporting ? nil : unreportedSince ?? now
        hasPeerDaemon = unreportedSince.map { hasPeerDaemon && $0.age(at: now) < Self.reportingGrace } ?? true
        func verdict(_ replicas: [ReplicaState]) -> GateAnswer.Verdict {
            let local: GateKeeper.Target = GateKeeper.Target(
                node: view.localNode, health: .unknown, score: nil, evacuated: false, silence: nil, ageMilliseconds: nil
            )
            return GateKeeper(
                view: view, now: now, boot: "", configuration: DecisionConfiguration(), source: peer.name,
                targets: [local], replicas: replicas
            ).replicaInSync().verdict
        }
        if verdict(replicas) == .yes {
            (wasCurrent, doubtedSince) = (true, nil)
        } else {
            let since: MonotonicInstant = doubtedSince ?? now
            doubtedSince = since
            // What the cluster records against this copy was written while the peer ran.
            if verdict([]) == .no || since.age(at: now) >= Self.disconnectionGrace { wasCurrent = false }
        }
        let places: [String] = view.resources.filter(\.isWorkload).flatMap(\.nodes)
        let isActive: Bool = places.count { $0 == view.localNode } > places.count { $0 == peer.name }
        // attrd drops a lost peer's statement before the view shows the loss.
        var addresses: [String] = hint?.peerAddresses ?? []
        if case .statement(let statement)? = statements.first(where: { $0.node == peer.name })?.reading {
            addresses = statement.addresses ?? addresses
        }
        hint = FencingHint(
            isActive ? .active : wasCurrent && Self.couldServe(view) ? .standby : .behind, peerAddresses: addresses)
        hint?.mayWithdraw = view.mayWithdrawFencing == true && hasPeerDaemon
        return hint
    }

    /// A node that would not run the peer's services must not power off a peer that may only be hidden.
    private static func couldServe(_ view: ClusterView) -> Bool {
        guard let local = view.serving.first(where: { $0.name == view.localNode }) else { return false }
        let isRefused: Bool = (view.faults ?? []).contains {
            $0.code == .crash && $0.affects == .both && $0.subject != view.localNode
        }
        return !isRefused && !local.maintenance && local.transientHealth.level?.isEvacuation != true
            && !local.permanentHealth.isMark
    }
}
