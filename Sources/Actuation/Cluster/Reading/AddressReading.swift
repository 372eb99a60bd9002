internal import HealthModel
internal import LinuxAccess

/// The addresses that the cluster's services are reached at.
enum AddressReading {
    /// Without those that are no reason to leave `node`: banned from it, or from every other one.
    static func addresses(
        of cib: CIBReading, for node: String, under constraints: [ConstraintView]
    ) -> [ServiceAddress]? {
        let bans = constraints.filter { $0.kind == .ban }
        let bound = Set(bans.flatMap(\.resources)).filter { id in
            let barred = bans.filter { $0.resources.contains(id) }.compactMap(\.node)
            return barred.contains(node) || cib.nodeNames.allSatisfy { $0 == node || barred.contains($0) }
        }
        let found = cib.resources.topLevel.filter { $0.kind != .bundle }.flatMap(\.primitives)
            .filter { !$0.isDisabled && !bound.contains($0.id) }.compactMap(address)
        return found.isEmpty ? nil : found
    }

    /// nil for another kind of resource.
    static func address(of resource: Resource) -> ServiceAddress? {
        guard let text = resource.agent.addressParameter.flatMap({ resource.parameters[$0] }),
            let address = InternetAddress.parse(text)
        else { return nil }
        // "eth0:1" is a label on eth0.
        let link = resource.parameters["nic"]?.split(separator: ":").first.map { String($0) }
        return ServiceAddress(name: text, address: address, link: link)
    }
}
