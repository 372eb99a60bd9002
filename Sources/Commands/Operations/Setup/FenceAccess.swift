internal import Cluster
internal import HealthModel

/// Which nodes can use the fence device of each node, and which of them the operator allows to.
struct FenceAccess {
    /// The dedicated fence_forewarn device of each member that has one.
    let devices: [(node: String, device: ConfiguredDevice)]
    private let rules: [HostRule]
    private let withoutRules: FencingConfiguration
    /// In an opt-in cluster, the devices for which setup writes the permissions.
    private let optedIn: Set<String>

    init(_ cib: CIBReading) throws {
        devices = cib.memberNames.sorted().compactMap { node in
            FenceTask.bmcDevices(of: node, in: cib).first { $0.type == "fence_forewarn" }.map { (node, $0) }
        }
        rules = HostRule.all(in: cib)
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "constraints"]) { $0.children.removeAll { HostRule.read($0) != nil } }
        withoutRules = FencingConfiguration(try CIBReading(tree))
        let isSymmetric: Bool = PacemakerBoolean.holds(cib.options["symmetric-cluster"] ?? "true")
        optedIn = isSymmetric ? [] : Set(devices.map(\.device.id).filter(CIBDraft(cib).hasAdded))
    }

    /// The members that show no sign of a running agent. That includes those that are offline.
    static func agentless(in cib: CIBReading, statements: [String: PeerStatement]) -> Set<String> {
        Set(cib.memberNames.filter { statements[$0] == nil && cib.level(of: $0) == .absent })
    }

    /// nil if the device has no rule.
    func hosts(of device: String) -> [String]? { rules.first { $0.device == device }?.hosts }

    func needsPermissions(_ device: String) -> Bool { optedIn.contains(device) }

    /// The other members that the operator's constraints allow to use the device.
    func candidates(for device: String, target: String) -> [String] {
        withoutRules.nodes.filter { $0 != target && (needsPermissions(device) || withoutRules.permits(device, on: $0)) }
    }

    /// The candidates on which setup has yet to check some device.
    var unchecked: Set<String> {
        Set(
            devices.flatMap { node, device in
                candidates(for: device.id, target: node).filter { hosts(of: device.id)?.contains($0) == false }
            })
    }
}
