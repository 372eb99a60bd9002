internal import HealthModel

/// Compares a pair's fencing delays with `FencingDelays`.
struct SplitCheck {
    let plan: PairPlan
    let devices: [ConfiguredDevice]
    /// nil if one is configured, but Corosync was not asked whether it votes.
    let hasQuorumDevice: Bool?
    /// The node that runs most of the workload, if known.
    let busiest: String?

    func diagnoses() -> [Diagnosis] {
        guard plan.nodes.count == 2, plan.nodes.allSatisfy({ !firstDevices(for: $0).isEmpty }) else { return [] }
        guard let hasQuorumDevice else {
            return [
                Diagnosis(
                    .skip, "fencing-delays", "", "The delays depend on the quorum device.", run: ["forewarn doctor"])
            ]
        }
        // With no-quorum-policy=ignore the side without quorum fences too.
        guard hasQuorumDevice, plan.options["no-quorum-policy"]?.lowercased() != "ignore" else {
            return [delays()] + priorities()
        }
        let needless = settings(.withQuorumDevice, favouring: plan.nodes[0])
        let advice = needless.isEmpty ? "" : " The fencing delays only slow down recovery from a crash."
        let text = "The quorum device decides a split by its tie_breaker, wherever the services run."
        return [Diagnosis(.ok, "fencing-delays", "", text + advice, set: needless)]
    }

    private var priorityDelay: Duration { plan.duration("priority-fencing-delay") ?? .zero }

    private func delays() -> Diagnosis {
        let nodes = plan.nodes.sorted { delay(for: $0) > delay(for: $1) }
        let (favoured, other) = (powerOffTime(of: nodes[0]), powerOffTime(of: nodes[1]))
        let current = FencingDelays(base: delay(for: nodes[0]) - delay(for: nodes[1]), priority: priorityDelay)
        // A crash of the favoured node waits for both delays, so it should be the one that runs less.
        let (idle, busy) = busiest == plan.nodes[1] ? (plan.nodes[0], plan.nodes[1]) : (plan.nodes[1], plan.nodes[0])
        // Only a measurement may shorten a margin: the operator may know that a device is slow.
        func time(of node: String) -> Duration {
            let isByPriority = current.priority > current.base && (node == nodes[0] || current.base == .zero)
            let margin = isByPriority ? current.priority - current.base : current.base
            return powerOffTime(of: node) ?? max(FencingDelays.assumedPowerOffTime, margin - FencingDelays.skew)
        }
        let wanted = FencingDelays.smallest(favoured: time(of: idle), other: time(of: busy))
        let unmeasured = plan.nodes.filter { powerOffTime(of: $0) == nil }
        func result(_ status: Diagnosis.Status, _ text: String, changes: Bool = true) -> Diagnosis {
            let assumption =
                " The power-off time of \(unmeasured.joined(separator: " and ")) is not measured, so "
                + "\(ClusterTime.text(FencingDelays.assumedPowerOffTime)) is assumed (see forewarn test-fence --help)."
            return Diagnosis(
                status, "fencing-delays", "", text + (unmeasured.isEmpty ? "" : assumption),
                set: changes ? settings(wanted, favouring: idle) : [])
        }
        let race = "In a split both nodes could power each other off: "
        if plan.nodes.flatMap(firstDevices).contains(where: { $0.randomDelay > .zero }) {
            return result(.warn, race + "random delays (pcmk_delay_max) can coincide.")
        }
        guard current.isSafe(favoured: favoured, other: other) else {
            let isCertain = !current.isSafe(favoured: favoured ?? .zero, other: other ?? .zero)
            return result(isCertain ? .fail : .warn, race + "their fencing delays are too close together.")
        }
        guard current.priority > current.base else {
            return result(
                .warn, "In a split the node that runs the services may be fenced: priority-fencing-delay is too short.")
        }
        let canShorten = unmeasured.count < 2 && current.priority + delay(for: nodes[1]) > wanted.priority
        return result(
            .ok, "One node survives a split." + (canShorten ? " Shorter delays would be safe too." : ""),
            changes: canShorten)
    }

    /// A default covers resources that are added later. Fence devices must not count as workload.
    private func priorities() -> [Diagnosis] {
        guard plan.defaultPriority == 0, plan.services.allSatisfy({ plan.priority(of: $0) == 0 }) else { return [] }
        return [
            Diagnosis(
                .warn, "priority", "",
                "No resource has a priority, so in a split the node that runs the services may be fenced.",
                set: [ClusterSetting(.resourceDefault, "priority", "10")]
                    + devices.map { ClusterSetting(.meta(of: $0.id), "priority", "0") })
        ]
    }

    /// The devices that Pacemaker tries first: all of the lowest level in turn, or without levels any one.
    private func firstDevices(for node: String) -> [ConfiguredDevice] {
        let able = devices.filter { $0.switchesOff(node) }
        guard hasLevels(node) else {
            let named = able.filter { $0.targets.contains(node) }
            return named.isEmpty ? able.filter(\.targets.isEmpty) : named
        }
        return plan.levels.filter { $0.isMeant(for: node) }.sorted { $0.index < $1.index }
            .map { $0.devices.compactMap { id in able.first { $0.id == id } } }.first { !$0.isEmpty } ?? []
    }

    private func hasLevels(_ node: String) -> Bool { plan.levels.contains { $0.isMeant(for: node) } }

    private func delay(for node: String) -> Duration {
        let each = firstDevices(for: node).map { $0.delay(for: node) }
        return hasLevels(node) ? each.reduce(.zero, +) : each.min() ?? .zero
    }

    private func powerOffTime(of node: String) -> Duration? {
        let each = firstDevices(for: node).map(\.powerOffTime)
        return each.contains(nil) ? nil : each.compactMap { $0 }.reduce(.zero, +)
    }

    /// Only what differs from the configuration.
    private func settings(_ wanted: FencingDelays, favouring favoured: String) -> [ClusterSetting] {
        let delayed = firstDevices(for: favoured).prefix(hasLevels(favoured) ? 1 : .max).map(\.id)
        var settings: [ClusterSetting] = []
        for device in devices {
            let bases = plan.nodes.filter { firstDevices(for: $0).contains { $0.id == device.id } }
                .map { (node: $0, time: $0 == favoured && delayed.contains(device.id) ? wanted.base : .zero) }
            guard let first = bases.first else { continue }
            let place = ClusterSetting.Place.parameter(of: device.id)
            if bases.contains(where: { device.baseDelay(for: $0.node) != $0.time }) {
                let map = bases.map { "\($0.node):\(ClusterTime.text($0.time))" }.joined(separator: ";")
                settings.append(
                    ClusterSetting(place, "pcmk_delay_base", bases.count == 1 ? ClusterTime.text(first.time) : map))
            }
            if device.agentDelay > .zero { settings.append(ClusterSetting(place, "delay", "0")) }
            if device.randomDelay > .zero { settings.append(ClusterSetting(place, "pcmk_delay_max", "0s")) }
        }
        if priorityDelay != wanted.priority {
            settings.append(ClusterSetting(.option, "priority-fencing-delay", ClusterTime.text(wanted.priority)))
        }
        return settings
    }
}
