package import HealthModel

/// Every readiness check of a running agent: those of the cluster, and those of health, holds, the gate and alarms.
package struct AgentReadiness {
    private static let unread: Check = Check(
        .readiness, .unknown, affects: .both, "the cluster has not been read yet",
        remedy: "The daemon has just started.", isPassing: true, reason: .starting)

    private let status: StatusDocument

    package init(_ status: StatusDocument) {
        self.status = status
    }

    /// Most fundamental first, and without those that merely follow from an earlier one.
    package var checks: [Check] { unresolved.map(NextSteps(status: status).resolved) }

    private var unresolved: [Check] {
        // An unhealthy node that is empty reaches the same verdict as its peers.
        let isSpare: Bool = lostSpares.contains { $0.subject == status.node }
        let alarms: [Check] = status.alarmDetails.filter {
            $0.severity == .critical && !(isSpare && $0.facts.has(.ownHealth))
        }.map(Check.init)
        if status.hasLeft == true, !status.cluster.reachable {
            let left: Check = Check(
                .readiness, subject: status.node, affects: .both, isPlanned: true,
                "\(status.node) has left the cluster for maintenance",
                remedy: "Run forewarn rejoin when the work is done.",
                commands: [ShellCommand("forewarn rejoin", on: status.node)])
            return [left] + alarms
        }
        if status.cluster.isUnread == true { return [Self.unread] + alarms }
        guard status.cluster.reachable else {
            let unreachable: Check = Check(
                .readiness, .unknown, affects: .both, "the cluster is unreachable",
                remedy: "Check systemctl status pacemaker corosync forewarn-actuator.")
            return [unreachable] + alarms
        }
        let cluster: ClusterReadiness = ClusterReadiness(status.cluster)
        let nodes: [Check] = nodeChecks(cluster)
        var found: [Check] = cluster.quorum + cluster.outages + nodes
        let obstacles: [Check] = (cluster.quorum + nodes).filter {
            $0.isObstacle && $0.affects != .crashRecovery && !isPacing($0)
        }
        let (areNodesReady, canRecover): (Bool, Bool) = (
            obstacles.isEmpty, obstacles.allSatisfy { $0.affects == .evacuation }
        )
        found +=
            cluster.fencing(paths: status.fencePaths, verdict: status.fencingVerdict) + cluster.configuration
            + holds.map(excusingSpare)
        if canRecover {
            found += cluster.takeover
            found += cluster.nodes.compactMap { gate(of: $0.name) }.filter { areNodesReady || $0.affects == .both }
        }
        return found + alarms
    }

    /// The obstacles that neither the recovery dwell nor a rate limit explains. Those two end by themselves, and delay
    /// neither crash recovery nor an urgent move.
    package var lastingObstacles: [Check] { lasting(among: checks) }

    /// What is only outstanding comes last. One missing copy of a database is one obstacle, however many checks notice it.
    func lasting(among checks: [Check]) -> [Check] {
        var awaited: Set<String> = []
        let lasting: [Check] = checks.filter { check in
            guard check.isObstacle, !isPacing(check) else { return false }
            guard let node: String = check.awaits else { return true }
            if check.code == .crash || check.reason == .gate, awaited.contains(node) { return false }
            if [.replication, .crash].contains(check.code) { awaited.insert(node) }
            return true
        }
        return lasting.filter { !isPending($0) } + lasting.filter(isPending)
    }

    /// The recovery dwell or a rate limit.
    func isPacing(_ check: Check) -> Bool {
        check.code == .readiness && check.isPlanned && check.isPassing == true
    }

    /// Whether the answer is only outstanding, as after a restart. That is no protection, but no fault either.
    package func isPending(_ check: Check) -> Bool {
        check.reason == .starting || check.reason == .awaitsPeer
    }

    /// Whether the check only repeats an alarm, or the health or absence of a node.
    package func isReportedElsewhere(_ check: Check) -> Bool {
        status.alarmDetails.contains { CheckCode($0.code) == check.code }
            || check.reason == .health || check.reason == .awaitsPeer
            || check.code == .node && !check.isPlanned
    }

    /// Nodes that can take no workload, while enough others can.
    var lostSpares: [Check] {
        guard status.cluster.nodes.count > 2 else { return [] }
        return (nodeChecks(ClusterReadiness(status.cluster)) + holds.map(excusingSpare)).filter {
            $0.verdict == .degraded
        }
    }

    /// Nodes that are unhealthy, evacuated, silent or on hold.
    package var unfitTargets: Set<String> {
        Set(
            status.cluster.nodes.map(\.name).filter { awaited($0) == nil && health(of: $0) != nil }
                + holds.map(\.subject))
    }

    private func nodeChecks(_ cluster: ClusterReadiness) -> [Check] {
        cluster.nodes.compactMap {
            cluster.membership(of: $0, alarms: status.alarmDetails) ?? health(of: $0.name).map(excusingSpare)
        }
    }

    /// An empty node is no obstacle while two others are ready. One without Forewarn is then no fault either.
    private func excusingSpare(_ check: Check) -> Check {
        let ready: Int = Set(status.cluster.nodes.filter { $0.online && !$0.unclean && !$0.standby }.map(\.name))
            .subtracting(unfitTargets).count
        guard ready >= 2, !isPending(check), status.workload(on: check.subject).isEmpty else { return check }
        var spare: Check = check
        spare.verdict = status.peer.contains { $0.node == check.subject && $0.lacksAgent == true } ? .passed : .degraded
        return spare
    }

    private func awaited(_ name: String) -> Check? {
        guard status.peer.contains(where: { $0.node == name && $0.isAwaited == true }) else { return nil }
        return Check(
            .readiness, subject: name, .unknown, affects: .evacuation, "waiting for a heartbeat of \(name)",
            remedy: "That is normal after a restart, and takes at most peer_time_to_live.", isPassing: true,
            reason: .awaitsPeer)
    }

    private func health(of name: String) -> Check? {
        if let other: Check = stall(of: name) ?? awaited(name) { return other }
        var check: Check? = unfitness(of: name)
        check?.reason = .health
        return check
    }

    /// Such a node can neither hand its services over nor take any (I11).
    private func stall(of name: String) -> Check? {
        let known: StallDocument? =
            name == status.node ? status.assessment.stall : status.peer.first { $0.node == name }?.stall
        guard let stall: StallDocument = known else { return nil }
        let failover: String =
            status.workload(on: name).isEmpty || !stall.isHung
            ? "" : " To fail over without it, run stonith_admin --fence \(name.shellWord) on another node."
        let warning: String =
            status.mode == .act && !stall.isHung
            ? " After \(Int(RequestTimes.hangLimit)) s Forewarn may power \(name) off; forewarn hold prevents that."
            : ""
        return Check(
            .readiness, subject: name, affects: .both, "a drive of \(name) has stalled", detail: stall.evidence,
            remedy:
                "\(stall.isHung ? "Check" : "If that lasts, check") the drive and its controller.\(warning)\(failover)",
            isPassing: !stall.isHung)
    }

    private func unfitness(of name: String) -> Check? {
        let peer: PeerDocument? = status.peer.first { $0.node == name }
        let isLocal: Bool = name == status.node
        if peer?.lacksAgent == true {
            return obstacle(
                name, "Forewarn does not run on \(name)", "Install or start it there, or put the node in standby.")
        }
        guard isLocal || peer?.freshness == .fresh else {
            return obstacle(name, "the agent on \(name) is not reporting", "Check systemctl status forewarnd there.")
        }
        let remedy: Remedy = "Run forewarn explain\(isLocal ? "" : " there") for details."
        if isLocal, status.health != .red, let link = lostLink {
            return obstacle(name, "\(name) has lost its link \(link)", "Check the cable and the switch.")
        }
        switch peer?.health ?? status.health {
        case .red where status.rehearsal == name:
            return obstacle(
                name, "\(name) has the test fault of a rehearsal", "The rehearsal ends by itself.", awaits: name)
        case .red:
            let repair: Remedy = "Repair \(name). forewarn status\(isLocal ? "" : " there") names the fault."
            return obstacle(
                name, "\(name) is unhealthy", status.workload(on: name).isEmpty ? repair : remedy, awaits: name)
        case .unknown: return obstacle(name, "the health of \(name) is unknown", detail: peer?.reason, remedy)
        case .green, .yellow:
            if status.recovering?.contains(name) == true, status.isRecoveryLatched == true {
                return obstacle(
                    name, "\(name) is repaired, and waits for an operator", "Run forewarn clear on \(name).",
                    command: "forewarn clear", isPlanned: true)
            }
            if status.recovering?.contains(name) == true {
                return obstacle(
                    name, "\(name) is repaired, and has to stay healthy for a while",
                    "Until then, services move to it only after a crash or an urgent fault. To end the wait now, run forewarn clear \(name)\(isLocal ? "." : " there.")",
                    isPlanned: true, isPassing: true)
            }
            let isEvacuated: Bool = [.evacuate, .standby, .powerOff].contains(isLocal ? status.rung : peer?.rung)
            return isEvacuated ? obstacle(name, "\(name) is still evacuated", remedy, awaits: name) : nil
        }
    }

    /// A needed link that is down, while the agent waits to see whether it returns.
    private var lostLink: String? {
        status.assessment.findings.first {
            $0.severity >= .failing && RuleName.lostLink.contains($0.rule)
        }?.component
    }

    private var holds: [Check] {
        let own: [Check] = [status.hold].compactMap(\.self).map { hold in
            let end: String = hold.remainingMilliseconds.map { ", for another \(AgeText.words($0))" } ?? ""
            return obstacle(
                status.node, "\(status.node) is on hold", detail: "\(hold.reason), by \(hold.owner)\(end)",
                "Run forewarn unhold to allow automatic moves.", command: "forewarn unhold", isPlanned: true)
        }
        return own
            + status.peer.filter { $0.held == true }.map {
                obstacle(
                    $0.node, "\($0.node) is on hold", "Run forewarn unhold there to allow automatic moves.",
                    command: "forewarn unhold",
                    isPlanned: true)
            }
    }

    private func gate(of name: String) -> Check? {
        let closed: [GateDocument] = (status.readiness?[name] ?? []).filter {
            $0.verdict != .yes && $0.question != .fencePathProved
                // The dwell is reported as such.
                && ($0.question != .evacuatedShare || status.recovering == nil)
        }
        // After a crash, a replica that is behind is not promoted, or loses what it lacks.
        let stale: GateDocument? = closed.first { $0.question == .replicaInSync && $0.verdict == .no }
        guard !status.workload(on: name).isEmpty, let answer = stale ?? closed.first else { return nil }
        guard [.moveInterval, .budget].contains(answer.question) else {
            var check: Check = obstacle(
                name, "\(name) cannot be evacuated", detail: answer.evidence, .doctor)
            check.reason = .gate
            if stale != nil { check.affects = .both }
            if [.replicaInSync, .replicationLinkHealthy].contains(answer.question) {
                let cause: Check? = status.cluster.faults?.first { $0.awaits != nil && $0.awaits != name }
                check.awaits = cause?.awaits ?? status.cluster.nodes.first { $0.name != name && $0.rejoin != nil }?.name
                check.isPassing = cause?.isPassing
            }
            return check
        }
        return obstacle(
            name, "evacuation of \(name) is rate-limited", detail: answer.evidence,
            "The limit does not apply to crash recovery or to a drain. It applies to an urgent fault only once all urgent moves of the day are used.",
            isPlanned: true, isPassing: true)
    }

    private func obstacle(
        _ node: String, _ summary: String, detail: String? = nil, _ remedy: Remedy, command: String? = nil,
        awaits: String? = nil,
        isPlanned: Bool = false, isPassing: Bool = false
    ) -> Check {
        Check(
            .readiness, subject: node, affects: .evacuation, isPlanned: isPlanned, summary, detail: detail,
            remedy: remedy, commands: command.map { [ShellCommand($0, on: node)] } ?? [], awaits: awaits,
            isPassing: isPassing)
    }
}

extension String {
    /// Ends with exactly one full stop.
    var asSentence: String { hasSuffix(".") ? self : self + "." }
}
