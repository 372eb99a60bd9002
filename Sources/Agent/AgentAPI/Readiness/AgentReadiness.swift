package import HealthModel

/// Every readiness check of a running agent: those of the cluster, and those of health, holds, the gate and alarms.
package struct AgentReadiness {
    /// The code of the checks that only an agent can make.
    package static let code: String = "readiness"

    private let status: StatusDocument

    package init(_ status: StatusDocument) {
        self.status = status
    }

    /// Most fundamental first, and without those that merely follow from an earlier one.
    package var checks: [ReadinessCheck] {
        let alarms: [ReadinessCheck] = status.typedAlarms.filter { $0.severity == .critical }.map(ReadinessCheck.init)
        guard status.cluster.reachable else {
            let unreachable: ReadinessCheck = ReadinessCheck(
                Self.code, .unknown, affects: .both, "the cluster is unreachable",
                remedy: "Check systemctl status pacemaker corosync forewarn-actuator.")
            return [unreachable] + alarms
        }
        let cluster: ClusterReadiness = ClusterReadiness(status.cluster)
        var found: [ReadinessCheck] =
            cluster.quorum + cluster.nodes.compactMap { cluster.membership(of: $0) ?? health(of: $0.name) }
        let (areNodesReady, canRecover): (Bool, Bool) = (found.isEmpty, found.allSatisfy { $0.affects == .evacuation })
        found +=
            cluster.fencing(paths: status.fencePaths, verdict: status.fencingVerdict) + cluster.configuration + holds
        if canRecover {
            found += cluster.services
            found += cluster.nodes.compactMap { gate(of: $0.name) }.filter { areNodesReady || $0.affects == .both }
        }
        found += alarms
        guard status.readiness == nil, !found.contains(where: \.isObstacle) else { return found }
        return [
            ReadinessCheck(
                Self.code, .unknown, affects: .both, "the daemon is too old to report readiness",
                remedy: "Run systemctl restart forewarnd.")
        ]
    }

    private func health(of name: String) -> ReadinessCheck? {
        let peer: PeerDocument? = status.peer.first { $0.node == name }
        let isLocal: Bool = name == status.node
        guard isLocal || peer?.freshness == .fresh else {
            return obstacle(name, "the agent on \(name) is not reporting", "Check systemctl status forewarnd there.")
        }
        let remedy: String = "Run forewarn explain\(isLocal ? "" : " there") for details."
        switch peer?.health ?? status.health {
        case .red: return obstacle(name, "\(name) is unhealthy", remedy)
        case .unknown: return obstacle(name, "the health of \(name) is unknown", remedy)
        case .green, .yellow:
            let isEvacuated: Bool = [.evacuate, .standby, .powerOff].contains(isLocal ? status.rung : peer?.rung)
            return isEvacuated ? obstacle(name, "\(name) is still evacuated", remedy) : nil
        }
    }

    private var holds: [ReadinessCheck] {
        let own: [ReadinessCheck] = [status.hold].compactMap(\.self).map { hold in
            let end: String = hold.remainingMilliseconds.map { ", for another \(AgeText.words($0))" } ?? ""
            return obstacle(
                status.node, "\(status.node) is on hold", detail: "\(hold.reason), by \(hold.owner)\(end)",
                "Run forewarn unhold to allow automatic moves.", isPlanned: true)
        }
        return own
            + status.peer.filter { $0.held == true }.map {
                obstacle(
                    $0.node, "\($0.node) is on hold", "Run forewarn unhold there to allow automatic moves.",
                    isPlanned: true)
            }
    }

    private func gate(of name: String) -> ReadinessCheck? {
        let closed: [GateDocument] = (status.readiness?[name] ?? []).filter {
            $0.verdict != .yes && $0.question != "fence-path-proved"
        }
        // After a crash, a replica that is behind is not promoted, or loses what it lacks.
        let stale: GateDocument? = closed.first { $0.question == "replica-in-sync" && $0.verdict == .no }
        guard !status.workload(on: name).isEmpty, let answer = stale ?? closed.first else { return nil }
        guard ["move-interval", "budget"].contains(answer.question) else {
            var check: ReadinessCheck = obstacle(
                name, "\(name) cannot be evacuated", detail: answer.evidence, ReadinessCheck.seeDoctor)
            if stale != nil { check.affects = .both }
            return check
        }
        return obstacle(
            name, "evacuation of \(name) is rate-limited", detail: answer.evidence,
            "Failover after a crash and forewarn drain still work.", isPlanned: true)
    }

    private func obstacle(
        _ node: String, _ summary: String, detail: String? = nil, _ remedy: String, isPlanned: Bool = false
    ) -> ReadinessCheck {
        ReadinessCheck(
            Self.code, subject: node, affects: .evacuation, isPlanned: isPlanned, summary, detail: detail,
            remedy: remedy)
    }
}

extension String {
    /// Ends with exactly one full stop.
    var asSentence: String { hasSuffix(".") ? self : self + "." }
}
