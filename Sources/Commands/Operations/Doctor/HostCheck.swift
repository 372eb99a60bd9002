internal import AgentAPI
internal import AgentConfiguration
internal import HealthModel
internal import LinuxAccess

/// What the CIB does not show: Corosync's rings, and the agents.
enum HostCheck {
    private static let unmonitoredRules: Set<String> = [
        "drive.unmonitored", "raid.unmonitored", "controller.refused", "read.refused",
    ]

    static func corosync(_ file: CorosyncSection) -> [Check] {
        let nodes = file.sections("nodelist", "node")
        let edit =
            ShellCommand(
                "editor \(CorosyncSection.standardPath)",
                note: "on \(nodes.count > 2 ? "every node" : "both nodes"), then: corosync-cfgtool -R")
        var found: [Check] = []
        if nodes.contains(where: { $0.ringAddresses.count < 2 }) {
            found.append(
                Check(
                    .warn, .singleRing, "",
                    "Corosync has one ring, so one failed network gets a node fenced. Give each node a ring1_addr.",
                    run: [edit]))
        }
        // crm_simulate assumes that the survivor keeps quorum.
        if nodes.count == 2, file.sections("quorum", "device").isEmpty, file.sections("quorum").last?["two_node"] != "1"
        {
            found.append(
                Check(
                    .fail, .quorum, "",
                    "The survivor of a crash would lose quorum. Set two_node: 1 in the quorum section.", run: [edit]))
        }
        return found + QuorumCheck.votes(in: file, edit: edit)
    }

    static func notification(_ configuration: Configuration, path: String, missing: Check.Status = .warn)
        -> [Check]
    {
        guard configuration.channels.allSatisfy({ $0.kind == .heartbeat }) else { return [] }
        return [
            Check(
                missing, .notification, "",
                "No notification channel is configured, so nobody is notified of a failing node.",
                run: ["editor \(path.shellWord)", "forewarn notify test"])
        ]
    }

    static func agent(_ status: StatusDocument) -> [Check] {
        // Doctor has made the checks of the cluster itself, on a newer reading.
        let readiness: [Check] = AgentReadiness(status).checks.filter {
            $0.code == .readiness && $0.verdict != .passed
        }
        let rejoin: [Check] =
            status.unfinishedRejoin.map { [Check(.warn, .cluster, status.node, $0, run: ["forewarn rejoin"])] }
            ?? []
        return status.alarmDetails.map(Check.init) + unmonitored(status) + delivery(status, broken: .warn)
            + readiness + rejoin
    }

    static func delivery(_ status: StatusDocument, broken: Check.Status) -> [Check] {
        let faults: [Check] = (status.notifications?.faults ?? []).map { Check(broken, .notification, "", $0) }
        guard let mute: NotificationsDocument.Mute = status.notifications?.mute else { return faults }
        return faults + [
            Check(
                broken, .notification, "", "Notifications are muted until \(CivilDate.text(mute.until)) UTC.",
                run: ["forewarn unmute"])
        ]
    }

    static func unmonitored(_ status: StatusDocument) -> [Check] {
        var found: [Check] = status.assessment.senses.filter { ![.fresh, .nothingToSay].contains($0.freshness) }.map {
            Check(
                .warn, .unmonitored, $0.probe,
                "The \($0.probe) probe is not reporting, so its faults go unnoticed. \($0.message ?? "")",
                run: ["forewarn scan"])
        }
        found += status.assessment.findings.filter { unmonitoredRules.contains($0.rule) }.map {
            Check(
                .warn, .unmonitored, $0.component,
                "\($0.component) is not monitored, so its faults go unnoticed. \($0.advice)", run: ["forewarn scan"])
        }
        return found
    }

    static func agreement(_ statements: [String: PeerStatement], path: String) -> [Check] {
        func list(_ values: [String: String]) -> String { values.map { "\($0): \($1)" }.sorted().listed }
        let versions = statements.mapValues { $0.version ?? $0.release ?? "unknown" }
        let modes = statements.mapValues(\.mode.rawValue)
        var found: [Check] = []
        if Set(versions.values).count > 1 {
            found.append(
                Check(
                    .warn, .version, "",
                    "The versions differ (\(list(versions))), so the nodes may rate the same fault differently.",
                    run: [ShellCommand("\(PackageManager.host.installForewarn)", note: "on the older node")]))
        }
        if modes.values.contains(where: { $0 != "act" }) {
            found.append(
                Check(
                    .warn, .mode, "",
                    (Set(modes.values).count > 1 ? "The modes differ" : "Forewarn only monitors")
                        + " (\(list(modes))). An unhealthy node is evacuated only with mode = \"act\" under [policy].",
                    run: ["editor \(path.shellWord)", "systemctl reload forewarnd"]))
        }
        return found
    }
}
