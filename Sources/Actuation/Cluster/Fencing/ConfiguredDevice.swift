package import HealthModel

/// A fence device in the cluster's configuration, read as Pacemaker's fencer reads it.
package struct ConfiguredDevice: Sendable {
    /// Older option names of the fence agent API.
    package static let renamedOptions: [String: String] = [
        "ipaddr": "ip", "login": "username", "passwd": "password", "passwd_script": "password_script", "port": "plug",
        "option": "action", "debug": "debug_file", "sudo": "use_sudo",
    ]

    /// Name of the resource.
    package let id: String
    /// Which fence agent.
    package let type: String
    package let kind: FenceAgentKind
    /// Instance attributes by their present names, of which the first one of a name counts; values as bytes, because some are
    /// secrets.
    package private(set) var options: [String: [UInt8]] = [:]
    /// Of the options whose value cibsecret(8) has taken out of the CIB, the names as they are written there.
    package private(set) var secretNames: [String: String] = [:]
    /// Its target-role, or that of its group or clone, is Stopped, so that the fencer does not use it.
    package let isEnabled: Bool
    /// A change of any of its options makes Pacemaker unfence every node, and restart the resources there.
    package let needsUnfencing: Bool
    /// From the agent's start until the power was off, as `forewarn test-fence --power-off` measured it.
    package private(set) var powerOffTime: Duration?
    let hasRecurringMonitor: Bool

    /// - Parameter tree: with templates and `id-ref` resolved.
    package static func devices(in tree: XMLTree) -> [ConfiguredDevice] { devices(in: tree, isEnabled: true) }

    private static func devices(in element: XMLTree, isEnabled: Bool) -> [ConfiguredDevice] {
        guard element.name != "status" else { return [] }
        guard element.name != "primitive" || element["class"] == "stonith" else { return [] }
        let isResource: Bool = ["primitive", "group", "clone"].contains(element.name)
        let role: String? = isResource ? Resource.meta(of: element)["target-role"] : nil
        let isEnabled: Bool = role.map { $0.lowercased() != "stopped" } ?? isEnabled
        guard element.name == "primitive" else {
            return element.children.flatMap { devices(in: $0, isEnabled: isEnabled) }
        }
        return ConfiguredDevice(element, isEnabled: isEnabled).map { [$0] } ?? []
    }

    private init?(_ primitive: XMLTree, isEnabled: Bool) {
        guard let id = primitive["id"], let type = primitive["type"] else { return nil }
        (self.id, self.type, self.isEnabled) = (id, type, isEnabled)
        kind = FenceAgentKind(type: type)
        needsUnfencing = Resource.meta(of: primitive)["provides"]?.lowercased() == "unfencing"
        hasRecurringMonitor = primitive.descendants("op").contains {
            $0["name"] == "monitor" && ClusterTime.interval($0["interval"] ?? "0") != .zero
                && PacemakerBoolean.holds($0["enabled"] ?? "true")
        }
        if type == "fence_forewarn", let time = Resource.meta(of: primitive)["forewarn-power-off-ms"] {
            powerOffTime = UInt32(time).map { .milliseconds($0) }
        }
        // Only the scheduler knows whether a set with a rule applies.
        for set in primitive.children("instance_attributes") where set.child("rule") == nil {
            add(set.children("nvpair").reduce(into: [:]) { $0[$1["name"] ?? ""] = $1.bytes("value") })
        }
    }

    /// An option that has its older and its present name in one set has the value of the present one.
    private mutating func add(_ set: [String: [UInt8]]) {
        for (name, value) in set {
            let present: String = Self.renamedOptions[name] ?? String(name.map { $0 == "-" ? "_" : $0 })
            guard name == present || set[present] == nil, options[present] == nil else { continue }
            options[present] = value
            if value == Array("lrm://".utf8) { secretNames[present] = name }
        }
    }

    package func text(_ name: String) -> String? { options[name].map { String(decoding: $0, as: UTF8.self) } }

    private func words(_ name: String, _ separators: String) -> [String] {
        (text(name) ?? "").split { separators.contains($0) }.map(String.init)
    }

    // MARK: - Nodes

    /// What the agent is given as `plug` for each node: "node-a:1,2;node-b:3" (Pacemaker Explained, "Special Meta-Attributes
    /// for Fencing Resources").
    private var map: [(node: String, plug: String)] {
        words("pcmk_host_map", "; \t\n").compactMap { entry in
            let parts: [String] = entry.split(maxSplits: 1) { $0 == ":" || $0 == "=" }.map(String.init)
            return parts.first.map { ($0, parts.count == 2 ? parts[1] : $0) }
        }
    }

    /// The nodes that its options name, as written there.
    package var targets: [String] {
        let named: [String] = words("pcmk_host_list", ",; \t\n") + map.map(\.node)
        return named.isEmpty ? ownList : named
    }

    /// What an agent lists that only repeats its options: ours, and the plugins of cluster-glue.
    private var ownList: [String] {
        guard type.hasPrefix("fence_") else {
            return (words("hostname", " ") + words("hostlist", ", \t\n")).map { String($0.prefix { $0 != ":" }) }
        }
        return type == "fence_forewarn" ? words("plug", "\n") : []
    }

    /// Pacemaker compares node names without regard to case.
    package func names(_ node: String) -> Bool { targets.contains { $0.lowercased() == node.lowercased() } }

    private var hasHosts: Bool { options["pcmk_host_list"] != nil || options["pcmk_host_map"] != nil }
    private var hostCheck: String? { text("pcmk_host_check")?.lowercased() }

    /// Pacemaker uses it for its `targets` and no other node.
    package var goesByList: Bool { hostCheck.map { $0 == "static-list" } ?? hasHosts }

    /// Only the device knows its nodes: the fencer asks it with `list` or `status`.
    package var isAskedForTargets: Bool {
        !goesByList && hostCheck != "none" && (hostCheck == "status" || ownList.isEmpty)
    }

    /// The fencer asks it with `list`, but `pcmk_list_action` runs a monitor instead, which lists nothing.
    var hidesTargets: Bool {
        let canList: Bool = kind != .storage && (kind != .bmc || type == "fence_forewarn" || !type.hasPrefix("fence_"))
        return canList && !goesByList && hostCheck ?? "dynamic-list" == "dynamic-list"
            && text("pcmk_list_action") == "monitor"
    }

    /// The commands that undo `hidesTargets`.
    package var listRepair: [ShellCommand] {
        guard hidesTargets else { return [] }
        guard ownList.isEmpty || hostCheck != nil else {
            return [ClusterSetting(.parameter(of: id), "pcmk_host_list", ownList.joined(separator: " ")).command]
        }
        return ["crm_resource --resource \(id.shellWord) --delete-parameter pcmk_list_action"]
    }

    /// The outlets or virtual machines that it switches for `node`. A `plug` of its own overrides Pacemaker's.
    func outlets(for node: String) -> Set<Substring> {
        Set((text("plug").flatMap { $0 == "dynamic" ? nil : $0 } ?? plug(for: node)).split(separator: ","))
    }

    /// Both reach one power strip or hypervisor, since they differ only in what they switch, and when.
    func hasSameController(as other: ConfiguredDevice) -> Bool {
        func login(_ device: ConfiguredDevice) -> [String: [UInt8]] {
            device.options.filter { !$0.key.hasPrefix("pcmk_") && !["plug", "delay"].contains($0.key) }
        }
        return type == other.type && login(self) == login(other)
    }

    /// Whether Pacemaker may use it for `node`, as far as the configuration tells.
    package func mayTarget(_ node: String) -> Bool {
        if goesByList { return hasHosts && names(node) }
        return hostCheck == "none" || isAskedForTargets
            || ownList.contains { $0.lowercased() == plug(for: node).lowercased() }
    }

    private func plug(for node: String) -> String {
        map.first { $0.node.lowercased() == node.lowercased() }?.plug ?? node
    }

    /// The options as Pacemaker gives them to the agent when it is about this node.
    package func options(for node: String) -> [String: [UInt8]] {
        options.merging(["plug": Array(plug(for: node).utf8)]) { own, _ in own }
    }

    /// The options as text, without the secrets that our agent takes.
    package var plainOptions: [String: String] {
        options.filter { !["password", "kg", "hexadecimal_kg"].contains($0.key) }
            .mapValues { String(decoding: $0, as: UTF8.self) }
    }

    private var plugIsAddress: Bool { PacemakerBoolean.holds(text("port_as_ip")) }

    /// The BMC that is asked when it is about this node.
    package func address(for node: String) -> BMCAddress? {
        guard let host = plugIsAddress ? text("plug") ?? plug(for: node) : text("ip") else { return nil }
        return BMCAddress(host: host, options: plainOptions, agent: type)
    }

    /// With `port_as_ip` an "off" goes to the plug that Pacemaker adds for the node, and a monitor, which gets none, to `ip`.
    ///
    /// - Returns: why its success says nothing of this node; nil if both ask the same BMC.
    func strayMonitor(for node: String) -> String? {
        guard plugIsAddress, options["plug"] == nil, plug(for: node).lowercased() != text("ip")?.lowercased() else {
            return nil
        }
        return
            "its monitor does not ask \(plug(for: node)), where an off of \(node) goes; give each node a fence device "
            + "with its own ip"
    }

    /// Why the BMC confirms no fencing; nil unless our agent has recorded that it read off for a running node.
    package func disproof(for node: String) -> String? {
        let addresses: [String] = type == "fence_forewarn" ? words("disproved", " ") : []
        guard plugIsAddress ? addresses.contains(text("plug") ?? plug(for: node)) : !addresses.isEmpty else {
            return nil
        }
        return "its BMC read \"off\" while \(node) was running, and confirms no fencing until it reads \"on\""
    }

    /// Whether stonith_admin(8) --query contacts the device. Where `monitor` fails it is content with `list`, which many
    /// agents answer by themselves.
    package var canBeTested: Bool {
        text("pcmk_list_action") == "monitor" || isAskedForTargets && kind != .bmc && kind != .storage
    }

    /// What makes `canBeTested` true. The fencer must not need `list` any more, so the targets are written down first.
    package var testSettings: [ClusterSetting] {
        guard !canBeTested, !needsUnfencing, goesByList || hostCheck == nil && !ownList.isEmpty else { return [] }
        let hosts: ClusterSetting = ClusterSetting(.parameter(of: id), "pcmk_host_list", ownList.joined(separator: " "))
        return (goesByList ? [] : [hosts]) + [ClusterSetting(.parameter(of: id), "pcmk_list_action", "monitor")]
    }

    // MARK: - Times

    /// From the order to fence a node until the device begins: Pacemaker's wait, and then the agent's own.
    package func delay(for node: String) -> Duration { baseDelay(for: node) + agentDelay }

    package var agentDelay: Duration { seconds("delay") ?? .zero }

    /// "never" or "auto" where our agent takes turns with its peer.
    package var headStart: String? {
        text("head_start").map { $0.lowercased() }.flatMap {
            type == "fence_forewarn" && ["never", "auto"].contains($0) ? $0 : nil
        }
    }

    /// An option of the agent, which takes no unit.
    package func seconds(_ name: String) -> Duration? {
        text(name).flatMap { Double($0) }.flatMap { (0...3600).contains($0) ? Duration.seconds($0) : nil }
    }

    /// How long Pacemaker waits before it uses the device for a node: `pcmk_delay_base` is "3s", or "node-a:3s;node-b:0".
    package func baseDelay(for node: String) -> Duration {
        for word in words("pcmk_delay_base", "; \t") {
            let parts: [Substring] = word.split(separator: ":", maxSplits: 1)
            if parts.count == 1 || parts.first?.lowercased() == node.lowercased() {
                let base: Duration = parts.last.flatMap { ClusterTime.interval(String($0)) } ?? .zero
                return randomDelay > .zero ? min(base, randomDelay) : base
            }
        }
        return .zero
    }

    /// Up to which Pacemaker draws a delay by chance, for any node.
    package var randomDelay: Duration { text("pcmk_delay_max").flatMap { ClusterTime.interval($0) } ?? .zero }
}
