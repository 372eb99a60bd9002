internal import HealthModel

/// Whether Pacemaker's records show that each configured way to fence a node works.
struct FencePathReading {
    private enum Finding {
        case proved(String)
        /// It may well work, but nothing would notice if it did not.
        case untested(String)
        case broken(String, commands: [ShellCommand]? = nil)
    }

    let cib: CIBReading
    let fencing: FencingConfiguration
    let monitor: MonitorReading

    func paths() -> [FencePath] {
        monitor.nodes.flatMap { node in fencing.ways(to: node.name).map { path(to: node.name, by: $0) } }
    }

    private func path(to target: String, by way: FencingConfiguration.Way) -> FencePath {
        var path: FencePath = FencePath(
            target: target, device: way.id, level: way.level, node: nil, proved: false, since: nil, evidence: "")
        if way.device?.kind == .bmc { path.isBMC = true }
        if monitor.nodes.count > 2, way.device != nil {
            let banned: [String] = monitor.nodes.map(\.name).filter { $0 != target && !fencing.permits(way.id, on: $0) }
            path.bannedHosts = banned.isEmpty ? nil : banned
        }
        let finding: Finding =
            if !monitor.stonithEnabled {
                .broken("\(FencingOption.enabled.name(in: cib.options)) is false")
            } else if let refusal = way.refusal {
                .broken(refusal)
            } else if let device = way.device {
                judge(device, &path)
            } else {
                .proved("sbd runs, and Pacemaker waits for the watchdog to reset \(target).")
            }
        switch finding {
        case .proved(let evidence): (path.proved, path.evidence) = (true, evidence)
        case .untested(let reason):
            path.evidence = "\(way.id) is not verified to fence \(target): \(reason)."
            (path.isUnverified, path.repairs) = (true, way.device.flatMap { testing($0, for: target) })
        case .broken(let reason, let commands):
            (path.evidence, path.repairs) = ("\(way.id) is not verified to fence \(target): \(reason).", commands)
        }
        return path
    }

    private func judge(_ device: ConfiguredDevice, _ path: inout FencePath) -> Finding {
        let (id, target): (String, String) = (device.id, path.target)
        if let disproof: String = device.disproof(for: target) {
            let node: String = target.shellWord
            return .broken(
                disproof, commands: [ShellCommand("forewarn bmc reset", on: node), "forewarn test-fence \(node)"])
        }
        if let stray = device.strayMonitor(for: target) { return .untested(stray) }
        let cleanup: [ShellCommand] = ["crm_resource --cleanup --resource \(id.shellWord)"]
        let instances: [ResourceView] = monitor.resources.filter { $0.id == id && !$0.nodes.isEmpty }
        guard let instance = instances.first(where: { !$0.nodes.contains(target) }) ?? instances.first,
            let node = instance.nodes.first(where: { $0 != target }) ?? instance.nodes.first
        else {
            return failure(of: id).map { .broken("it is stopped; \($0)", commands: cleanup) }
                ?? .untested("it is stopped")
        }
        path.node = node
        guard monitor.nodes.contains(where: { $0.name == node && $0.online && !$0.unclean && !$0.pending }) else {
            return .untested("\(node), where it runs, is not online")
        }
        guard ["Started", "Unpromoted", "Promoted"].contains(instance.role), !instance.failed, !instance.blocked else {
            return .broken(
                "it is \(instance.role)\(instance.failed ? " and failed" : "") on \(node)", commands: cleanup)
        }
        // A device that has fled to its own target no longer shows that it failed where it is needed.
        if node == target, let failure = failure(of: id, besides: target) { return .broken(failure, commands: cleanup) }
        guard let history = DeviceHistory(of: id, on: node, in: cib) else {
            return .untested("no start or monitor of it is on record on \(node)")
        }
        path.since = history.since
        let verb: String = history.newest["operation"] ?? "operation"
        guard history.succeeded else {
            return .broken("its last \(verb) on \(node) failed", commands: cleanup)
        }
        if let gap = gap(in: history, of: device, isOnTarget: node == target) { return .untested(gap) }
        let pace: String = history.interval.map { " (it runs every \($0 / 1000) s)" } ?? ""
        return .proved("\(id) runs on \(node); its last \(verb) there succeeded\(pace).")
    }

    /// Why a failure would go unnoticed. The peer's agent tests the device from its side, if that reaches the device.
    private func gap(in history: DeviceHistory, of device: ConfiguredDevice, isOnTarget: Bool) -> String? {
        guard !device.canBeTested else { return nil }
        if isOnTarget, !fencing.mayRunOnTarget(device) {
            return "it is monitored on the target itself only, and pcmk_list_action is not monitor"
        }
        guard device.hasRecurringMonitor else { return "no recurring monitor is configured, so nothing tests it" }
        guard let interval = history.interval, interval > DeviceHistory.longestInterval else { return nil }
        return "its monitor runs every \(interval / 60_000) min only, so that its last success may be as old"
    }

    /// Commands that let the device be tested. They never ban it: the fencer of that node could then not use it.
    private func testing(_ device: ConfiguredDevice, for target: String) -> [ShellCommand]? {
        guard !device.canBeTested, device.strayMonitor(for: target) == nil else { return nil }
        guard device.testSettings.isEmpty else { return device.testSettings.map(\.command) }
        let operation: XMLTree = XMLTree(
            "op", ["id": "\(device.id)-monitor-120s", "name": "monitor", "interval": "120s"])
        let change: XMLTree = XMLTree("primitive", ["id": device.id], [XMLTree("operations", [:], [operation])])
        return ["cibadmin --modify --allow-create --scope resources --xml-text \(change.serialised.shellWord)"]
    }

    /// The last start or recurring monitor of a device that failed, unless a later one on that node succeeded.
    private func failure(of id: String, besides target: String? = nil) -> String? {
        for node in monitor.nodes where node.name != target {
            guard let history = DeviceHistory(of: id, on: node.name, in: cib), !history.succeeded else { continue }
            return "its \(history.newest["operation"] ?? "start") on \(node.name) failed"
        }
        return nil
    }
}
