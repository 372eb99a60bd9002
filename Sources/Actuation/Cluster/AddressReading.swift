internal import HealthModel
internal import LinuxAccess

/// The addresses that the cluster's services are reached at.
enum AddressReading {
    private static let parameter = [
        "ocf:heartbeat:IPaddr": "ip", "ocf:heartbeat:IPaddr2": "ip", "ocf:heartbeat:IPv6addr": "ipv6addr",
    ]

    /// Without those that are no reason to leave `node`: banned from it, or from every other one.
    static func addresses(
        in section: XMLTree, of cib: CIBReading, for node: String, under constraints: [ConstraintView]
    ) -> [ServiceAddress]? {
        let bans = constraints.filter { $0.kind == .ban }
        let bound = Set(bans.flatMap(\.resources)).filter { id in
            let barred = bans.filter { $0.resources.contains(id) }.compactMap(\.node)
            return barred.contains(node) || cib.nodeNames.allSatisfy { $0 == node || barred.contains($0) }
        }
        let found = section.children.flatMap { addresses(of: $0, without: bound) }
        return found.isEmpty ? nil : found
    }

    private static func addresses(of resource: XMLTree, without bound: Set<String>) -> [ServiceAddress] {
        let options = resource.children("meta_attributes").flatMap { $0.children("nvpair") }
        let role = options.first { $0["name"] == "target-role" }
        guard role?["value"]?.lowercased() != "stopped", !bound.contains(resource["id"] ?? "") else { return [] }
        if ["group", "clone", "master"].contains(resource.name) {
            return resource.children.flatMap { addresses(of: $0, without: bound) }
        }
        return [address(of: resource)].compactMap(\.self)
    }

    /// nil for another kind of resource.
    static func address(of resource: XMLTree) -> ServiceAddress? {
        func value(_ name: String) -> String? { CIBReading.parameters(of: resource)[name] }
        guard resource.name == "primitive", let agent = ReplicationReading.agent(resource),
            let text = parameter[agent].flatMap(value), let address = InternetAddress.parse(text)
        else { return nil }
        // "eth0:1" is a label on eth0.
        let link = value("nic")?.split(separator: ":").first.map { String($0) }
        return ServiceAddress(name: text, address: address, link: link)
    }
}
