internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// What this node needs before sbd can run: the disk's header, the settings and the service. It never starts sbd.
struct SBDPreparation {
    struct Host {
        var settings: SBDSettings? = SBDSettings.read()
        var watchdogs: [String] = SBDSettings.watchdogs()
        var daemon: SBDDaemon = SBDDaemon()
        var pidFile: String = "/run/sbd.pid"
        var name: String? = KernelFile.line("/proc/sys/kernel/hostname")
        var totem: TotemTimes = .read()
        var run: ProgramRunner = ProgramRunner()
    }

    /// nil unless sbd runs as it should.
    private(set) var running: (proof: String, level: SBDRollout.Level)?
    private(set) var notes: [String] = []
    private let host: Host
    private let settings: SBDSettings
    private let isEnabled: Bool
    private var blankDisk: SharedDisk?
    private var changes: [String: String] = [:]

    /// - Parameter choice: a device, or "watchdog".
    init(_ choice: String, fencing: FencingConfiguration, facts: SetupPlan.Facts, host: Host = Host()) async throws {
        try host.run.require("sbd", from: "sbd")
        guard let settings = host.settings else {
            throw OperationsError("\(SBDSettings.standardPaths[0]) is missing. Reinstall the package sbd.")
        }
        guard settings.feeds(oneOf: host.watchdogs) else {
            throw OperationsError(
                "sbd needs a watchdog, and the kernel has no \(settings.watchdogName). Load its driver now and at boot, or set SBD_WATCHDOG_DEV in \(settings.path)."
            )
        }
        guard settings.devices.isEmpty || settings.devices == [choice] else {
            throw OperationsError(
                "sbd is already configured with \(settings.devices.listed), which setup does not replace. If it is unused, remove SBD_DEVICE from \(settings.path)."
            )
        }
        (self.host, self.settings) = (host, settings)
        isEnabled = await host.run.result(["systemctl", "is-enabled", "sbd"], nil).succeeded
        let asksPacemaker: Bool = PacemakerBoolean.holds(settings.values["SBD_PACEMAKER"] ?? "yes")
        if choice == "watchdog" {
            if !asksPacemaker { changes["SBD_PACEMAKER"] = "yes" }
            try planWatchdog(fencing, facts: facts)
        } else {
            try await plan(SharedDisk(path: choice, run: host.run), fencing, local: facts.local)
            if asksPacemaker, facts.hasTwoNodeQuorum { requireDisk() }
        }
        if !changes.isEmpty || !host.daemon.holdsWatchdog { running = nil }
    }

    var steps: [String] {
        let times: String =
            "watchdog \(ClusterTime.text(settings.watchdogTimeout)), msgwait \(ClusterTime.text(settings.watchdogTimeout * 2))"
        var steps: [String] = blankDisk.map { ["\($0.path): write an sbd header (\(times))"] } ?? []
        steps += changes.sorted(by: <).map { "\(settings.path): set \($0)=\($1)" }
        return steps + (isEnabled ? [] : ["sbd.service: enable"])
    }

    func apply() async throws {
        try await blankDisk?.initialise(watchdog: settings.watchdogTimeout)
        if !changes.isEmpty { try settings.write(changes) }
        if !isEnabled { try await host.run.succeed(["systemctl", "enable", "sbd"]) }
    }

    private mutating func plan(_ disk: SharedDisk, _ fencing: FencingConfiguration, local: String) async throws {
        try host.run.require("fence_sbd", from: "fence-agents")
        guard !fencing.waitsForWatchdog else {
            throw OperationsError(
                "This cluster uses sbd without a disk, and with one a lost node would no longer reset itself. First set \(FencingOption.watchdogTimeout.name(in: fencing.cib.options)) to 0 and remove the watchdog levels."
            )
        }
        if settings.devices.isEmpty {
            changes["SBD_DEVICE"] = disk.path
            if disk.path.split(separator: "/").count == 2 {
                notes.append("\(disk.path) may be another disk after a reboot. Prefer its name in /dev/disk/by-id.")
            }
        }
        // sbd reads the slot of the host name, and Pacemaker writes to that of the node name.
        let options: [Substring] = (settings.values["SBD_OPTS"] ?? "").split(separator: " ")
        let slot: String? =
            options.lastIndex(of: "-n").flatMap { options[$0...].dropFirst().first }.map(String.init) ?? host.name
        if slot?.lowercased() != local.lowercased() {
            changes["SBD_OPTS"] = (options + ["-n", local[...]]).joined(separator: " ")
        }
        guard let header = try await disk.header() else { return blankDisk = disk }
        let members: [String] = fencing.cib.nodeNames.map { $0.lowercased() }
        if settings.devices.isEmpty, !fencing.nodes.contains(where: fencing.reliesOnSBD),
            let stranger = header.nodes.first(where: { !members.contains($0) })
        {
            throw OperationsError(
                "\(disk.path) has a slot for \(stranger), so another cluster may use it. If none does, run: sbd -d \(disk.path) create"
            )
        }
        guard host.daemon.disks == [disk.path], header.nodes.contains(local.lowercased()) else { return }
        running = ("\(header.uuid):\(disk.path)", .disk(path: disk.path, messageWait: header.times.messageWait))
    }

    /// With `two_node` a lone node keeps quorum, and sbd 1.5.2 has been seen to keep it running without its disk, where it
    /// cannot read the message that fences it.
    private mutating func requireDisk() {
        changes.merge(["SBD_PACEMAKER": "no", "SBD_SYNC_RESOURCE_STARTUP": "no"]) { $1 }
        notes.append(
            "In a pair without a quorum device, a node that loses the sbd disk must reset itself. A failure of that disk therefore "
                + "resets both nodes. To avoid that, add a quorum device before you apply this plan.")
    }

    private mutating func planWatchdog(_ fencing: FencingConfiguration, facts: SetupPlan.Facts) throws {
        guard fencing.nodes.count > 2 && !facts.hasTwoNodeQuorum || facts.usesQuorumDevice else {
            throw OperationsError(
                "sbd without a disk needs three votes and no two_node. Add --quorum-device HOST, or give --sbd a shared disk."
            )
        }
        guard fencing.cib.respectsQuorum, fencing.cib.options["no-quorum-policy"]?.lowercased() != "freeze" else {
            throw OperationsError(
                "With this no-quorum-policy a node that is cut off keeps its services. Set it to stop, or give --sbd a shared disk."
            )
        }
        guard !fencing.cib.primitives.contains(where: { $0.type == "remote" }) else {
            throw OperationsError(
                "The watchdog timeout would also apply to the remote nodes, where setup cannot check sbd. Give --sbd a shared disk."
            )
        }
        try host.run.require("fence_watchdog", from: "pacemaker (2.1.2 or later)")
        // Corosync does not answer sbd while it waits for the quorum device.
        if host.totem.hasQuorumDevice, settings.watchdogTimeout <= host.totem.quorumDeviceSync {
            changes["SBD_WATCHDOG_TIMEOUT"] = "\(host.totem.quorumDeviceSync.components.seconds + 5)"
        }
        var (file, start): (stat, stat) = (stat(), stat())
        guard host.daemon.disks.isEmpty, host.daemon.watched.contains("Pacemaker"), stat(settings.path, &file) == 0,
            stat(host.pidFile, &start) == 0, file.st_mtim.tv_sec <= start.st_mtim.tv_sec
        else { return }
        running = (
            "watchdog:\(ClusterTime.text(settings.watchdogTimeout))", .watchdog(timeout: settings.watchdogTimeout)
        )
    }
}
