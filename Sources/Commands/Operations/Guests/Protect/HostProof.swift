internal import Cluster

/// Asks each node's libvirt for the memory and the networks that a guest's new definition needs and its old ones did not.
struct HostProof {
    let survey: GuestSurvey
    let wanted: DomainText
    let old: [DomainText]

    func requireMemory(on nodes: [String]) async throws {
        func memory(_ domain: DomainText) -> Int { domain.xml.child("memory").map(DomainHardware.mebibytes) ?? 0 }
        guard memory(wanted) > old.map(memory).min() ?? .max else { return }
        for node in nodes {
            let size: String? = Hypervisor.fields(try await survey.hypervisor(on: node).virsh(["nodeinfo"]))[
                "Memory size"]
            guard let kibibytes: Int = Int(size?.prefix(while: \.isNumber) ?? ""), kibibytes >> 10 < memory(wanted)
            else { continue }
            throw OperationsError(
                "\(node) has \(kibibytes >> 10) MiB of memory, so it could not start \(survey.name) with \(memory(wanted)) MiB. Give the guest less."
            )
        }
    }

    func requireNetworks(on peers: [String]) async throws {
        for source in Self.sources(of: wanted) where !old.allSatisfy({ Self.sources(of: $0).contains(source) }) {
            for peer in peers {
                if let lack: String = try await lack(of: source, on: peer) {
                    throw OperationsError(
                        "\(peer) has no \(lack), so it could not start \(survey.name). Create it there first.")
                }
            }
        }
    }

    private func lack(of source: [String?], on peer: String) async throws -> String? {
        if let network: String = source[0] {
            let active: String = try await survey.hypervisor(on: peer).virsh(["net-list", "--name"])
            return active.split(separator: "\n").contains { $0 == network } ? nil : "active libvirt network \(network)"
        }
        // libvirt's list of interfaces needs a driver that not every host has.
        func exists(_ link: String) async -> Bool {
            (try? await survey.files(on: peer).modified("/proc/sys/net/ipv4/conf/\(link)/forwarding")) != nil
        }
        guard let link: String = source[1], await !exists(link), await exists("lo") else { return nil }
        return "bridge or interface \(link)"
    }

    /// Of each network card: its libvirt network, and its link.
    private static func sources(of domain: DomainText) -> [[String?]] {
        (domain.xml.child("devices")?.children("interface") ?? []).map { card in
            let source: XMLTree? = card.child("source")
            return [source?["network"], source?["bridge"] ?? (card["type"] == "direct" ? source?["dev"] : nil)]
        }
    }
}
