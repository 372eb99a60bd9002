package import FoundationEssentials
internal import HealthModel

/// What Pacemaker would use to fence each node, according to the CIB. The actuator, doctor and setup all read it here.
package struct FencingConfiguration: Sendable {
    /// One device that Pacemaker would try for a node.
    package struct Way: Sendable {
        package let id: String
        /// nil without a topology: each device is then enough by itself.
        package let level: Int?
        /// nil for the watchdog, and for a name in a level that no device has.
        package let device: ConfiguredDevice?
        /// Why the configuration rules it out; nil if it does not.
        package let refusal: String?

        package var isWatchdog: Bool { id == FencingTest.Way.watchdog }
    }

    package let cib: CIBReading
    /// Cluster members, without remote nodes.
    package let nodes: [String]
    package let devices: [ConfiguredDevice]
    package let hasQuorumDevice: Bool
    private let placement: DevicePlacement

    package init(_ cib: CIBReading, hasQuorumDevice: Bool = false, at now: Date = Date()) {
        self.cib = cib
        self.hasQuorumDevice = hasQuorumDevice
        nodes = cib.memberNames
        devices = ConfiguredDevice.devices(in: cib.tree)
        placement = DevicePlacement(cib, devices: Set(devices.map(\.id)), at: now)
    }

    // MARK: - Options

    package var isEnabled: Bool { PacemakerBoolean.holds(FencingOption.enabled.value(in: cib.options) ?? "true") }

    /// What the scheduler asks of a device for a lost node: "off" or "reboot".
    package var action: String {
        ["off", "poweroff"].contains(FencingOption.action.value(in: cib.options)?.lowercased()) ? "off" : "reboot"
    }

    package var timeout: Duration {
        FencingOption.timeout.value(in: cib.options).flatMap(ClusterTime.interval) ?? .seconds(60)
    }

    package var priorityDelay: Duration { cib.options["priority-fencing-delay"].flatMap(ClusterTime.interval) ?? .zero }

    /// sbd sets `have-watchdog` where it runs.
    package var runsSBD: Bool { PacemakerBoolean.holds(cib.options["have-watchdog"]) }

    /// Pacemaker assumes that a lost node has reset itself after a timeout. A negative one is derived from sbd's.
    package var waitsForWatchdog: Bool {
        let text: String = FencingOption.watchdogTimeout.value(in: cib.options) ?? "0"
        return runsSBD && (text.hasPrefix("-") || ClusterTime.duration(text) ?? .zero > .zero)
    }

    /// A failed fencing must start no other level, device or watchdog. DLM needs a fencing after every split.
    package var mayWithdraw: Bool {
        nodes.count == 2 && !runsSBD
            && nodes.allSatisfy { attempts(on: $0).map { $0.device?.headStart != nil } == [true] }
            && !cib.primitives.contains { $0.type == "controld" }
    }

    // MARK: - Ways

    /// Everything that Pacemaker would try for `node`, in that order.
    package func attempts(on node: String) -> [Way] {
        let levels: [FencingTopology.Level] = FencingTopology(cib: cib).levels(of: node)
        guard levels.isEmpty else {
            return levels.flatMap { level in level.devices.map { way($0, level: level.index, to: node) } }
        }
        let all: [Way] = devices.filter { $0.mayTarget(node) && $0.id != FencingTest.Way.watchdog }
            .map { way($0.id, level: nil, to: node) }
        // A device that is disabled, or kept off the other nodes, is not meant for this one, unless there is nothing else.
        let meant: [Way] = all.filter { $0.device.map { $0.isEnabled && hasOtherHost($0, than: node) } == true }
        // Without a topology Pacemaker turns to the watchdog by itself, after every device has failed.
        let watchdog: Way = way(FencingTest.Way.watchdog, level: nil, to: node)
        if watchdog.refusal == nil { return meant + [watchdog] }
        return !meant.isEmpty ? meant : waitsForWatchdog ? all + [watchdog] : all
    }

    /// The attempts that can isolate `node`: a level that only waits for a crash dump, or a heuristic, is left out beside
    /// them.
    package func ways(to node: String) -> [Way] {
        let all: [Way] = attempts(on: node)
        let real: [Way] = all.fencingLevels { $0.level }
            .map { level in level.filter { $0.device?.kind != .heuristic } }
            .filter { level in !level.allSatisfy { $0.device?.kind == .listener } }.flatMap { $0 }
        return real.isEmpty ? all : real
    }

    /// The levels that the configuration does not rule out, each with all the devices that it needs.
    package func usableLevels(for node: String) -> [[Way]] {
        ways(to: node).fencingLevels { $0.level }.filter { level in level.allSatisfy { $0.refusal == nil } }
    }

    /// Whether the location constraints let the fencer of `host` use the device.
    package func permits(_ device: String, on host: String) -> Bool { placement.allows(device, on: host) }

    /// Whether its monitor counts on any node. A device for several nodes always runs on one of its targets, and one that
    /// unfences works on storage that all nodes reach.
    func mayRunOnTarget(_ device: ConfiguredDevice) -> Bool {
        device.kind == .storage || device.needsUnfencing || claims(of: device).count > 1
    }

    private func way(_ id: String, level: Int?, to node: String) -> Way {
        let device: ConfiguredDevice? = devices.first { $0.id == id }
        guard id != FencingTest.Way.watchdog else {
            return Way(id: id, level: level, device: nil, refusal: watchdogRefusal(for: node, limitedBy: device))
        }
        guard let device else {
            return Way(
                id: id, level: level, device: nil, refusal: "the fencing topology names it, but it does not exist")
        }
        return Way(id: id, level: level, device: device, refusal: refusal(of: device, for: node))
    }

    private func refusal(of device: ConfiguredDevice, for node: String) -> String? {
        guard device.mayTarget(node) else { return "neither its pcmk_host_list nor its pcmk_host_map names \(node)" }
        guard device.isEnabled else { return "it is disabled (target-role is Stopped)" }
        if let reason = device.kind.refusal ?? wrongMachine(device) ?? wrongOutlet(device) { return reason }
        if device.hidesTargets {
            return "without pcmk_host_list, pcmk_list_action=monitor keeps it from listing any node"
        }
        if let other = device.text("pcmk_\(action)_action"),
            !["off", "reboot", "poweroff", "reset", "cycle", "disable"].contains(other.lowercased())
        {
            return "pcmk_\(action)_action is \(other), which powers nothing off"
        }
        guard nodes.count > 1, !hasOtherHost(device, than: node) else { return nil }
        return "its location constraints allow it on no node other than \(node)"
    }

    private func hasOtherHost(_ device: ConfiguredDevice, than node: String) -> Bool {
        nodes.contains { $0 != node && placement.allows(device.id, on: $0) }
    }

    /// The members for which Pacemaker would use the device.
    private func claims(of device: ConfiguredDevice) -> [String] {
        nodes.filter { node in
            let levels: [FencingTopology.Level] = FencingTopology(cib: cib).levels(of: node)
            return device.isEnabled && device.mayTarget(node) && hasOtherHost(device, than: node)
                && (levels.isEmpty || levels.contains { $0.devices.contains(device.id) })
        }
    }

    /// A list is taken at its word: with a ban, a node could still fence its peer through the wrong device.
    private func users(of device: ConfiguredDevice) -> [String] {
        device.goesByList ? nodes.filter(device.names) : claims(of: device)
    }

    /// Two nodes on one outlet, or with the name of one virtual machine.
    private func wrongOutlet(_ device: ConfiguredDevice) -> String? {
        guard device.kind == .other, device.type.hasPrefix("fence_") else { return nil }
        let alike: [ConfiguredDevice] = devices.filter { $0.isEnabled && $0.hasSameController(as: device) }
        let uses: [(node: String, outlets: Set<Substring>)] = alike.flatMap { other in
            users(of: other).map { ($0, other.outlets(for: $0)) }
        }
        for node in users(of: device) {
            let own: Set<Substring> = device.outlets(for: node)
            guard let clash = uses.first(where: { $0.node != node && !$0.outlets.isDisjoint(with: own) }) else {
                continue
            }
            return
                "its plug \(own.intersection(clash.outlets).min() ?? "") is set for \(node) and \(clash.node), so that fencing one "
                + "could switch off the other; give each node its own plug in pcmk_host_map"
        }
        return nil
    }

    /// A BMC has one machine behind it: for two nodes it would power off the same one each time.
    private func wrongMachine(_ device: ConfiguredDevice) -> String? {
        guard device.kind == .bmc else { return nil }
        let own: [BMCAddress] = users(of: device).compactMap(device.address)
        // `target` of fence_ipmilan is a controller behind the one that answers.
        let others: [ConfiguredDevice] = devices.filter {
            $0.kind == .bmc && $0.isEnabled && $0.text("target") == device.text("target")
        }
        for address in own {
            let uses: [(id: String, node: String)] = others.flatMap { other in
                users(of: other).filter { other.address(for: $0)?.isWrittenLike(address) == true }.map {
                    (other.id, $0)
                }
            }
            let sharing: [String] = nodes.filter { node in uses.contains { $0.node == node } }
            guard sharing.count > 1 else { continue }
            let ids: String = Set(uses.map(\.id)).sorted().joined(separator: ", ")
            return
                "its BMC is set for \(sharing.joined(separator: " and ")) (\(ids)), so that fencing one could switch off "
                + "the other; give each node a fence device with its own BMC and pcmk_host_list"
        }
        return nil
    }

    /// - Parameter device: a fence_watchdog device named `watchdog`, whose host list limits self-fencing.
    private func watchdogRefusal(for node: String, limitedBy device: ConfiguredDevice?) -> String? {
        guard runsSBD else { return "sbd does not run (have-watchdog is false)" }
        guard waitsForWatchdog else {
            return
                "\(FencingOption.watchdogTimeout.name(in: cib.options)) is not set, so the cluster does not wait for it"
        }
        if let device, !device.mayTarget(node) { return "its pcmk_host_list does not name \(node)" }
        // Of two nodes that no longer hear each other a watchdog ends neither (sbd(8)).
        guard nodes.count <= 2, !hasQuorumDevice else { return nil }
        return "a watchdog cannot decide a split of two nodes without a quorum device (corosync-qdevice(8))"
    }
}
