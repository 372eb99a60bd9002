/// What messages and reports need to know about an alarm, so that none of them reads its sentence.
package struct AlarmFacts: Sendable {
    package enum Trait: Sendable {
        /// It is about the cluster or another node, so every agent raises it.
        case shared
        /// The daemon can raise or drop it only while it knows the node's health.
        case needsHealth
        /// It says only that this node is not healthy.
        case ownHealth
        /// It says what a failing part means for the node, which the part's own message can include.
        case consequence
        /// It is expected on a node that has left the cluster.
        case outsideCluster
        /// An operator's move raises it for as long as that runs.
        case duringMoves
    }

    package let title: String
    /// For an alarm that brings no command of its own.
    package let advice: String
    private let traits: [Trait]

    private init(_ title: String, _ advice: String, _ traits: [Trait] = []) {
        (self.title, self.advice, self.traits) = (title, advice, traits)
    }

    package init(_ code: Alarm.Code) {
        self = Self.all[code] ?? AlarmFacts("alarm \(code.rawValue)", "Run forewarn status.")
    }

    package func has(_ trait: Trait) -> Bool { traits.contains(trait) }

    private static let checkDisk: String = "Check the free space, the disk and the owner of /var/lib/forewarn."

    private static let all: [Alarm.Code: AlarmFacts] = [
        .actionFailing: AlarmFacts("an action keeps failing", "Run forewarn explain."),
        .agentStalled: AlarmFacts("the agent is stalled", "Run journalctl -u forewarnd -u forewarn-actuator."),
        .awaitingProbes: AlarmFacts(
            "the evacuation waits for a probe", "Repair the silent probe, or run forewarn drain."),
        .bundleUnguarded: AlarmFacts(
            "a bundle lacks its location rule", "Run forewarn doctor, and add the rule that it prints.", [.shared]),
        .clusterOption: AlarmFacts("a cluster option prevents failover", "Run forewarn doctor.", [.shared]),
        .clusterUnreachable: AlarmFacts(
            "the cluster is unreachable", "Run systemctl status pacemaker corosync forewarn-actuator.",
            [.outsideCluster]),
        .configurationRefused: AlarmFacts("the configuration was not applied", "Run forewarnd check-config."),
        .dangerMark: AlarmFacts(
            "the node is flagged for a fault that can corrupt data", "Repair it, then run forewarn clear there."),
        .drainOverdue: AlarmFacts("a drain is overdue", "Run crm_mon -rfj."),
        .drainReminder: AlarmFacts(
            "a node is still drained after its planned end", "When the work is done, run forewarn rejoin on that node.",
            [.shared]),
        .drainUnfinished: AlarmFacts(
            "a drain is unfinished", "Run forewarn drain again, or forewarn undrain.", [.shared]),
        .environmentLocal: AlarmFacts(
            "this node's cooling or power is failing", "Restore cooling or power.", [.needsHealth]),
        .environmentShared: AlarmFacts(
            "cooling or power is failing for several nodes", "Restore cooling or power.", [.needsHealth]),
        .evacuationBlocked: AlarmFacts(
            "the evacuation is blocked", "Remove the obstacle, or run forewarn drain.", [.needsHealth, .consequence]),
        .evacuationLeftOver: AlarmFacts(
            "the node stays evacuated in mode shadow", "Run forewarn status for the command that ends this.",
            [.needsHealth]),
        .evacuationOverdue: AlarmFacts("the evacuation is overdue", "Run crm_mon -rfj.", [.needsHealth]),
        .evacuationPartial: AlarmFacts(
            "the node is only partly evacuated", "Remove the obstacle, or run forewarn drain --allow-stop.",
            [.needsHealth]),
        .evacuationQueued: AlarmFacts("the evacuation waits for Pacemaker", "Run crm_mon -rfj.", [.needsHealth]),
        .evacuationVetoed: AlarmFacts(
            "the evacuation cannot be recorded",
            "Repair /var/lib/forewarn and restart forewarnd, or run forewarn drain.", [.needsHealth]),
        .eventLogFull: AlarmFacts("the BMC's event log is full", "Run forewarn bmc clear-sel.", [.needsHealth]),
        .fenceDeviceFailed: AlarmFacts("a fence device has failed", "Run forewarn doctor."),
        .fencingTestFailed: AlarmFacts("a fencing test has failed", "Run forewarn doctor."),
        .fencingUnverified: AlarmFacts("fencing is not verified", "Run forewarn doctor."),
        .guestOutsideCluster: AlarmFacts(
            "a guest runs outside the cluster", "Run forewarn protect vm with its name, or shut it down.", [.shared]),
        .healthUnknown: AlarmFacts(
            "the node's health is unknown",
            "Run forewarn status to find the probe. For a hung BMC, run forewarn bmc reset.",
            [.needsHealth, .ownHealth]),
        .heartbeatFailed: AlarmFacts(
            "the node cannot send its status to its peers",
            "Run systemctl status pacemaker corosync forewarn-actuator.", [.outsideCluster]),
        .historyUnwritable: AlarmFacts("the replay history cannot be written", checkDisk),
        .holdExpired: AlarmFacts("a hold has expired", "Set another with forewarn hold if the work continues."),
        .holdTooLate: AlarmFacts(
            "a hold came too late to stop a move", "To stop it, use Pacemaker's maintenance mode."),
        .installationIncomplete: AlarmFacts("the installation is incomplete", "Run forewarn status."),
        .journalUnwritable: AlarmFacts("the journal cannot be written", checkDisk),
        .lastNodeServing: AlarmFacts(
            "the last serving node is unhealthy", "Bring the peer back with forewarn recover.", [.needsHealth]),
        .leftoverConstraint: AlarmFacts(
            "a leftover constraint prevents failover", "Run forewarn doctor, and the command that it prints.",
            [.duringMoves]),
        .migrationFailed: AlarmFacts("a live migration has failed", "Repair the target, then run forewarn status."),
        .migrationUnsafe: AlarmFacts("a failed migration would stop a guest", "Run forewarn doctor.", [.shared]),
        .nodeHealth: AlarmFacts(
            "the cluster still uses node health scores", "Run forewarn setup --convert-placement.", [.shared]),
        .nodeUnhealthy: AlarmFacts(
            "the node is unhealthy", "Run forewarn status, drain the node if necessary, and repair it.",
            [.needsHealth, .ownHealth, .consequence]),
        .observeOnly: AlarmFacts("Forewarn only observes", "Remove the cause, then run systemctl reload forewarnd."),
        .onlyGoodCopy: AlarmFacts(
            "the node may have the only good copy of the data", "Do not power it off. Synchronise the replica first.",
            [.needsHealth]),
        .peerHung: AlarmFacts("a peer with a hung drive is not powered off", "Run forewarn status."),
        .peerNotOff: AlarmFacts(
            "a peer is not confirmed to be off",
            "If it is on, fence it by hand. Never confirm a node that you have not seen off."),
        .peerPowerOffRefused: AlarmFacts(
            "a peer's request to be powered off is refused", "Repair what the check names, or fence the peer by hand."),
        .peerShed: AlarmFacts("a peer was powered off for heat or a mains failure", "Restore cooling or power."),
        .peerSilent: AlarmFacts(
            "a peer's agent is silent", "Run systemctl status forewarnd forewarn-actuator on the peer."),
        .peerVanishing: AlarmFacts(
            "the nodes keep losing each other", "Check the switch, its ports and the cables.", [.shared]),
        .powerOffBlocked: AlarmFacts(
            "the node is not powered off yet", "Remove the obstacle. The node is then powered off.",
            [.needsHealth, .consequence]),
        .powerOffOverdue: AlarmFacts(
            "the node was not powered off in time", "Run crm_mon -rn, and forewarn explain on the peer.", [.needsHealth]
        ),
        .previewTooSlow: AlarmFacts(
            "Pacemaker's simulation is too slow", "Reduce the load, or find what keeps changing the CIB."),
        .probeConnectionLimit: AlarmFacts("a probe has too many connections", "Find the process with ss -xp."),
        .probeKeepsExiting: AlarmFacts("a probe keeps exiting", "Run journalctl -u forewarnd."),
        .probeReportInvalid: AlarmFacts(
            "a probe sends invalid reports", "Run systemctl restart 'forewarn*', and test your extensions."),
        .problemsUnreadable: AlarmFacts("the problem records cannot be read", checkDisk),
        .problemsUnwritable: AlarmFacts("the problem records cannot be written", checkDisk),
        .quorumDeviceDown: AlarmFacts(
            "the quorum device is down", "Run corosync-qdevice-tool -s, and check corosync-qnetd.", [.shared]),
        .recoveryBlocked: AlarmFacts("the repaired node cannot return to service", "Run forewarn explain."),
        .restartedWithFault: AlarmFacts(
            "the node has restarted with its fault", "Repair it, then run forewarn clear there.",
            [.needsHealth, .ownHealth]),
        .runsTwice: AlarmFacts(
            "a guest or address exists where the cluster does not run it", "Run forewarn status.", [.shared]),
        .serviceDown: AlarmFacts("a service is down", "Run crm_mon -1rf."),
        .shutdownImminent: AlarmFacts(
            "the node is about to shut down", "Remove the cause, or drain the node if its peer will last longer.",
            [.needsHealth]),
        .simulationFailed: AlarmFacts("Pacemaker's simulation fails", "Run crm_simulate -LS."),
        .stallReporterMissing: AlarmFacts("forewarn-stall is not running", "Run systemctl restart forewarn-stall."),
        .standaloneHealthUnknown: AlarmFacts(
            "the server's health is unknown", "Run forewarn status to find the probe.", [.needsHealth]),
        .standbyKept: AlarmFacts("the node stays in standby", "Run forewarn explain."),
        .standbyOverdue: AlarmFacts("the standby has not emptied the node", "Run crm_mon -rfj."),
        .stateUnreadable: AlarmFacts("the decision state cannot be read", checkDisk),
        .stateUnwritable: AlarmFacts("the decision state cannot be written", checkDisk),
        .stopFailed: AlarmFacts(
            "a service failed to stop",
            "If the node cannot be fenced, forewarn status lists the manual steps."),
        .targetNotReady: AlarmFacts("a guest cannot start on another node", "Run forewarn doctor."),
        .upsNotReporting: AlarmFacts("the UPS is not reporting", "Run systemctl enable --now forewarn-probe@ups."),
        .versionDiffers: AlarmFacts("the nodes run different versions", "Finish the upgrade."),
        .versionMismatch: AlarmFacts("the nodes' versions cannot act together", "Upgrade every node."),
    ]
}
