package import HealthModel

/// The race of a pair whose fence agents do the waiting, with their option `head_start`.
///
/// They take turns of the margin plus 1 s, and the *chooser* may take the very first (`FencingTurn`).
package struct HeadStartRace {
    /// Where nothing was measured: a slow login, and a BMC that then holds the power button.
    package static let assumedPowerOffTime: Duration = .seconds(10)

    private let fencing: FencingConfiguration
    private let race: SplitRace
    /// By the node that each powers off.
    package let devices: [String: ConfiguredDevice]

    /// nil unless Pacemaker tries one fence_forewarn device of its own first for each node.
    package init?(_ fencing: FencingConfiguration, _ race: SplitRace) {
        let first: [[ConfiguredDevice]] = fencing.nodes.map(race.firstDevices)
        guard first.allSatisfy({ $0.count == 1 && $0[0].type == "fence_forewarn" }), first[0][0].id != first[1][0].id
        else { return nil }
        (self.fencing, self.race) = (fencing, race)
        devices = Dictionary(zip(fencing.nodes, first.joined()), uniquingKeysWith: { $1 })
    }

    /// The smallest safe margin, in whole seconds. A power-off may start 5 s into a turn.
    package static func margin(powerOffTime: Duration) -> Duration {
        .seconds(((powerOffTime + .seconds(4)).wholeMilliseconds + 999) / 1000)
    }

    /// For the slower BMC, or the level behind it.
    package var neededMargin: Duration {
        let times: [Duration] = race.nodes.map { race.slowestPowerOff(of: $0, assuming: Self.assumedPowerOffTime) }
        return Self.margin(powerOffTime: times.max() ?? .zero)
    }

    /// nil unless one device has `head_start=auto` and the other `never`.
    package var chooser: String? {
        guard devices.values.contains(where: { $0.headStart == "auto" }) else { return nil }
        return devices.first { $0.value.headStart == "never" }?.key
    }

    /// The settings that differ from the configuration.
    package func settings(chooser: String, margin: Duration) -> [ClusterSetting] {
        var settings: [ClusterSetting] = []
        for (node, device) in devices.sorted(by: { $0.key < $1.key }) {
            let place: ClusterSetting.Place = .parameter(of: device.id)
            let (mode, delay): (String, Duration) = node == chooser ? ("never", margin) : ("auto", margin * 2)
            if device.agentDelay != delay {
                settings.append(ClusterSetting(place, "delay", String(delay.components.seconds)))
            }
            if device.headStart != mode { settings.append(ClusterSetting(place, "head_start", mode)) }
            if device.baseDelay(for: node) > .zero { settings.append(ClusterSetting(place, "pcmk_delay_base", "0s")) }
            if device.randomDelay > .zero { settings.append(ClusterSetting(place, "pcmk_delay_max", "0s")) }
        }
        if fencing.priorityDelay > .zero { settings.append(ClusterSetting(.option, "priority-fencing-delay", "0s")) }
        return settings
    }
}
