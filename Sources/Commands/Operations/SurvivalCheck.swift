internal import HealthModel
internal import LinuxAccess

/// Whether a pair survives what no BMC helps with: the two nodes no longer hear each other, or a BMC dies with its server.
/// Each row is one sentence, and what to run if it is not as it should be.
struct SurvivalCheck {
    struct Row: Equatable {
        var isGood: Bool
        var text: String
        var commands: [String] = []
    }

    let plan: PairPlan
    let devices: [ConfiguredDevice]
    /// Of this machine; nil where sbd is not installed.
    var sbd: SBDSettings?
    var totem = TotemTimes("")
    /// By path; nil for a disk that has no header of sbd's.
    var disks: [String: SBDDisk?] = [:]
    /// The kernel's names of this machine's: "watchdog0".
    var watchdogs: [String] = []

    /// Longer than the two nodes may differ in when they notice a split: Pacemaker's controller has been seen to wait for up
    /// to two seconds before it orders a fencing.
    static let staticDelay = Duration.seconds(3)

    func rows(for node: String) -> [Row] {
        var rows: [Row] = []
        let enabled = FencingOption.enabled.name(in: plan.options)
        if ["false", "no", "off", "n", "0"].contains(plan.options[enabled]?.lowercased()) {
            rows.append(
                Row(
                    isGood: false, text: "Nothing is fenced at all: \(enabled) is false.",
                    commands: ["crm_attribute --name \(enabled) --update true"]))
        }
        for device in devices where device.targets.contains(node) && !device.canBeTested {
            rows.append(
                Row(
                    isGood: false,
                    text: "The regular test of \(device.id) would not tell that it no longer works: "
                        + "pcmk_list_action is not monitor.",
                    commands: [
                        "crm_resource --resource \(device.id) --set-parameter pcmk_list_action --parameter-value monitor"
                    ]))
        }
        if plan.nodes.count == 2 { rows += split() }
        rows.append(secondWay(to: node))
        for device in devices
        where device.type == "fence_forewarn" && device.targets.contains(node) && device.pin == nil {
            rows.append(
                Row(
                    isGood: false,
                    text:
                        "\(device.id) believes any BMC at its address: if that came to belong to another machine, that one's "
                        + "\"off\" would count for \(node). Run forewarn bmc enrol \(node)."))
        }
        if let sbd, plan.options["have-watchdog"] == "true" || !sbd.devices.isEmpty { rows += watchdog(sbd) }
        return rows
    }

    // MARK: - Split

    /// The node that runs the services shoots at once; the other waits for `priority-fencing-delay`, which counts from the
    /// priorities of what runs where (Pacemaker Explained, "Cluster Options": at least twice the longest fixed delay). The
    /// fixed delay decides where both carry the same.
    private func split() -> [Row] {
        var rows = plan.nodes.filter { node in !countsOnWatchdog && !devices.contains { $0.switchesOff(node) } }.map {
            Row(
                isGood: false,
                text: "No fence device that is enabled switches \($0) off: docs/guide/install.md has one.")
        }
        let delays = plan.nodes.map { node in
            firstDevices(for: node).map { $0.delay(for: node) }.min() ?? .zero
        }
        let random = plan.nodes.flatMap(firstDevices).map(\.randomDelay).max() ?? .zero
        var longest = (delays + [random]).max() ?? .zero
        if random == .zero, delays[0] == delays[1], let (command, delay) = staticDelay() {
            rows.append(
                Row(
                    isGood: false,
                    text: "In a split both nodes could switch each other off: "
                        + (longest == .zero ? "no fence device has a delay." : "the delays of both are the same."),
                    commands: [command]))
            longest = max(longest, delay)
        }
        let wanted = max(longest, Self.staticDelay) * 2
        let found = plan.duration("priority-fencing-delay") ?? .zero
        if found < wanted {
            rows.append(
                Row(
                    isGood: false,
                    text: "In a split the node that runs the services may be the one that is switched off: "
                        + "priority-fencing-delay is \(found == .zero ? "not set" : Self.seconds(found)).",
                    commands: ["crm_attribute --name priority-fencing-delay --update \(Self.seconds(wanted))"]))
        }
        if !plan.services.isEmpty, plan.services.allSatisfy({ plan.priority(of: $0) == 0 }) {
            rows.append(
                Row(
                    isGood: false, text: "No resource has a priority, so priority-fencing-delay protects nothing.",
                    commands: plan.services.map {
                        "crm_resource --resource \($0.id) --meta --set-parameter priority --parameter-value 10"
                    }))
        }
        if rows.isEmpty {
            rows.append(
                Row(isGood: true, text: "In a split the node that runs what has the higher priority survives."))
        }
        return rows
    }

    /// Those that Pacemaker turns to first: of the lowest level, where there are levels.
    private func firstDevices(for node: String) -> [ConfiguredDevice] {
        let level = plan.levels.filter { $0.isMeant(for: node) }.min { $0.index < $1.index }
        return devices.filter { device in
            level.map { $0.devices.contains(device.id) } ?? device.targets.contains(node)
        }
    }

    /// Gives the first node a delay that the second has not.
    private func staticDelay() -> (command: String, delay: Duration)? {
        guard let device = firstDevices(for: plan.nodes[0]).first else { return nil }
        let isShared = device.targets.contains(plan.nodes[1])
        let other = firstDevices(for: plan.nodes[1]).first { $0.id != device.id }
        let rest = other?.delay(for: plan.nodes[1]) ?? .zero
        let delay = rest + Self.staticDelay
        let text = Self.seconds(delay)
        let value = isShared ? "'\(plan.nodes[0]):\(text);\(plan.nodes[1]):0s'" : text
        let command = "crm_resource --resource \(device.id) --set-parameter pcmk_delay_base --parameter-value \(value)"
        return (command, delay)
    }

    // MARK: - A second way

    /// Two devices that lead to one BMC are one way. Pacemaker turns to the watchdog by itself only where no level is meant
    /// for the node; elsewhere a level has to name it.
    private func secondWay(to node: String) -> Row {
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
            return Row(isGood: true, text: "There is a second way to fence \(node) when its BMC dies with it.")
        }
        return Row(
            isGood: false,
            text: "If \(node) loses its power, its BMC goes with it, and nobody can prove that it is off: its services "
                + "start nowhere until a person comes. A switched power strip or sbd as a second level helps: "
                + "docs/reference/fence-agent.md.")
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
    private func watchdog(_ sbd: SBDSettings) -> [Row] {
        var rows: [Row] = []
        func bad(_ text: String, _ command: String? = nil) {
            rows.append(Row(isGood: false, text: text, commands: command.map { [$0] } ?? []))
        }
        if watchdogs.isEmpty {
            bad("sbd cannot end this node: /sys/class/watchdog is empty. Load the driver of its watchdog.")
        } else if !watchdogs.contains(sbd.watchdogName) {
            bad(
                "sbd cannot end this node: SBD_WATCHDOG_DEV in \(SBDSettings.standardPath) is none of its watchdogs; set it "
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
                    "sbd ends a node while corosync still waits for the quorum device: on both nodes set "
                        + "SBD_WATCHDOG_TIMEOUT=\(totem.quorumDeviceSync.wholeMilliseconds / 1000 + 5) in "
                        + "\(SBDSettings.standardPath), and restart the cluster.")
            }
            let waits = plan.options[watchdogTimeout] ?? "0"
            if !waits.hasPrefix("-") {
                let wait = ClusterTime.duration(waits) ?? .zero
                if wait < needed {
                    bad(
                        "The cluster does not wait long enough for the watchdog of a lost node: \(watchdogTimeout) is "
                            + "\(wait == .zero ? "not set" : Self.seconds(wait)), and the watchdog takes "
                            + "\(Self.seconds(sbd.watchdogTimeout)).",
                        "crm_attribute --name \(watchdogTimeout) --update \(Self.seconds(needed))")
                }
                needed = max(needed, wait)
            }
        } else {
            needed = .zero
            if plan.countsOnWatchdog {
                bad(
                    "With sbd on a disk \(watchdogTimeout) has to be 0: a lost node that still reaches its disk goes on, "
                        + "and the cluster would take it for dead.",
                    "crm_attribute --name \(watchdogTimeout) --update 0")
            }
            for device in sbd.devices {
                guard let disk = disks[device] ?? nil else {
                    bad("\(device) carries no header of sbd's, or cannot be read.", "sbd -d \(device) dump")
                    continue
                }
                if disk.messageWait < disk.watchdog * 2 {
                    bad(
                        "msgwait of \(device) is \(Self.seconds(disk.messageWait)), less than twice its watchdog's "
                            + "\(Self.seconds(disk.watchdog)): a node could count as dead before it is. Stop the cluster, "
                            + "and write the header anew: sbd(8), create.")
                }
                needed = max(needed, disk.messageWait)
            }
        }
        // What Pacemaker waits for has to hold all of it, and the time until the loss is noticed.
        let wanted = Duration.seconds((needed * 6 / 5 + totem.untilNoticed).wholeMilliseconds / 1000 + 1)
        if fencing < wanted {
            bad(
                "Pacemaker gives up a fencing by sbd before it can have ended: \(timeout) is \(Self.seconds(fencing)).",
                "crm_attribute --name \(timeout) --update \(Self.seconds(wanted))")
        }
        if rows.isEmpty { rows.append(Row(isGood: true, text: "The times of sbd, corosync and Pacemaker fit.")) }
        return rows
    }

    private static func seconds(_ duration: Duration) -> String { "\((duration.wholeMilliseconds + 999) / 1000)s" }
}
