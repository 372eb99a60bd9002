internal import HealthModel

/// The time that Pacemaker allows one device for fencing one node, and what the delays take of it.
package struct FencingTimeLimit: Sendable {
    package let node: String
    package let device: ConfiguredDevice
    /// "off" or "reboot".
    package let action: String
    /// The option that sets `timeout`.
    package let option: String
    /// The agent is killed after this.
    package let timeout: Duration
    /// The longest wait before the agent starts.
    package let wait: Duration
    /// The least that the agent must be given.
    package let shortestRun: Duration
    private let waitCounts: Bool

    /// Those of each device that could fence `node`.
    package static func all(for node: String, in fencing: FencingConfiguration) -> [FencingTimeLimit] {
        let levels: [[FencingConfiguration.Way]] = fencing.usableLevels(for: node)
        let opening: FencingConfiguration.Way? = fencing.attempts(on: node).first
        return levels.flatMap { level in
            level.compactMap { way in
                way.device.map {
                    FencingTimeLimit(
                        $0, node: node, in: fencing,
                        // Only the very first device waits for priority-fencing-delay.
                        hasPriorityDelay: way.level == nil || way.id == opening?.id,
                        // A reboot by several devices becomes an "off" by all, and then an "on".
                        action: level.count > 1 || $0.kind == .storage ? "off" : fencing.action)
                }
            }
        }
    }

    /// The limit that the first device misses, if no level could fence `node` in time.
    package static func expired(for node: String, in fencing: FencingConfiguration) -> FencingTimeLimit? {
        let late: [FencingTimeLimit] = all(for: node, in: fencing).filter { !$0.allows($0.shortestRun) }
        guard !late.isEmpty else { return nil }
        let ids: [String] = late.map(\.device.id)
        return fencing.usableLevels(for: node).allSatisfy { level in level.contains { ids.contains($0.id) } }
            ? late.first : nil
    }

    private init(
        _ device: ConfiguredDevice, node: String, in fencing: FencingConfiguration,
        hasPriorityDelay: Bool, action: String
    ) {
        (self.node, self.device, self.action) = (node, device, action)
        let options: [String: String] = fencing.cib.options
        let own: String = "pcmk_\(action)_timeout"
        let isOld: Bool = FencingOption.isPacemaker(before: [2, 1, 6], in: options) ?? true
        // These versions read only the digits of a device's timeout: "2min" is two seconds.
        let value: Duration? = device.text(own).flatMap {
            ClusterTime.duration(isOld ? String($0.prefix(while: \.isNumber)) : $0)
        }
        option = value == nil ? FencingOption.timeout.name(in: options) : own
        timeout = value ?? fencing.timeout
        wait = (hasPriorityDelay ? fencing.priorityDelay : .zero) + max(device.baseDelay(for: node), device.randomDelay)
        waitCounts = isOld
        let powerWait: Duration = device.seconds("power_wait") ?? .zero
        // Over Redfish our agent trusts an "off" that it has not seen happen only after the BMC's cache has expired.
        let waitsOutCache: Bool =
            device.type == "fence_forewarn" && TransportKind(options: device.plainOptions) == .redfish
        let cache: Duration = waitsOutCache ? device.seconds("power_cache_time") ?? .seconds(30) : .zero
        shortestRun =
            device.agentDelay + powerWait * (action == "off" ? 1 : 2)
            + max(cache + .seconds(1), device.powerOffTime ?? .zero)
    }

    /// Whether fencing completes if the agent takes `run`. Before 2.1.6 the whole request, with its fixed delays, must end
    /// within 1.2 times the timeout and the random delay (fenced_remote.c, `get_device_timeout`).
    package func allows(_ run: Duration) -> Bool {
        run < timeout && (!waitCounts || wait + run < (timeout + device.randomDelay) * 6 / 5)
    }

    /// What does not fit, for a sentence.
    package func describe(_ run: Duration) -> String {
        let delays: String = run < timeout ? " after delays of \(ClusterTime.text(wait))" : ""
        return "\(ClusterTime.text(run))\(delays), and \(option) is \(ClusterTime.text(timeout))"
    }
}
