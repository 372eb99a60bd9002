internal import HealthModel
internal import LinuxAccess

/// Whether a pair survives what no BMC helps with: the two nodes no longer hear each other, or a BMC dies with its server.
/// Each row is one sentence, and what to run if it is not as it should be.
struct SurvivalCheck {
    let plan: PairPlan
    let devices: [ConfiguredDevice]
    /// Of this machine; nil where sbd is not installed.
    var sbd: SBDSettings?
    var totem = TotemTimes("")
    /// By path; nil for a disk that has no header of sbd's.
    var disks: [String: SBDDisk?] = [:]
    /// The kernel's names of this machine's: "watchdog0".
    var watchdogs: [String] = []

    /// A quorum device votes for every member; nil if Corosync was not asked.
    var usesQuorumDevice: Bool?
    /// The node that runs most of the workload, if known.
    var busiest: String?

    /// Reads the settings of Corosync and sbd on this machine.
    mutating func readHost() {
        sbd = SBDSettings.read()
        totem = .read()
        for device in sbd?.devices ?? [] { disks[device] = SBDDisk.read(device) }
        watchdogs = SBDSettings.watchdogs()
    }

    func rows(for node: String) -> [Diagnosis] {
        var rows: [Diagnosis] = []
        let enabled = FencingOption.enabled.name(in: plan.options)
        if ["false", "no", "off", "n", "0"].contains(plan.options[enabled]?.lowercased()) {
            rows.append(
                Diagnosis(
                    .fail, "fencing-disabled", "", "No node can be fenced: \(enabled) is false.",
                    set: [ClusterSetting(.option, enabled, "true")]))
        }
        let own = devices.filter { $0.targets.contains(node) }
        rows += own.filter { !$0.canBeTested }.map {
            Diagnosis(
                .warn, "fence-test", $0.id,
                "The periodic test of \($0.id) can miss a failure: pcmk_list_action is not monitor.",
                set: [ClusterSetting(.parameter(of: $0.id), "pcmk_list_action", "monitor")])
        }
        rows += unfenceable.map {
            Diagnosis(
                .fail, "fence-device", $0,
                "\($0) has no enabled fence device. If it crashes, its services start nowhere.", run: ["forewarn setup"]
            )
        }
        rows += SplitCheck(
            plan: plan, devices: devices, hasQuorumDevice: usesQuorumDevice ?? (totem.hasQuorumDevice ? nil : false),
            busiest: busiest
        ).diagnoses()
        rows.append(secondWay(to: node))
        rows += own.filter { $0.type == "fence_forewarn" && $0.pin == nil }.map {
            Diagnosis(
                .warn, "enrolment", $0.id,
                "\($0.id) accepts any BMC at its address, so it could power off another server instead of \(node).",
                run: ["forewarn setup   # on both nodes"])
        }
        if let sbd, plan.options["have-watchdog"] == "true" || !sbd.devices.isEmpty { rows += watchdog(sbd) }
        return rows
    }

    var unfenceable: [String] {
        plan.nodes.filter { node in !countsOnWatchdog && !devices.contains { $0.switchesOff(node) } }
    }

    // MARK: - A second way

    /// Two devices that lead to one BMC are one way. Pacemaker turns to the watchdog by itself only where no level is meant
    /// for the node; elsewhere a level has to name it.
    private func secondWay(to node: String) -> Diagnosis {
        let levels = plan.levels.filter { $0.isMeant(for: node) }
        let named =
            levels.isEmpty ? devices.filter { $0.targets.contains(node) }.map { [$0.id] } : levels.map(\.devices)
        let able = devices.filter { $0.switchesOff(node) }
        let known = Set(able.map(\.id) + ["watchdog"])
        let real = named.filter { $0 != ["watchdog"] && known.isSuperset(of: $0) }
        let ways = Set(real.map { Set($0.map { means(to: node, by: $0) }) })
        let watchdog = countsOnWatchdog && (levels.isEmpty || named.contains(["watchdog"]))
        let areApart = ways.contains { way in watchdog || ways.contains { $0.isDisjoint(with: way) } }
        if areApart {
            return Diagnosis(.ok, "second-level", node, "\(node) can be fenced without its BMC.")
        }
        return Diagnosis(
            .warn, "second-level", node,
            "If \(node) loses its power, its BMC cannot confirm that it is off, and its services start nowhere. Add a "
                + "switched PDU or sbd as a second fencing level.", run: ["man fence_forewarn"])
    }

    private enum Means: Hashable {
        case address(String)
        case device(String)
    }

    private func means(to node: String, by id: String) -> Means {
        devices.first { $0.id == id }?.address(for: node).map { .address($0.controller) } ?? .device(id)
    }

    /// Without a disk only: a node that still reaches its disk goes on, whatever the cluster assumes.
    /// Of two nodes that no longer hear each other a watchdog ends neither: each would take the other for dead.
    private var countsOnWatchdog: Bool {
        plan.countsOnWatchdog && (sbd?.devices.isEmpty ?? true) && (plan.nodes.count > 2 || totem.hasQuorumDevice)
    }

    // MARK: - sbd

    /// The relations of the times are those that crmsh sets (https://github.com/ClusterLabs/crmsh, crmsh/sbd.py) and that
    /// sbd(8) asks for.
    private func watchdog(_ sbd: SBDSettings) -> [Diagnosis] {
        var rows: [Diagnosis] = []
        func bad(_ text: String, _ command: String? = nil) {
            rows.append(Diagnosis(.fail, "sbd", "", text, run: command.map { [$0] } ?? []))
        }
        if watchdogs.isEmpty {
            bad("sbd cannot reset this node: /sys/class/watchdog is empty. Load the driver of its watchdog.")
        } else if !watchdogs.contains(sbd.watchdogName) {
            bad(
                "sbd cannot reset this node: SBD_WATCHDOG_DEV in \(sbd.path) is not one of its watchdogs; set it "
                    + "to \(watchdogs.map { "/dev/\($0)" }.joined(separator: " or ")).")
        }
        let timeout = FencingOption.timeout.name(in: plan.options)
        let watchdogTimeout = FencingOption.watchdogTimeout.name(in: plan.options)
        let fencing = plan.duration(timeout) ?? .seconds(60)
        var needed: Duration
        if sbd.devices.isEmpty {
            needed = sbd.watchdogTimeout * 2
            guard plan.nodes.count > 2 || totem.hasQuorumDevice else {
                bad(
                    "sbd without a disk cannot decide a split of two nodes: add a disk (SBD_DEVICE) or a quorum device "
                        + "(corosync-qdevice(8)) first, and run this again.")
                return rows
            }
            if totem.hasQuorumDevice, sbd.watchdogTimeout <= totem.quorumDeviceSync {
                bad(
                    "sbd resets a node while corosync still waits for the quorum device: on both nodes set "
                        + "SBD_WATCHDOG_TIMEOUT=\(totem.quorumDeviceSync.wholeMilliseconds / 1000 + 5) in "
                        + "\(sbd.path), and restart the cluster.")
            }
            let waits = plan.options[watchdogTimeout] ?? "0"
            if !waits.hasPrefix("-") {
                let wait = ClusterTime.duration(waits) ?? .zero
                if wait < needed {
                    bad(
                        "The cluster does not wait long enough for the watchdog of a lost node: \(watchdogTimeout) is "
                            + "\(wait == .zero ? "not set" : ClusterTime.text(wait)), and the watchdog takes "
                            + "\(ClusterTime.text(sbd.watchdogTimeout)).",
                        "crm_attribute --name \(watchdogTimeout) --update \(ClusterTime.text(needed))")
                }
                needed = max(needed, wait)
            }
        } else {
            needed = .zero
            if plan.countsOnWatchdog {
                bad(
                    "With sbd on a disk \(watchdogTimeout) has to be 0: a lost node that still reaches its disk keeps running, "
                        + "and the cluster would consider it fenced.",
                    "crm_attribute --name \(watchdogTimeout) --update 0")
            }
            for device in sbd.devices {
                guard let disk = disks[device] ?? nil else {
                    bad("\(device) has no header written by sbd, or cannot be read.", "sbd -d \(device) dump")
                    continue
                }
                if disk.messageWait < disk.watchdog * 2 {
                    bad(
                        "msgwait of \(device) is \(ClusterTime.text(disk.messageWait)), less than twice its watchdog's "
                            + "\(ClusterTime.text(disk.watchdog)): a node could count as dead before it is. Stop the cluster, "
                            + "and recreate the header: sbd(8), create.")
                }
                needed = max(needed, disk.messageWait)
            }
        }
        // What Pacemaker waits for has to hold all of it, and the time until the loss is noticed.
        let wanted = Duration.seconds((needed * 6 / 5 + totem.untilNoticed).wholeMilliseconds / 1000 + 1)
        if fencing < wanted {
            bad(
                "Pacemaker times out before fencing by sbd can finish: \(timeout) is \(ClusterTime.text(fencing)).",
                "crm_attribute --name \(timeout) --update \(ClusterTime.text(wanted))")
        }
        if rows.isEmpty { rows.append(Diagnosis(.ok, "sbd", "", "The timeouts of sbd, Corosync and Pacemaker agree.")) }
        return rows
    }
}
