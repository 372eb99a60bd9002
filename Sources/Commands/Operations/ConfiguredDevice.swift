internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// A fence device in the cluster's configuration.
///
/// Read from the CIB that Pacemaker keeps on disk, not asked of the cluster: whether a node can be fenced is a question for the
/// day on which the cluster does not run.
struct ConfiguredDevice {
    /// The CIB on disk (pacemaker-based(7)); readable for root and hacluster.
    static let standardPath = "/var/lib/pacemaker/cib/cib.xml"

    /// Name of the resource.
    let id: String
    /// Which fence agent.
    let type: String
    /// Instance attributes by their present names, of which the first one of a name counts; values as bytes, because some are
    /// secrets.
    private(set) var options: [String: [UInt8]] = [:]
    /// Of the options whose value cibsecret(8) has taken out of the CIB, the names as they are written there.
    private(set) var secretNames: [String: String] = [:]
    /// Its own target-role is Stopped, so that the fencer does not use it.
    private var isDisabled: Bool { targetRole == "stopped" }
    private var targetRole: String?
    /// From login to a confirmed "off", as `forewarn test-fence --power-off` measured it. Not valid for other agents.
    private(set) var powerOffTime: Duration?

    init(id: String, type: String) {
        self.id = id
        self.type = type
    }

    /// All devices.
    static func read(_ path: String) throws(OperationsError) -> [ConfiguredDevice] {
        let document: [UInt8]
        do {
            document = try TextFile.read(path, limit: XMLTree.sizeLimit)
        } catch {
            throw OperationsError("The cluster's configuration cannot be read: \(error) Run this as root on a node.")
        }
        do {
            return try devices(in: document)
        } catch {
            throw OperationsError("\(path) is truncated or is not a CIB.")
        }
    }

    /// The device of type fence_forewarn for a node.
    ///
    /// - Parameter name: which one, if there are several.
    /// - Throws: a sentence if there is none, or more than one.
    static func find(
        for node: String, named name: String?, among devices: [ConfiguredDevice]
    ) throws(OperationsError) -> ConfiguredDevice {
        let all = devices.filter { $0.type == "fence_forewarn" }
        let found = all.filter { $0.targets.contains(node) && (name == nil || $0.id == name) }
        guard let device = found.first else {
            let known = Set(all.flatMap(\.targets)).sorted().joined(separator: ", ")
            throw OperationsError(
                "No fence device\(name.map { " \($0)" } ?? "") of type fence_forewarn names the node \(node) in pcmk_host_list, pcmk_host_map or plug; "
                    + (known.isEmpty ? "create one, or give its options with --set." : "there are some for \(known)."))
        }
        guard found.count == 1 else {
            let names = found.map(\.id).joined(separator: ", ")
            throw OperationsError("Several fence devices are for \(node): \(names); say which with --device.")
        }
        return device
    }

    static func devices(in document: [UInt8]) throws -> [ConfiguredDevice] {
        devices(in: XMLTree(name: "", children: [try XMLTree(parsing: document).resolvingReferences()]))
    }

    /// - Parameter tree: with templates and `id-ref` resolved.
    static func devices(in tree: XMLTree) -> [ConfiguredDevice] {
        tree.descendants("primitive").compactMap { primitive in
            guard primitive["class"] == "stonith", let id = primitive["id"], let type = primitive["type"] else {
                return nil
            }
            var device = ConfiguredDevice(id: id, type: type)
            device.targetRole = CIBReading.meta("target-role", of: primitive)?.lowercased()
            if type == "fence_forewarn", let time = CIBReading.meta("forewarn-power-off-ms", of: primitive) {
                device.powerOffTime = UInt32(time).map { .milliseconds($0) }
            }
            // Only the scheduler knows whether a set with a rule applies.
            for set in primitive.children("instance_attributes") where set.child("rule") == nil {
                device.add(set.children("nvpair").reduce(into: [:]) { $0[$1["name"] ?? ""] = $1.bytes("value") })
            }
            return device
        }
    }

    /// An option that has its older and its present name in one set has the value of the present one.
    private mutating func add(_ set: [String: [UInt8]]) {
        for (name, value) in set {
            let present = FenceDevice.present(name)
            guard name == present || set[present] == nil, options[present] == nil else { continue }
            options[present] = value
            if value == Array("lrm://".utf8) { secretNames[present] = name }
        }
    }

    // MARK: - Nodes

    func text(_ name: String) -> String? {
        options[name].map { String(decoding: $0, as: UTF8.self) }
    }

    private func words(_ name: String, _ separators: String) -> [String] {
        (text(name) ?? "").split { separators.contains($0) }.map(String.init)
    }

    /// What the agent is given as `plug` for each node: "node-a:1,2;node-b:3" (Pacemaker Explained, "Special Meta-Attributes
    /// for Fencing Resources").
    private var map: [(node: String, plug: String)] {
        words("pcmk_host_map", "; \t\n").compactMap { entry in
            let parts = entry.split(maxSplits: 1) { $0 == ":" || $0 == "=" }.map(String.init)
            return parts.first.map { ($0, parts.count == 2 ? parts[1] : $0) }
        }
    }

    /// The nodes that it is for, by name.
    var targets: [String] {
        let named = words("pcmk_host_list", ",; \t\n") + map.map(\.node)
        return named.isEmpty ? words("plug", "\n") : named
    }

    /// The options as Pacemaker gives them to the agent when it is about this node.
    func options(for node: String) -> [String: [UInt8]] {
        var options = options
        if options["plug"] == nil { options["plug"] = Array((map.first { $0.node == node }?.plug ?? node).utf8) }
        return options
    }

    /// The BMC that is asked when it is about this node.
    func address(for node: String) -> BMCAddress? {
        let options = options(for: node).mapValues { String(decoding: $0, as: UTF8.self) }
        let isPlug = ["1", "yes", "on", "true"].contains(options["port_as_ip"]?.lowercased())
        guard let host = options[isPlug ? "plug" : "ip"] else { return nil }
        return BMCAddress(host: host, options: options, agent: type)
    }

    /// From the order to fence a node until the device begins: Pacemaker's wait, and then the agent's own.
    func delay(for node: String) -> Duration { baseDelay(for: node) + agentDelay }

    var agentDelay: Duration {
        text("delay").flatMap { Double($0) }.flatMap { (0...3600).contains($0) ? Duration.seconds($0) : nil } ?? .zero
    }

    /// How long Pacemaker waits before it uses the device for a node: `pcmk_delay_base` is "3s", or "node-a:3s;node-b:0".
    func baseDelay(for node: String) -> Duration {
        for word in words("pcmk_delay_base", "; \t") {
            let parts = word.split(separator: ":", maxSplits: 1)
            if parts.count == 1 || parts[0] == node {
                return ClusterTime.duration(String(parts[parts.count - 1])) ?? .zero
            }
        }
        return .zero
    }

    /// Whether stonith_admin(8) --query tells that it does not work: where `monitor` fails it is content with `list`. Where the
    /// fencer needs `list` to know whom a device is for, that cannot be helped.
    var canBeTested: Bool {
        let needsList = !hasHosts || text("pcmk_host_check") == "dynamic-list"
        return needsList || text("pcmk_list_action") == "monitor"
    }

    /// Pacemaker uses it for its `targets` and no other node.
    var goesByList: Bool { hasHosts && text("pcmk_host_check") ?? "static-list" == "static-list" }

    private var hasHosts: Bool { options["pcmk_host_list"] != nil || options["pcmk_host_map"] != nil }

    /// As far as the configuration tells. fence_kdump(8) only waits for word of a crash kernel.
    func switchesOff(_ node: String) -> Bool {
        type != "fence_kdump" && !isDisabled && (!goesByList || targets.contains(node))
    }

    /// Up to which Pacemaker draws a delay by chance, for any node.
    var randomDelay: Duration { text("pcmk_delay_max").flatMap { ClusterTime.duration($0) } ?? .zero }

    /// The BMC that was enrolled.
    var pin: BMCPin? { text("bmc_identity").flatMap { BMCPin($0) } }
}
