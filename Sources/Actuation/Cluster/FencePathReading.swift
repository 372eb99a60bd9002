internal import HealthModel

/// Which fence devices can power which node off, and whether Pacemaker has proof of it.
struct FencePathReading {
    /// Agents that wait for word of a node's crash kernel and switch nothing off (fence_kdump(8)). Their monitor proves nothing.
    private static let listeners: Set<String> = ["fence_kdump"]

    let cib: CIBReading
    let monitor: MonitorReading

    func paths() -> [FencePath] {
        let found = enabledPaths().byTheTopology(FencingWays(cib: cib), of: monitor.nodes.map(\.name))
        guard !monitor.stonithEnabled else { return found }
        let option = FencingOption.enabled.name(in: cib.options)
        return found.map { path(to: $0.target, by: $0.device, on: nil, refusal: "\(option) is false") }
    }

    private func enabledPaths() -> [FencePath] {
        let devices = cib.primitives.filter { $0["class"] == "stonith" }
        return devices.flatMap { device -> [FencePath] in
            guard let id = device["id"] else { return [] }
            let parameters = CIBReading.parameters(of: device)
            let named = FencePathReading.targets(parameters)
            return monitor.nodes.map(\.name).filter { named?.contains($0) ?? true }.map { target in
                guard named != nil else {
                    return path(
                        to: target, by: id, on: nil,
                        refusal: "it names no node in pcmk_host_list or pcmk_host_map, so its targets are unknown")
                }
                if let refusal = Self.refusal(of: device, in: cib, of: monitor.nodes.map(\.name))
                    ?? Self.strayMonitor(of: device, for: target)
                {
                    return path(to: target, by: id, on: nil, refusal: refusal)
                }
                return judge(device, id: id, target: target)
            }
        }
    }

    /// The nodes that a device says it can fence, nil if it does not say.
    static func targets(_ parameters: [String: String]) -> Set<String>? {
        let separators: (Character) -> Bool = { $0 == " " || $0 == "," || $0 == ";" || $0 == "\t" || $0 == "\n" }
        var names = Set(parameters["pcmk_host_list"]?.split(whereSeparator: separators).map(String.init) ?? [])
        names.formUnion(hostMap(parameters).map(\.node))
        return names.isEmpty ? nil : names
    }

    /// "node-a:1,2;node-b:3" (Pacemaker Explained, "Special Meta-Attributes for Fencing Resources").
    private static func hostMap(_ parameters: [String: String]) -> [(node: String, plug: String)] {
        (parameters["pcmk_host_map"] ?? "").split { $0 == ";" || $0.isWhitespace }.compactMap { entry in
            let parts = entry.split(maxSplits: 1) { $0 == ":" || $0 == "=" }.map(String.init)
            return parts.first.map { ($0, parts.last ?? $0) }
        }
    }

    /// With `port_as_ip` an "off" goes to the plug that Pacemaker adds for the node, and a monitor, which gets none, to `ip`.
    ///
    /// - Returns: why its success says nothing of this node; nil if both ask the same BMC.
    static func strayMonitor(of device: XMLTree, for node: String) -> String? {
        let parameters = CIBReading.parameters(of: device)
        guard PacemakerBoolean.holds(parameters["port_as_ip"]), parameters["plug"] ?? parameters["port"] == nil
        else { return nil }
        let plug = hostMap(parameters).first { $0.node == node }?.plug ?? node
        guard plug.lowercased() != (parameters["ip"] ?? parameters["ipaddr"])?.lowercased() else { return nil }
        return
            "its monitor does not ask \(plug), where an off of \(node) goes; give each node a fence device with its own ip"
    }

    /// Those of fence-agents and ours that talk to one BMC, at `ip`.
    private static let agentsOfOneBMC: Set<String> = [
        "fence_forewarn", "fence_idrac", "fence_ilo3", "fence_ilo4", "fence_ilo5", "fence_imm", "fence_ipmilan",
        "fence_ipmilanplus", "fence_redfish",
    ]

    /// The BMC that a device talks to; nil if it has one for each node, or none.
    private static func bmc(of device: XMLTree) -> String? {
        let parameters = CIBReading.parameters(of: device)
        let names = PacemakerBoolean.holds(parameters["port_as_ip"]) ? ["plug", "port"] : ["ip", "ipaddr"]
        guard agentsOfOneBMC.contains(device["type"] ?? ""), let host = names.compactMap({ parameters[$0] }).first
        else { return nil }
        if isRedfish(device) {
            // fence_redfish takes host:port as its address.
            let hasPort: Bool = host.count { $0 == ":" } == 1
            return host.lowercased() + (hasPort ? "" : ":\(parameters["ipport"] ?? "443")")
        }
        // `target` of fence_ipmilan is a controller behind the one that answers.
        return "\(host.lowercased()) \(parameters["ipport"] ?? "623") \(parameters["target"] ?? "")"
    }

    /// The rule of the fence agent's `TransportKind`; the actuator does not link the fence agent.
    private static func isRedfish(_ device: XMLTree) -> Bool {
        guard device["type"] == "fence_forewarn" else { return device["type"] == "fence_redfish" }
        let parameters: [String: String] = CIBReading.parameters(of: device)
            .filter { !["", "0", "no", "off", "false"].contains($0.value.lowercased()) }
        if let transport = parameters["transport"] { return transport.lowercased() == "redfish" }
        guard parameters["lanplus"] == nil, parameters["cipher"] == nil else { return false }
        return parameters.keys.contains { $0.hasPrefix("ssl") || $0.hasSuffix("uri") || $0 == "tls_pin" }
    }

    /// One Redfish service can manage several systems; two devices are distinct only if both name theirs.
    private static func nameDifferentSystems(_ devices: XMLTree...) -> Bool {
        let paths: [String] = devices.filter(isRedfish).map { CIBReading.parameters(of: $0) }
            .compactMap { $0["systems_uri"] ?? $0["systems-uri"] }
        return Set(paths.map { $0.lowercased().split(separator: "/") }).count > 1
    }

    /// Why a device switches no node off, or perhaps the wrong one, although its monitor succeeds; nil for any other.
    static func refusal(of device: XMLTree, in cib: CIBReading, of cluster: [String]) -> String? {
        listeners.contains(device["type"] ?? "")
            ? "it only waits for a message from the crash kernel and powers nothing off"
            : sharedBMC(device, in: cib, of: cluster)
    }

    /// A BMC has one machine behind it: of two nodes it would switch off the same one each time.
    private static func sharedBMC(_ device: XMLTree, in cib: CIBReading, of cluster: [String]) -> String? {
        guard let bmc = Self.bmc(of: device) else { return nil }
        let sharing = cib.primitives.filter {
            $0["class"] == "stonith" && Self.bmc(of: $0) == bmc && !nameDifferentSystems($0, device)
        }
        let named = sharing.compactMap { Self.targets(CIBReading.parameters(of: $0)) }
        let nodes = cluster.filter { name in named.contains { $0.contains(name) } }
        guard nodes.count > 1 else { return nil }
        let ids = sharing.compactMap { $0["id"] }.sorted().joined(separator: ", ")
        return
            "its BMC is set for \(nodes.joined(separator: " and ")) (\(ids)), so that fencing one could switch off the other; "
            + "give each node a fence device with its own BMC"
    }

    private func judge(_ device: XMLTree, id: String, target: String) -> FencePath {
        let instances = monitor.resources.filter { $0.id == id && !$0.nodes.isEmpty }
        guard let instance = instances.first(where: { !$0.nodes.contains(target) }) ?? instances.first,
            let node = instance.nodes.first(where: { $0 != target }) ?? instance.nodes.first
        else { return path(to: target, by: id, on: nil, refusal: stopped(id)) }
        guard node != target else {
            return path(
                to: target, by: id, on: node,
                refusal: "it is monitored on the target itself only; keep it away from there (pcs constraint location "
                    + "\(id) avoids \(target))")
        }
        guard monitor.nodes.contains(where: { $0.name == node && $0.online && !$0.unclean && !$0.pending }) else {
            return path(to: target, by: id, on: node, refusal: "\(node), where it runs, is not online")
        }
        guard ["Started", "Unpromoted", "Promoted"].contains(instance.role), !instance.failed, !instance.blocked else {
            return path(
                to: target, by: id, on: node,
                refusal: "it is \(instance.role)\(instance.failed ? " and failed" : "") on \(node)")
        }
        guard FencePathReading.hasRecurringMonitor(device) else {
            return path(
                to: target, by: id, on: node, refusal: "no recurring monitor is configured, so nothing tests it")
        }
        return judgeHistory(id, target: target, node: node)
    }

    private func judgeHistory(_ id: String, target: String, node: String) -> FencePath {
        guard let history = DeviceHistory(of: id, on: node, in: cib) else {
            return path(to: target, by: id, on: node, refusal: "no start or monitor of it is on record on \(node)")
        }
        let (since, interval) = (history.since, history.interval)
        let verb = history.newest["operation"] ?? "operation"
        guard history.succeeded else {
            return path(
                to: target, by: id, on: node, since: since,
                refusal: "its last \(verb) on \(node) failed with rc \(history.newest["rc-code"] ?? "unknown")")
        }
        if let interval, interval > DeviceHistory.longestInterval {
            return path(
                to: target, by: id, on: node, since: since,
                refusal:
                    "its monitor runs every \(interval / 60_000) min only, so that its last success may be as old; "
                    + "give it op monitor interval=60s")
        }
        let pace = interval.map { " (it runs every \($0 / 1000) s)" } ?? ""
        return FencePath(
            target: target, device: id, node: node, proved: true, since: since,
            evidence: "\(id) runs on \(node); its last \(verb) there succeeded\(pace).")
    }

    /// Why a device runs nowhere, as far as the history tells.
    private func stopped(_ id: String) -> String {
        for node in monitor.nodes {
            let failed = cib.operations(of: id, on: node.name).filter {
                $0["op-status"] != "-1" && $0["rc-code"] != "0" && ["start", "monitor"].contains($0["operation"])
                    && !($0["operation"] == "monitor" && $0["interval"] == "0")
            }
            if let last = failed.last {
                return "it is stopped; its \(last["operation"] ?? "start") on \(node.name) failed with rc "
                    + "\(last["rc-code"] ?? "unknown")"
            }
        }
        return "it is stopped"
    }

    private static func hasRecurringMonitor(_ device: XMLTree) -> Bool {
        device.descendants("op").contains { operation in
            operation["name"] == "monitor" && !["0", "0s", "", "0ms"].contains(operation["interval"] ?? "0")
                && (operation["enabled"] ?? "true").lowercased() != "false"
        }
    }

    private func path(
        to target: String, by device: String, on node: String?, since: Int64? = nil, refusal: String
    ) -> FencePath {
        FencePath(
            target: target, device: device, node: node, proved: false, since: since,
            evidence: "\(device) is not verified to fence \(target): \(refusal).")
    }
}

extension [FencePath] {
    /// Where a node has a topology, Pacemaker uses the devices of its levels and no others (Pacemaker Explained, "Fencing
    /// Topologies").
    fileprivate func byTheTopology(_ ways: FencingWays, of nodes: [String]) -> [FencePath] {
        nodes.flatMap { node -> [FencePath] in
            let own = filter { $0.target == node }
            let levels = ways.ways(to: node).filter { $0.level != nil }
            guard !levels.isEmpty else { return own }
            return levels.map { way in
                var path =
                    own.first { $0.device == way.device }
                    ?? FencePath(
                        target: node, device: way.device, node: nil, proved: false, since: nil,
                        evidence: way.device == FencingTest.Way.watchdog
                            ? "No monitor verifies that the watchdog would reset \(node)."
                            : "\(way.device) is in the fencing topology of \(node), and no such device can fence it.")
                path.level = way.level
                return path
            }
        }
    }
}
