internal import Cluster
internal import HealthModel

/// Compares a pair's fencing delays with `FencingDelays`.
struct SplitCheck {
    let fencing: FencingConfiguration
    let race: SplitRace
    /// nil if one is configured, but Corosync was not asked whether it votes.
    let hasQuorumDevice: Bool?
    /// The node that runs most of the workload, if known.
    let busiest: String?
    /// Whether the settings may convert the pair to `head_start`. Only setup knows that, and applies them in one step.
    var converts: Bool = false

    func diagnoses() -> [Check] {
        guard let hasQuorumDevice else {
            return [
                Check(
                    .skip, .fencingDelays, "", "The delays depend on the quorum device.", run: ["forewarn doctor"])
            ]
        }
        guard hasQuorumDevice, race.respectsQuorum else {
            guard let headStart = HeadStartRace(fencing, race) else {
                return [race.cutsStorage ? storageRace() : delays()] + priorities()
            }
            guard converts || race.usesHeadStart else {
                return [delays(), HeadStartCheck.switchRestart] + priorities()
            }
            let margin: Duration =
                race.usesHeadStart
                ? race.delay(for: headStart.chooser ?? race.nodes[1])
                : HeadStartRace.margin(powerOffTime: max(time(of: idle), time(of: busy)))
            return [
                HeadStartCheck(
                    race: race, headStart: headStart, chooser: headStart.chooser ?? idle, configuredMargin: margin,
                    hasOutlets: fencing.devices.contains { FenceAgentKind.outletAgents.contains($0.type) },
                    mayWithdraw: fencing.mayWithdraw
                )
                .diagnosis()
            ]
        }
        let needless = settings(.withQuorumDevice, favouring: fencing.nodes[0])
        let advice = needless.isEmpty ? "" : " The fencing delays only slow down recovery from a crash."
        let text = "The quorum device decides a split by its tie_breaker, wherever the services run."
        return [Check(.ok, .fencingDelays, "", text + advice, set: needless)]
    }

    private var priorityDelay: Duration { fencing.priorityDelay }

    /// The device itself must not be changed: Pacemaker would unfence both nodes and restart their services.
    private func storageRace() -> Check {
        guard priorityDelay == .zero else {
            return Check(
                .ok, .fencingDelays, "",
                "In a split the node that runs the services cuts the other off from the disks first.")
        }
        let wanted: Duration = FencingDelays.smallest(favoured: nil, other: nil).base
        return Check(
            .warn, .fencingDelays, "",
            "In a split the node that runs the services may be cut off from the disks: priority-fencing-delay is not set.",
            set: [ClusterSetting(.option, "priority-fencing-delay", ClusterTime.text(wanted))])
    }

    /// A crash of the favoured node, or of the chooser, costs more, so that should be the one that runs less.
    private var idle: String { fencing.nodes[busiest == fencing.nodes[1] ? 0 : 1] }
    private var busy: String { fencing.nodes[busiest == fencing.nodes[1] ? 1 : 0] }

    /// Only a measurement may shorten a margin: the operator may know that a device is slow.
    private func time(of node: String) -> Duration {
        let current: FencingDelays = race.delays
        let isByPriority = current.priority > current.base && (node == race.nodes[0] || current.base == .zero)
        let margin = isByPriority ? current.priority - current.base : current.base
        return max(race.slowestPowerOff(of: node), race.powerOffTime(of: node) ?? margin - FencingDelays.skew)
    }

    private func delays() -> Check {
        let nodes: [String] = race.nodes
        let (favoured, other) = (race.slowestPowerOff(of: nodes[0]), race.slowestPowerOff(of: nodes[1]))
        let current: FencingDelays = race.delays
        let wanted = FencingDelays.smallest(favoured: time(of: idle), other: time(of: busy))
        let unmeasured = fencing.nodes.filter { race.powerOffTime(of: $0) == nil }
        func result(_ status: Check.Status, _ text: String, changes: Bool = true) -> Check {
            let assumption =
                " The power-off time of \(unmeasured.joined(separator: " and ")) is not measured, so "
                + "\(ClusterTime.text(FencingDelays.assumedPowerOffTime)) is assumed (see forewarn test-fence --help)."
                + (changes && unmeasured.contains { time(of: $0) > FencingDelays.assumedPowerOffTime }
                    ? " The longer margin that is configured is kept for both directions, in case the device needs it."
                    : "")
            return Check(
                status, .fencingDelays, "", text + (unmeasured.isEmpty ? "" : assumption), affects: .crashRecovery,
                set: changes ? settings(wanted, favouring: idle) : [])
        }
        let risk: String = "In a split both nodes could power each other off: "
        if race.usesHeadStart {
            return result(
                race.isCertainlyUnsafe ? .fail : .warn,
                risk + "head_start needs one fence_forewarn device as the first for each node.")
        }
        if race.isRandom {
            return result(.warn, risk + "random delays (pcmk_delay_max) can coincide.")
        }
        guard current.isSafe(favoured: favoured, other: other) else {
            return result(race.isCertainlyUnsafe ? .fail : .warn, risk + "their fencing delays are too close together.")
        }
        guard current.priority > current.base else {
            return result(
                .warn, "In a split the node that runs the services may be fenced: priority-fencing-delay is too short.")
        }
        let canShorten = unmeasured.count < 2 && current.priority + race.delay(for: nodes[1]) > wanted.priority
        return result(
            .ok,
            "One node survives a split of an idle cluster. During a move both could be powered off; only a quorum device prevents that."
                + (canShorten ? " Shorter delays would be safe too." : ""),
            changes: canShorten)
    }

    /// A default covers resources that are added later. Fence devices must not count as workload.
    private func priorities() -> [Check] {
        // The instances of a plain clone add the same to both nodes.
        let services: [Resource] = fencing.cib.resources.topLevel.filter {
            !$0.agent.isFenceDevice && ($0.kind != .clone || $0.isPromotable)
        }
        let values: [String?] = services.flatMap(\.parts).map { $0.ownMeta["priority"] }
        guard (values + [fencing.cib.resourceDefault("priority")]).allSatisfy({ Score.points($0 ?? "0") == 0 })
        else { return [] }
        return [
            Check(
                .warn, .priority, "",
                "No resource has a priority, so in a split the node that runs the services may be fenced.",
                set: [ClusterSetting(.resourceDefault, "priority", "10")]
                    + fencing.devices.map { ClusterSetting(.meta(of: $0.id), "priority", "0") })
        ]
    }

    /// Only what differs from the configuration.
    private func settings(_ wanted: FencingDelays, favouring favoured: String) -> [ClusterSetting] {
        let delayed = race.firstDevices(for: favoured).prefix(race.hasLevels(favoured) ? 1 : .max).map(\.id)
        var settings: [ClusterSetting] = []
        for device in fencing.devices where !device.needsUnfencing {
            let bases = fencing.nodes.filter { race.firstDevices(for: $0).contains { $0.id == device.id } }
                .map { (node: $0, time: $0 == favoured && delayed.contains(device.id) ? wanted.base : .zero) }
            guard let first = bases.first else { continue }
            let place = ClusterSetting.Place.parameter(of: device.id)
            if bases.contains(where: { device.baseDelay(for: $0.node) != $0.time }) {
                let map = bases.map { "\($0.node):\(ClusterTime.text($0.time))" }.joined(separator: ";")
                settings.append(
                    ClusterSetting(place, "pcmk_delay_base", bases.count == 1 ? ClusterTime.text(first.time) : map))
            }
            if device.agentDelay > .zero { settings.append(ClusterSetting(place, "delay", "0")) }
            if device.headStart != nil { settings.append(ClusterSetting(place, "head_start", "off")) }
            if device.randomDelay > .zero { settings.append(ClusterSetting(place, "pcmk_delay_max", "0s")) }
        }
        if priorityDelay != wanted.priority {
            settings.append(ClusterSetting(.option, "priority-fencing-delay", ClusterTime.text(wanted.priority)))
        }
        return settings
    }
}
