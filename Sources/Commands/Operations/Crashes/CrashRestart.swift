internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `restart_after_crash`: powers a crashed node on, and keeps it in standby until it is healthy.
struct CrashRestart {
    /// A permanent attribute of the crashed node, so that every survivor counts the same restarts.
    private static let attribute: String = "forewarn-restarted-at"
    /// Seconds after the fencing. Later, an operator may have begun to work on the node.
    private static let latest: Int64 = 600
    private static let bootTime: Duration = .seconds(1800)

    let node: String
    let local: String
    let watch: StatusWatch
    let cluster: ClusterAccess

    /// Why the node stays off; nil if it may be restarted.
    func obstacle(after report: CrashReport) async -> String? {
        guard report.state == .clean else { return "its hardware may be faulty" }
        do {
            let (status, cib): (StatusDocument, CIBReading) = (
                try await watch.client.status(), try await cluster.read()
            )
            let cause: String? = await FencingCause.find(of: node, completed: report.fencedAt)
            let isCrash: Bool = try await cluster.wasFencedByScheduler(node, at: report.fencedAt)
            guard isCrash, cause?.contains("termination was requested") != true else {
                return "it was powered off on purpose"
            }
            return Self.obstacle(of: node, fencedAt: report.fencedAt, status, cib, now: Int64(WallClock.now()))
        } catch {
            return "the cluster could not be read"
        }
    }

    static func obstacle(of node: String, fencedAt: Int64, _ status: StatusDocument, _ cib: CIBReading, now: Int64)
        -> String?
    {
        let member: NodeDocument? = status.cluster.nodes.first { $0.name == node }
        let peer: PeerDocument? = status.peer.first { $0.node == node }
        let last: Int64? = cib.permanentAttributes(of: node)[attribute].flatMap { Int64($0) }
        let obstacles: [(holds: Bool, text: String)] = [
            (AgentMode(rawValue: status.mode) != .act, "the mode is \(status.mode)"),
            (member?.online != false || member?.unclean == true, "it is not known to be off"),
            (cib.isInStandby(node) || member?.maintenance == true, "it is out of service"),
            (
                cib.isMarked(node) || [.evacuate, .standby, .powerOff].contains(peer?.rung),
                "it was evacuated for a fault"
            ),
            (status.hold != nil || peer?.held == true, "a node is on hold"),
            (status.cluster.maintenance, "the cluster is in maintenance mode"),
            (now - fencedAt > latest, "its fencing is more than ten minutes ago"),
            (last.map { now - 86_400 < $0 } == true, "it was restarted within the last day"),
            (
                !OverwrittenCopies.warnings(about: node, in: cib).isEmpty,
                "Redis would overwrite writes that only it has"
            ),
        ]
        return obstacles.first(where: \.holds)?.text
    }

    /// - Returns: what became of it, as a sentence.
    func run(afterFencingAt fencedAt: Int64) async -> String {
        let now: Int64 = Int64(WallClock.now())
        let mark: StandbyMark = StandbyMark(
            owner: StandbyMark.owner(ofPerson: "restart_after_crash"), reason: "crash", since: now, until: nil,
            id: String(now, radix: 16))
        do {
            // First, so that a restart that fails halfway counts too.
            try await cluster.setPermanent(Self.attribute, to: "\(now)", of: node)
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
