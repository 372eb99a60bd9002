internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// How long the services of a crashed node are down before Pacemaker starts them elsewhere.
struct OutageEstimate {
    let fencing: FencingConfiguration
    let totem: TotemTimes
    /// The longest msgwait of sbd's disks, where they were read.
    let messageWait: Duration?

    private struct Phase {
        let name: String
        let least: Duration
        let most: Duration

        init(_ name: String, _ least: Duration, to most: Duration? = nil) {
            (self.name, self.least, self.most) = (name, least, max(least, most ?? least))
        }

        var time: String {
            let (low, high): (Int64, Int64) = (
                (least.wholeMilliseconds + 500) / 1000, (most.wholeMilliseconds + 500) / 1000
            )
            return low == high ? "\(low) s" : "\(low) to \(high) s"
        }
    }

    func diagnoses() -> [Check] { fencing.isEnabled ? fencing.nodes.compactMap(diagnosis) : [] }

    private func diagnosis(of node: String) -> Check? {
        guard let level = fencing.usableLevels(for: node).first, FencingTimeLimit.expired(for: node, in: fencing) == nil
        else { return nil }
        let devices: [ConfiguredDevice] = level.compactMap(\.device)
        let noticed: Duration = totem.untilNoticed(nodes: fencing.nodes.count)
        // Pacemaker adds the priority delay only where the survivors are no majority.
        let priority: Duration = fencing.nodes.count == 2 && !devices.isEmpty ? fencing.priorityDelay : .zero
        let skipped: Duration = devices.first { $0.headStart == "auto" }?.agentDelay ?? .zero
        // Probing the peer takes less than a second, and a turn is a second longer than the margin.
        let fixed: Duration =
            devices.map { $0.delay(for: node) }.reduce(priority, +)
            + (devices.contains { $0.headStart != nil } ? .seconds(1) - skipped : .zero)
        let race: SplitRace? = SplitRace(fencing)
        let headStart: HeadStartRace? = race.flatMap { HeadStartRace(fencing, $0) }
        let random: Duration = devices.map { max(.zero, $0.randomDelay - $0.baseDelay(for: node)) }.reduce(.zero, +)
        let dump: Duration = fencing.attempts(on: node).prefix { $0.device?.kind == .listener }
            .map { $0.device?.seconds("timeout") ?? .seconds(60) }.reduce(.zero, +)
        // The quorum device's server gives up on a silent node after 1.2 times the timeout (corosync-qdevice(8)).
        let quorum: Duration = totem.hasQuorumDevice ? totem.quorumDeviceTimeout * 6 / 5 : .zero
        let times: [Phase] = level.map(isolation)
        let phases: [Phase] = [
            Phase("detection", noticed, to: max(noticed, quorum) + .seconds(2)),
            Phase("fencing delays", fixed, to: fixed + random), Phase("waiting for a crash dump", dump),
            Phase("fencing", times.map(\.least).reduce(.zero, +), to: times.map(\.most).reduce(.zero, +)),
        ].filter { $0.most > .zero }
        let total: Phase = Phase("", phases.map(\.least).reduce(.zero, +), to: phases.map(\.most).reduce(.zero, +))
        var advice: [String] = []
        if fixed + random > .zero, fencing.cib.isLarge, fencing.cib.respectsQuorum {
            advice.append("remove the fencing delays, since quorum decides a split")
        }
        if headStart?.chooser == node, let other = fencing.nodes.first(where: { $0 != node }) {
            advice.append("run the services on \(other), whose crash is not waited for")
        }
        if headStart != nil, race?.usesHeadStart == false, fixed > .zero, !totem.hasQuorumDevice {
            advice.append("rerun setup once both nodes run this version")
        }
        let measurable: [ConfiguredDevice] =
            headStart?.chooser == node ? headStart?.devices.map(\.value) ?? [] : devices
        if fixed > .zero, skipped == .zero, !fencing.cib.isLarge, race?.fallbackTime(of: node) == nil,
            measurable.contains(where: { $0.type == "fence_forewarn" && $0.powerOffTime == nil })
        {
            advice.append("run forewarn setup on each node, and let it measure the power-off")
        }
        if fixed + random > .zero, fencing.nodes.count == 2, skipped == .zero || totem.hasQuorumDevice {
            advice.append(
                totem.hasQuorumDevice
                    ? "rerun setup to remove the delays" : "add a quorum device, which needs no delays")
        }
        if quorum > noticed { advice.append("lower the quorum device's timeout") }
        if noticed > .seconds(3) { advice.append("lower Corosync's token, if the network never pauses that long") }
        return Check(
            .ok, .outage, if: node,
            "crashes while it runs \(fencing.cib.isLarge ? "" : "the ")services, they start elsewhere after \(total.time) ("
                + phases.map { "\($0.name) \($0.time)" }.joined(separator: ", ") + ")."
                + (skipped > .zero
                    ? " That takes \(skipped.components.seconds + 1) s longer if it still answers on a network, or if the standby "
                        + "is not ready to take over or runs no forewarnd." : "")
                + (advice.isEmpty ? "" : " To shorten that: \(advice.joined(separator: "; "))."))
    }

    private func isolation(by way: FencingConfiguration.Way) -> Phase {
        guard let device = way.device else {
            // A negative timeout stands for twice that of sbd, which is 5 s by default.
            return Phase(
                way.id,
                FencingOption.watchdogTimeout.value(in: fencing.cib.options).flatMap(ClusterTime.duration)
                    ?? .seconds(10))
        }
        if device.kind == .sbd { return Phase(way.id, messageWait ?? .seconds(10), to: messageWait ?? fencing.timeout) }
        if let measured = device.powerOffTime { return Phase(way.id, measured, to: measured + .seconds(1)) }
        let wait: Duration = device.seconds("power_wait") ?? .zero
        return Phase(way.id, wait, to: wait + FencingDelays.assumedPowerOffTime)
    }
}
