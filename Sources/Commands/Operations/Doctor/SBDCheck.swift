internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Compares the settings of sbd on this machine with those of Corosync and Pacemaker.
struct SBDCheck {
    let fencing: FencingConfiguration
    let sbd: SBDSettings
    let totem: TotemTimes
    /// By path; nil for a disk that has no header of sbd's.
    let disks: [String: SBDDisk?]
    /// The kernel's names of this machine's: "watchdog0".
    let watchdogs: [String]

    /// The relations of the times are those that crmsh sets (https://github.com/ClusterLabs/crmsh, crmsh/sbd.py) and that
    /// sbd(8) asks for.
    func diagnoses() -> [Check] {
        var rows: [Check] = []
        func bad(_ text: String, _ command: ShellCommand? = nil) {
            rows.append(Check(.fail, .sbd, "", text, run: command.map { [$0] } ?? []))
        }
        if watchdogs.isEmpty {
            bad("sbd cannot reset this node: the kernel has no watchdog. Load the driver of its watchdog.")
        } else if !sbd.feeds(oneOf: watchdogs) {
            bad(
                "sbd cannot reset this node: SBD_WATCHDOG_DEV in \(sbd.path) is not one of its watchdogs; set it "
                    + "to \(watchdogs.map { "/dev/\($0)" }.joined(separator: " or ")).")
        }
        let timeout = FencingOption.timeout.name(in: fencing.cib.options)
        let watchdogTimeout = FencingOption.watchdogTimeout.name(in: fencing.cib.options)
        var needed: Duration
        if sbd.devices.isEmpty {
            needed = sbd.watchdogTimeout * 2
            guard fencing.nodes.count > 2 || totem.hasQuorumDevice else {
                bad(
                    "sbd without a disk cannot decide a split of two nodes: add a disk (SBD_DEVICE) or a quorum device "
                        + "(corosync-qdevice(8)) first, and run this again.")
                return rows
            }
            if totem.hasQuorumDevice, sbd.watchdogTimeout <= totem.quorumDeviceSync {
                bad(
                    "sbd resets a node while corosync still waits for the quorum device: on \(fencing.cib.everyNode) set "
                        + "SBD_WATCHDOG_TIMEOUT=\(totem.quorumDeviceSync.wholeMilliseconds / 1000 + 5) in "
                        + "\(sbd.path), and restart the cluster.")
            }
            let waits = fencing.cib.options[watchdogTimeout] ?? "0"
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
            if fencing.waitsForWatchdog {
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
        let wanted = Duration.seconds(
            (needed * 6 / 5 + totem.untilNoticed(nodes: fencing.nodes.count)).wholeMilliseconds / 1000 + 1)
        // A device's own timeout overrides the general one.
        let own: FencingTimeLimit? = fencing.nodes.flatMap { FencingTimeLimit.all(for: $0, in: fencing) }
            .first { $0.device.kind == .sbd && $0.option != timeout }
        let limit: Duration = own?.timeout ?? fencing.timeout
        if limit < wanted {
            bad(
                "Pacemaker times out before fencing by sbd can finish: \(own?.option ?? timeout) is \(ClusterTime.text(limit)).",
                ClusterSetting(
                    own.map { .parameter(of: $0.device.id) } ?? .option, own?.option ?? timeout,
                    ClusterTime.text(wanted)
                ).command)
        }
        if rows.isEmpty { rows.append(Check(.ok, .sbd, "", "The timeouts of sbd, Corosync and Pacemaker agree.")) }
        return rows
    }
}
