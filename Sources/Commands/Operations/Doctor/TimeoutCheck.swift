internal import Cluster
internal import HealthModel
internal import PowerControl

/// Whether Pacemaker waits long enough for the delays and the fence agent.
struct TimeoutCheck {
    let fencing: FencingConfiguration

    /// The `power_timeout` of the stock agents.
    private static let usualPowerTimeout: Duration = .seconds(20)

    private var limits: [FencingTimeLimit] { fencing.nodes.flatMap { FencingTimeLimit.all(for: $0, in: fencing) } }
    private var tooShort: [FencingTimeLimit] { limits.filter { !$0.allows(Self.longestRun($0)) } }

    /// Timeouts that cover every device.
    var settings: [ClusterSetting] {
        let tooShort: [FencingTimeLimit] = tooShort
        return tooShort.flatMap { settings(for: $0, among: tooShort) }.removingDuplicates + attempts
    }

    /// Pacemaker stops after ten failed requests. A network outage uses those up, and so do the seconds after a peer's return.
    private var attempts: [ClusterSetting] {
        guard SplitRace(fencing)?.usesHeadStart == true, FencingOption.maxAttempts.value(in: fencing.cib.options) == nil
        else { return [] }
        return [ClusterSetting(.option, FencingOption.maxAttempts.name(in: fencing.cib.options), "100")]
    }

    func diagnoses() -> [Check] {
        let tooShort: [FencingTimeLimit] = tooShort
        let retries: [Check] = attempts.map {
            Check(
                .warn, .fenceTimeout, $0.name,
                "Pacemaker repeats a failed fencing only ten times, which a network outage can use up.",
                affects: .crashRecovery, set: [$0])
        }
        return retries
            + tooShort.map { limit in
                let (id, node): (String, String) = (limit.device.id, limit.node)
                let isCertain: Bool = !limit.allows(limit.shortestRun)
                let text: String =
                    isCertain
                    ? "Fencing of \(node) by \(id) would time out: it needs at least \(limit.describe(limit.shortestRun))."
                    : "Fencing of \(node) by \(id) can time out: a slow device needs up to \(limit.describe(Self.longestRun(limit)))."
                let remedy: [ClusterSetting] = settings(for: limit, among: tooShort)
                let restarts: Bool = limit.device.needsUnfencing && remedy.contains { $0.place != .option }
                return Check(
                    isCertain && FencingTimeLimit.expired(for: node, in: fencing) != nil ? .fail : .warn, .fenceTimeout,
                    id,
                    text + (restarts ? " Changing this device restarts the services, so choose a quiet time." : ""),
                    affects: .crashRecovery, set: remedy)
            }
    }

    /// What `stonith-action=off` needs beside itself: the limits for a reboot no longer apply then.
    var carriedToOff: [ClusterSetting] {
        var found: [ClusterSetting] = []
        var general: Duration = fencing.timeout
        for device in fencing.devices {
            for name in ["timeout", "retries"] {
                guard let value = device.text("pcmk_reboot_\(name)"), device.text("pcmk_off_\(name)") == nil else {
                    continue
                }
                if !device.needsUnfencing {
                    found.append(ClusterSetting(.parameter(of: device.id), "pcmk_off_\(name)", value))
                } else if name == "timeout" {
                    general = max(general, ClusterTime.duration(value) ?? .zero)
                }
            }
        }
        return found + (general > fencing.timeout ? [generalSetting(general)] : [])
    }

    private static func longestRun(_ limit: FencingTimeLimit) -> Duration {
        let device: ConfiguredDevice = limit.device
        guard device.type == "fence_forewarn" else {
            return limit.shortestRun + (device.seconds("power_timeout") ?? usualPowerTimeout)
        }
        var wait: Duration = device.agentDelay
        if let headStart = device.headStart.flatMap(HeadStart.init) {
            // Pacemaker's second attempt gets only what the first has left of the timeout, and must not be cut short.
            let attempts: Int = device.text("pcmk_\(limit.action)_retries") == "1" ? 1 : 2
            wait = FenceDevice.longestTurn(headStart, delay: wait, options: device.plainOptions) * attempts
        }
        return max(
            limit.shortestRun,
            wait + FenceDevice.timeLimit(ofAction: limit.action, options: device.plainOptions))
    }

    /// Devices and nodes that share an option get the same value, so that the commands can run in any order.
    private func settings(for limit: FencingTimeLimit, among tooShort: [FencingTimeLimit]) -> [ClusterSetting] {
        let isOwn: Bool = limit.option.hasPrefix("pcmk_")
        let sharing: [FencingTimeLimit] = tooShort.filter {
            $0.option == limit.option && (!isOwn || $0.device.id == limit.device.id)
        }
        let needs: [Duration] = sharing.flatMap { other in
            // The operator has said how slow this device is, if only for the other action.
            [
                other.wait + Self.longestRun(other),
                other.device.text("pcmk_reboot_timeout").flatMap(ClusterTime.duration).map { $0 - .seconds(1) }
                    ?? .zero,
            ]
        }
        let wanted: Duration = .seconds(((needs.max() ?? .zero).wholeMilliseconds / 10_000 + 1) * 10)
        return [
            isOwn
                ? ClusterSetting(.parameter(of: limit.device.id), limit.option, ClusterTime.text(wanted))
                : generalSetting(wanted)
        ]
    }

    private func generalSetting(_ timeout: Duration) -> ClusterSetting {
        ClusterSetting(.option, FencingOption.timeout.name(in: fencing.cib.options), ClusterTime.text(timeout))
    }
}
