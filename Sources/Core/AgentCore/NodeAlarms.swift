internal import HealthModel
internal import HealthPolicy

/// Alarms that follow from the present assessment, view and mode alone.
struct NodeAlarms {
    let node: String
    let assessment: Assessment
    let cluster: ClusterTracker
    let modes: ModeControl
    /// What happens to a failing server that is in no Pacemaker cluster; nil for one that is.
    let standaloneResponse: String?

    /// Raised in every mode: where services stay on the node, and where it is empty and the pair has no spare.
    var unhealthy: Alarm? {
        guard let choice = LadderChoice.wanted(by: assessment), choice.rung.isEvacuation, !choice.causes.isEmpty,
            let consequence
        else { return nil }
        let causes: String = choice.causes.map(\.label).joined(separator: ", ")
        var alarm: Alarm = Alarm(.nodeUnhealthy, .critical, "\(node) is unhealthy (\(causes))\(consequence)")
        alarm.brief = "\(node) is unhealthy\(consequence)"
        return alarm
    }

    /// nil while the evacuation is under way.
    private var consequence: String? {
        let mode: AgentMode = modes.current
        if let standaloneResponse { return ". \(standaloneResponse) Run forewarn explain for advice." }
        guard let view = cluster.view else {
            return ". Its services cannot be moved while the cluster is unreachable."
        }
        if DecisionEngine.workload(on: node, in: view).isEmpty {
            return " and runs no services. "
                + (mode == .act
                    ? "Nothing is moved to it until it is repaired."
                    : "Pacemaker may still start services on it, because mode is \(mode).")
        }
        guard mode != .act else { return nil }
        return
            ". Its services stay on it because mode is \(mode). Run forewarn drain \(node), or \(wayToAct)."
    }

    var slowPreview: Alarm {
        Alarm(
            .previewTooSlow, .critical,
            "\(node) is \(assessment.health.rawValue) and cannot act: crm_simulate is too slow, and its result is outdated "
                + "on arrival. Check the node's load and crm_mon.")
    }

    /// An evacuation made in act mode outlives a change to shadow mode, where nothing ends it.
    var leftoverEvacuation: Alarm? {
        guard modes.current == .shadow, cluster.lastView?.local?.transientHealth.level?.isEvacuation == true
        else { return nil }
        return Alarm(
            .evacuationLeftOver, .warning,
            "\(node) stays evacuated even when healthy, because mode is shadow. Either \(wayToAct), "
                + "or after the repair run crm_attribute -N \(node) -n '\(HealthLevel.attribute)' -l reboot -v 0"
        )
    }

    var fullEventLog: Alarm? {
        let isFull: Bool = assessment.findings.contains {
            $0.rule == RuleName.logOverflow && $0.confidence == .confirmed && $0.severity > .advisory
        }
        guard isFull else { return nil }
        return Alarm(
            .eventLogFull, .warning,
            "The BMC's event log (SEL) is full, so new hardware errors are not recorded; run forewarn bmc clear-sel on this "
                + "node to archive and clear it")
    }

    var missingStallReporter: Alarm? {
        guard cluster.view?.lacksStallReporter == true else { return nil }
        return Alarm(
            .stallReporterMissing, .warning,
            "forewarn-stall does not answer, so \(node) would not be powered off if a drive hung. Run systemctl restart forewarn-stall."
        )
    }

    /// Peers with a compatible version that is not ours.
    func otherVersions(than own: String) -> [Alarm] {
        cluster.statements.all.compactMap { entry in
            guard entry.node != node, case .statement(let statement) = entry.reading, statement.powerOff == nil,
                statement.incompatibleVersion == nil, let version = statement.version ?? statement.release,
                version != own
            else { return nil }
            return Alarm(
                .versionDiffers, subject: entry.node, .warning,
                "\(entry.node) runs Forewarn \(version) and \(node) runs \(own). Failover works. Upgrade the older node."
            )
        }
    }

    func stalled(for duration: Duration) -> Alarm {
        Alarm(
            .agentStalled, .critical,
            "The agent has been stalled for \(duration.components.seconds) s, so it reports unknown health to the peer. "
                + "Check Pacemaker and journalctl -u forewarnd -u forewarn-actuator.")
    }

    private var wayToAct: String {
        modes.isForced ? "resolve the alarm that forces shadow mode" : "set policy.mode to \"act\""
    }
}
