package import HealthModel

/// The readiness checks that need only Pacemaker's state. Status and doctor both make them here.
package struct ClusterReadiness {
    private let cluster: ClusterDocument
    /// Without those that only provide a vote: online, and in a standby that Forewarn did not set.
    package let nodes: [NodeDocument]

    package init(_ cluster: ClusterDocument) {
        self.cluster = cluster
        let active: [NodeDocument] = cluster.nodes.filter {
            !$0.standby || $0.standbyOwner != nil || !$0.online || $0.unclean
        }
        nodes = active.count >= 2 ? active : cluster.nodes
    }

    package var quorum: [Check] {
        var found: [Check] = []
        if !cluster.quorate {
            found.append(
                Check(
                    .cluster, affects: .both, "the cluster has no quorum", remedy: "Check corosync-quorumtool -s.",
                    commands: ["corosync-quorumtool -s"], awaits: cluster.nodes.first { !$0.online }?.name))
        }
        if cluster.nodes.count < 2 {
            found.append(
                Check(
                    .cluster, affects: .both, "the cluster has no second node", remedy: "Add one.",
                    commands: ["forewarn setup"]))
        }
        if cluster.maintenance {
            found.append(
                Check(
                    .cluster, affects: .both, isPlanned: true, "the cluster is in maintenance mode",
                    remedy: "Pacemaker moves nothing.",
                    commands: ["maintenance-mode", "stop-all-resources"].map {
                        "crm_attribute --name \($0) --update false"
                    }))
        }
        return found
    }

    /// nil for a node that can take over.
    package func membership(of node: NodeDocument, alarms: [Alarm] = []) -> Check? {
        let (name, word): (String, String) = (node.name, node.name.shellWord)
        // Two other nodes still cover for each other.
        let others: Int = nodes.count { $0.name != name && $0.online && !$0.unclean && !$0.standby && !$0.maintenance }
        let isSpare: Bool =
            others >= 2 && !node.unclean && !node.maintenance && !workload.contains { $0.nodes.contains(name) }
        let endangersQuorum: Bool = !node.online && cluster.nodes.contains { $0.online && $0.quorumRisk != nil }
        func obstacle(
            _ state: String, detail: String? = nil, _ remedy: Remedy, _ command: ShellCommand, isPlanned: Bool = false,
            returnsByItself: Bool = false
        ) -> Check {
            Check(
                .node, subject: name, isSpare && !endangersQuorum ? .degraded : .failed,
                affects: isSpare ? .crashRecovery : .both,
                isPlanned: isPlanned, "\(name) is \(state)",
                detail: isSpare && endangersQuorum ? "losing another node would cost the quorum" : detail,
                remedy: remedy, commands: [command], awaits: returnsByItself ? nil : name)
        }
        // Without quorum nothing is fenced, and a confirmation starts nothing.
        if node.unclean, !cluster.quorate {
            return obstacle(
                "missing", "Run forewarn recover \(word), or repair the network.", "forewarn recover \(word)")
        }
        if node.unclean {
            return obstacle(
                node.online
                    ? "about to be fenced, after a failed stop or a lost connection" : "lost and not fenced yet",
                "Wait for Pacemaker to fence it; see stonith_admin --history \(name). If fencing keeps failing: \(ManualFencing.steps(for: name)).",
                "stonith_admin --history \(word)")
        }
        if !node.online, alarms.contains(where: { $0.code == .peerShed && $0.subject == name }) {
            return obstacle(
                "powered off for heat or a mains failure", "The alarm peer-shed says when it returns.",
                "forewarn status", returnsByItself: true)
        }
        if node.standby, let owner = node.standbyOwner {
            if owner == StandbyMark.upsOwner {
                return obstacle(
                    "stopped for a low UPS battery", "It resumes once mains power and charge are back.",
                    "forewarn undrain \(word)", returnsByItself: true)
            }
            guard owner != StandbyMark.agentOwner else {
                return obstacle(
                    "out of service", detail: node.standbyReason,
                    "Repair it, then run \(node.online ? "forewarn clear there" : "forewarn recover \(word)").",
                    ShellCommand("forewarn \(node.online ? "clear" : "recover") \(word)", note: "after the repair"))
            }
            return obstacle(
                "drained",
                detail: "\(node.standbyReason ?? "maintenance"), by \(StandbyMark.displayName(ofOwner: owner))",
                node.online
                    ? "Run forewarn undrain \(name) when the work is done."
                    : "Run forewarn rejoin on \(name) when the work is done.",
                node.online ? "forewarn undrain \(word)" : ShellCommand("forewarn rejoin", on: word), isPlanned: true)
        }
        if !node.online {
            return obstacle(
                "offline", detail: node.lastFencing?.cause,
                node.lastFencing?.wasForHang == true
                    ? "Repair that, then run forewarn recover \(word)." : "Run forewarn recover \(word).",
                "forewarn recover \(word)")
        }
        if node.standby {
            return obstacle(
                "in standby", "End it with crm_standby -N \(name) -D.", "crm_standby -N \(word) --delete",
                isPlanned: true)
        }
        guard node.maintenance else { return nil }
        return obstacle(
            "in maintenance", "Pacemaker moves nothing.", "crm_attribute -N \(word) -n maintenance --delete",
            isPlanned: true)
    }

    /// One check for each node. A node that left cleanly needs no fencing, and it was the one to monitor its peer's device.
    package func fencing(paths: [FencePath], verdict: (String) -> FencingVerdict) -> [Check] {
        let present: [NodeDocument] = nodes.filter { $0.unclean || $0.online && !$0.standby }
        guard present.count >= min(2, nodes.count) else { return [] }
        return present.map(\.name).map { name in
            let result: FencingVerdict = verdict(name)
            let unproved: [FencePath] = paths.filter { $0.target == name && !$0.proved }
            let repairs: [ShellCommand] = unproved.flatMap { $0.repairs ?? [] }
            let blocksRecovery: Bool = result.state != .unverified
            switch result.state {
            case .verified where unproved.isEmpty:
                return Check(.fencing, subject: name, .passed, affects: .both, "\(name) can be fenced")
            case .verified:
                return Check(
                    .fencing, subject: name, .degraded, affects: .both,
                    "\(name) can be fenced, but not by every device",
                    detail: unproved.map(\.evidence).joined(separator: " "), commands: repairs)
            case .unverified, .failing, .impossible:
                return Check(
                    .fencing, subject: name, affects: blocksRecovery ? .both : .evacuation,
                    blocksRecovery ? "\(name) cannot be fenced" : "fencing of \(name) is untested",
                    detail: result.evidence,
                    remedy: .doctor, commands: repairs)
            }
        }
    }

    /// Faults of the configuration, which stand whatever the nodes do.
    package var configuration: [Check] { (cluster.faults ?? []).filter { !Self.isAboutServices($0) } }

    /// The services that should run and do not. Empty while Pacemaker is at work, or was told to stop them all.
    package var outages: [Check] {
        guard cluster.transition == .idle, !cluster.maintenance,
            !cluster.nodes.contains(where: { $0.standby && $0.standbyOwner == StandbyMark.upsOwner })
        else { return [] }
        // The instances of a unique clone are numbered after a colon, and there may be more of them than nodes.
        func service(_ resource: ResourceDocument) -> Substring { resource.id.prefix { $0 != ":" } }
        let running: Set<Substring> = Set(cluster.resources.filter { !$0.nodes.isEmpty }.map(service))
        let explained: [Check] = (cluster.faults ?? []).filter { $0.code == .resource }
        var seen: Set<String> = Set(explained.map(\.subject))
        let all: [Check] =
            explained
            + workload.filter { $0.managed && !running.contains(service($0)) && seen.insert($0.id).inserted }.map {
                Check(
                    .resource, subject: $0.id, affects: .both, "\($0.id) is not running", remedy: "See crm_mon -1rf.")
            }
        // A database without a primary is reported under the ID of its clone.
        let down: Set<String> = Set(all.map(\.subject)).union(
            cluster.resources.filter { resource in all.contains { $0.subject == resource.clone } }.map(\.id))
        return all.filter { cluster.service(helpedBy: $0.subject).map(down.contains) != true }
    }

    /// The other services that have failed or are unmanaged.
    package var impairedServices: [Check] {
        var seen: Set<String> = Set(outages.map(\.subject))
        return workload.filter { ($0.failed || !$0.managed) && seen.insert($0.id).inserted }.map {
            Check(
                .resource, subject: $0.id, affects: .both, isPlanned: !$0.failed,
                "\($0.id) \($0.failed ? "has failed" : "is unmanaged")",
                remedy: $0.failed ? "See crm_mon -1rf." : "When the work on it is done, let Pacemaker manage it again.")
        }
    }

    /// Why services would not fail over.
    package var takeover: [Check] {
        // A transition may be about to end an outage, but until then nothing could take over.
        let starting: [Check] = (cluster.faults ?? []).filter {
            $0.code == .resource && cluster.transition != .idle
        }.map {
            Check(
                .crash, subject: $0.subject, .unknown, affects: .both, isPlanned: $0.isPlanned, $0.summary,
                remedy: "Pacemaker is still at work; see crm_mon -1rf.", isPassing: true)
        }
        return impairedServices + starting + (cluster.faults ?? []).filter { $0.code == .crash }
    }

    private var workload: [ResourceDocument] { cluster.resources.filter { $0.workload && $0.disabled != true } }

    private static func isAboutServices(_ fault: Check) -> Bool { [.resource, .crash].contains(fault.code) }
}
