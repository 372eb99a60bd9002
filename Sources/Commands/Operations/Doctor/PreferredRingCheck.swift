internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Corosync returns to its preferred ring after every flap, so that ring should not be the clients' network.
struct PreferredRingCheck {
    let cib: CIBReading
    let corosync: CorosyncSection

    func diagnoses() -> [Check] {
        let rings: [(ring: Int, address: String)] = (corosync.sections("nodelist", "node").first?.ringAddresses ?? [])
            .sorted { (priority(of: $0.ring), $1.ring) > (priority(of: $1.ring), $0.ring) }
        guard corosync.sections("totem").last?["link_mode"] ?? "passive" == "passive",
            let preferred = rings.first, let service: String = virtualAddress(beside: preferred.address),
            let other = rings.first(where: { virtualAddress(beside: $0.address) == nil })
        else { return [] }
        return [
            Check(
                .warn, .preferredRing, "",
                "Corosync prefers ring \(preferred.ring), the network of \(service), so a flapping service link can split the "
                    + "cluster. In totem, give the interface with linknumber \(other.ring) the highest knet_link_priority.",
                run: [
                    ShellCommand(
                        "editor \(CorosyncSection.standardPath)", note: "on every node, then: corosync-cfgtool -R")
                ])
        ]
    }

    private func priority(of ring: Int) -> Int {
        let link: CorosyncSection? = corosync.sections("totem", "interface").last {
            Int($0["linknumber"] ?? $0["ringnumber"] ?? "0") == ring
        }
        return link?["knet_link_priority"].flatMap { Int($0) } ?? 1
    }

    /// The resource whose address is in the same subnet. Without a prefix length that shows it, the usual one is assumed.
    private func virtualAddress(beside address: String) -> String? {
        guard let ring: [UInt8] = InternetAddress.parse(address) else { return nil }
        return cib.primitives.first { resource in
            let parameters: [String: String] = resource.parameters
            guard resource.type == "IPaddr2", let own: [UInt8] = parameters["ip"].flatMap(InternetAddress.parse),
                own.count == ring.count
            else { return false }
            let given: Int = parameters["cidr_netmask"].flatMap { Int($0) } ?? 0
            let bits: Int = (1..<own.count * 8).contains(given) ? given : own.count == 4 ? 24 : 64
            return LinkSelector.agree(own, ring, bits: bits)
        }?.id
    }
}
