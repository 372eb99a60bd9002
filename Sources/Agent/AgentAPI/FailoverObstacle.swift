internal import HealthModel

/// One reason why failover or fencing would not work now.
struct FailoverObstacle {
    let summary: String
    let message: String
    var isPlanned: Bool = false

    /// Most fundamental first, and without those that merely follow from an earlier one.
    static func all(in status: StatusDocument) -> [FailoverObstacle] {
        let alarms: [FailoverObstacle] = status.typedAlarms.filter { $0.severity == .critical }.map {
            FailoverObstacle(summary: "a critical alarm is active", message: $0.message)
        }
        guard status.cluster.reachable else {
            let remedy: String = "Check systemctl status pacemaker corosync forewarn-actuator."
            return [obstacle("the cluster is unreachable", remedy)] + alarms
        }
        // A third node in standby only provides a vote.
        let active: [NodeDocument] = status.cluster.nodes.filter { !$0.standby }
        let nodes: [NodeDocument] = active.count >= 2 ? active : status.cluster.nodes
        var found: [FailoverObstacle] = cluster(status.cluster)
        found += nodes.compactMap { membership($0) ?? health(of: $0.name, status) }
        let areNodesReady: Bool = found.isEmpty
        found += nodes.compactMap { node in
            // A node that left cleanly needs no fencing, and it was the one to monitor its peer's device.
            guard nodes.allSatisfy({ $0.unclean || $0.online && !$0.standby }) else { return nil }
            return status.fencingProblem(of: node.name).map {
                obstacle(
                    "\(node.name) cannot be fenced", detail: $0, "Run forewarn test-fence \(node.name) on its peer.")
            }
        }
        found += holds(status)
        if areNodesReady { found += resources(status.cluster) + nodes.compactMap { gate(of: $0.name, status) } }
        found += alarms
        if found.isEmpty, status.readiness == nil {
            return [obstacle("the daemon is too old to report readiness", "Run systemctl restart forewarnd.")]
        }
        return found
    }

    private static func cluster(_ cluster: ClusterDocument) -> [FailoverObstacle] {
        var found: [FailoverObstacle] = []
        if !cluster.quorate { found.append(obstacle("the cluster has no quorum", "Check corosync-quorumtool -s.")) }
        if cluster.nodes.count < 2 { found.append(obstacle("the cluster has no second node", "Add one.")) }
        if cluster.maintenance {
            found.append(obstacle("the cluster is in maintenance mode", "Pacemaker moves nothing.", isPlanned: true))
        }
        return found
    }

    private static func membership(_ node: NodeDocument) -> FailoverObstacle? {
        let name: String = node.name
        if node.unclean {
            return obstacle("\(name) is lost and not fenced yet", "See stonith_admin --history \(name).")
        }
        if node.standby, let owner = node.standbyOwner {
            guard owner != StandbyMark.agentOwner else {
                return obstacle(
                    "\(name) is out of service", detail: node.standbyReason, "Repair it, then run forewarn clear there."
                )
            }
            return obstacle(
                "\(name) is drained",
                detail: "\(node.standbyReason ?? "maintenance"), by \(StandbyMark.displayName(ofOwner: owner))",
                "Run forewarn undrain \(name) when the work is done.", isPlanned: true)
        }
        if !node.online { return obstacle("\(name) is offline", "Check its power, then start Pacemaker there.") }
        if node.standby {
            return obstacle("\(name) is in standby", "End it with crm_standby -N \(name) -D.", isPlanned: true)
        }
        return node.maintenance
            ? obstacle("\(name) is in maintenance", "Pacemaker moves nothing.", isPlanned: true) : nil
    }

    private static func health(of name: String, _ status: StatusDocument) -> FailoverObstacle? {
        let peer: PeerDocument? = status.peer.first { $0.node == name }
        let isLocal: Bool = name == status.node
        guard isLocal || peer?.freshness == .fresh else {
            return obstacle("the agent on \(name) is not reporting", "Check systemctl status forewarnd there.")
        }
        let remedy: String = "Run forewarn explain\(isLocal ? "" : " there") for details."
        switch peer?.health ?? status.health {
        case .red: return obstacle("\(name) is unhealthy", remedy)
        case .unknown: return obstacle("the health of \(name) is unknown", remedy)
        case .green, .yellow:
            let isEvacuated: Bool = [.evacuate, .standby, .powerOff].contains(isLocal ? status.rung : peer?.rung)
            return isEvacuated ? obstacle("\(name) is still evacuated", remedy) : nil
        }
    }

    private static func holds(_ status: StatusDocument) -> [FailoverObstacle] {
        let own: [FailoverObstacle] = [status.hold].compactMap(\.self).map { hold in
            let end: String = hold.remainingMilliseconds.map { ", for another \(AgeText.words($0))" } ?? ""
            return obstacle(
                "\(status.node) is on hold", detail: "\(hold.reason), by \(hold.owner)\(end)",
                "Run forewarn unhold to allow automatic moves.", isPlanned: true)
        }
        return own
            + status.peer.filter { $0.held == true }.map {
                obstacle(
                    "\($0.node) is on hold", "Run forewarn unhold there to allow automatic moves.", isPlanned: true)
            }
    }

    private static func resources(_ cluster: ClusterDocument) -> [FailoverObstacle] {
        cluster.resources.filter { $0.workload && $0.disabled != true }.compactMap { resource in
            if resource.failed { return obstacle("\(resource.id) has failed", "See crm_mon -1rf.") }
            if !resource.managed {
                return obstacle("\(resource.id) is unmanaged", "Pacemaker does not move it.", isPlanned: true)
            }
            let isDown: Bool = resource.nodes.isEmpty && cluster.transition == .idle
            return isDown ? obstacle("\(resource.id) is not running", "See crm_mon -1rf.") : nil
        }
    }

    private static func gate(of name: String, _ status: StatusDocument) -> FailoverObstacle? {
        guard !status.workload(on: name).isEmpty,
            let check = status.readiness?[name]?.first(where: {
                $0.verdict != .yes && $0.question != "fence-path-proved"
            })
        else { return nil }
        guard ["move-interval", "budget"].contains(check.question) else {
            return obstacle("\(name) cannot be evacuated", detail: check.evidence, "Run forewarn doctor.")
        }
        return obstacle(
            "evacuation of \(name) is rate-limited", detail: check.evidence,
            "Failover after a crash and forewarn drain still work.", isPlanned: true)
    }

    private static func obstacle(
        _ summary: String, detail: String? = nil, _ remedy: String, isPlanned: Bool = false
    ) -> FailoverObstacle {
        let cause: String = summary + (detail.map { ": \($0)" } ?? "")
        return FailoverObstacle(summary: summary, message: "\(cause.asSentence) \(remedy)", isPlanned: isPlanned)
    }
}

extension String {
    /// Ends with exactly one full stop.
    var asSentence: String { hasSuffix(".") ? self : self + "." }
}
