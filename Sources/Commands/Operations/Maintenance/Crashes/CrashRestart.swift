internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import HealthPolicy
internal import LinuxAccess

/// `restart_after_crash`: powers a crashed node on, and keeps it in standby until it is healthy.
struct CrashRestart {
    private static let unreadable: String = "the cluster could not be read"
    private static let bootTime: Duration = .seconds(1800)

    let node: String
    let watch: StatusWatch
    let cluster: ClusterAccess

    /// Why that fencing was no crash, which only root can find out; nil if it was one.
    func doubt(aboutFencingAt time: Int64) async -> String? {
        let cause: String? = await FencingCause.find(of: node, completed: time)
        guard let isCrash: Bool = try? await cluster.wasFencedByScheduler(node, at: time) else {
            return Self.unreadable
        }
        return isCrash && cause?.contains("termination was requested") != true ? nil : "it was powered off on purpose"
    }

    /// Why the node stays off after all, by a reading of this moment; nil if it may be restarted.
    func obstacle(afterFencingAt time: Int64) async -> String? {
        if let doubt: String = await doubt(aboutFencingAt: time) { return doubt }
        guard let status: StatusDocument = try? await watch.client.status(),
            let cib: CIBReading = try? await cluster.read()
        else { return Self.unreadable }
        return Self.obstacle(of: node, fencedAt: time, status, cib, now: Int64(WallClock.now()))
    }

    static func obstacle(of node: String, fencedAt: Int64, _ status: StatusDocument, _ cib: CIBReading, now: Int64)
        -> String?
    {
        let member: NodeDocument? = status.cluster.nodes.first { $0.name == node }
        let peer: PeerDocument? = status.peer.first { $0.node == node }
        return RestartConditions(
            mode: status.mode, isHeld: status.hold != nil || status.peer.contains { $0.held == true },
            isClusterInMaintenance: status.cluster.maintenance,
            isOff: member?.online == false && member?.unclean == false,
            isOutOfService: cib.isInStandby(node) || member?.maintenance == true,
            wasEvacuated: cib.isMarked(node) || peer?.rung?.isEvacuation == true,
            wouldLoseWrites: !OverwrittenCopies.warnings(about: node, in: cib).isEmpty, fencedAt: fencedAt,
            restartedAt: cib.lastRestart(of: node), now: now
        ).obstacle
    }

    /// - Returns: what became of it, as a sentence.
    func run(afterFencingAt fencedAt: Int64) async -> String {
        let now: Int64 = Int64(WallClock.now())
        let mark: StandbyMark = StandbyMark(
            owner: StandbyMark.owner(ofPerson: "restart_after_crash"), reason: "crash", since: now, until: nil,
            id: String(now, radix: 16))
        do {
            // First, so that a restart that fails halfway counts too.
            try await cluster.setPermanent(CrashReport.restartAttribute, to: "\(now)", of: node)
            guard try await cluster.enterStandby(node, mark: mark) else {
                return "It is not restarted: it could not be put in standby."
            }
            do { try await cluster.powerOn(node) } catch {
                _ = try await cluster.liftStandby(node, mark: mark)
                return "Its restart failed. \(error)"
            }
            var isFencedAgain: Bool = false
            let status: StatusDocument? = try? await watch.wait(Self.bootTime, remedy: "") { status in
                let last: FencingRecord? = status.cluster.nodes.first { $0.name == node }?.lastFencing
                isFencedAgain = last?.succeeded == true && last?.completed != fencedAt
                let isJudged: Bool = status.peer.contains {
                    $0.node == node && $0.freshness == .fresh && $0.health != .unknown
                }
                return isJudged || isFencedAgain ? nil : "\(node) has not reported its health"
            }
            if try await !cluster.read().onlineMembers.contains(node) || isFencedAgain {
                // It is a fenced node like any other now, for which the next step is recover.
                _ = try await cluster.liftStandby(node, mark: mark)
                return "It was powered on, but has not come back."
            }
            guard let status, !status.peer.contains(where: { $0.node == node && $0.health == .red }) else {
                return "It was restarted, but is not known to be healthy, and stays drained."
            }
            guard status.hold == nil, !status.peer.contains(where: { $0.held == true }) else {
                return "It was restarted, but stays drained because of a hold."
            }
            let outcome: ActionOutcome = try await cluster.liftStandby(node, mark: mark)
            return "It was restarted." + (outcome.succeeded ? "" : " \(outcome.message)")
        } catch {
            return "Its restart is unfinished. \(error)"
        }
    }
}
