internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Whether the guests could still migrate from this node after a link that serves clients has died.
struct MigrationLinkCheck {
    let guests: ClusterGuests
    let cib: CIBReading
    let local: String
    /// `nic.service`: interfaces, addresses and networks.
    let services: [String]
    let deadline: Duration

    func diagnoses() async -> [Check] {
        guard SystemProgram.path(of: "virsh") != nil else { return [] }
        var serving: Set<String> = []
        for name in guests.addresses + services {
            let isLink: Bool = FileName.exists("/sys/class/net/\(name)")
            let route: LinkRoute? = isLink ? LinkRoute(name) : await LinkRoute(to: String(name.prefix { $0 != "/" }))
            serving.formUnion(route?.links ?? [])
        }
        var found: [Check] = []
        for (uri, node) in guests.targets.sorted(by: <) {
            guard let check: Check = await diagnosis(of: uri, on: node, serving: serving) else { continue }
            found.append(check)
        }
        for record in GuestRecord.all(in: cib) {
            for resource in record.replicated {
                guard let peer = resource.layout.addresses.first(where: { $0.key != local }),
                    let route: LinkRoute = await LinkRoute(to: peer.value), route.carriesGuests
                else { continue }
                found.append(
                    Check(
                        .warn, .migrationLink, resource.name,
                        "If \(route.name) dies, \(record.name) stays on \(local), unreachable: DRBD replicates over the link that guests use. "
                            + "Give the DRBD resource \(resource.name) addresses on another link.",
                        affects: .evacuation))
            }
        }
        return found
    }

    /// - Parameter serving: the links of the cluster's addresses and of `services`.
    private func diagnosis(of uri: String, on node: String, serving: Set<String>) async -> Check? {
        guard let host: String = URL(string: uri)?.host(), let usual: LinkRoute = await LinkRoute(to: host) else {
            return nil
        }
        guard usual.carriesGuests || !usual.links.isDisjoint(with: serving) else {
            return Check(
                .ok, .migrationLink, node, "Guests migrate to \(node) over \(usual.name), which serves no clients.")
        }
        var cause: String = "Corosync has no other link to \(node). Add one, such as a direct cable."
        if guests.haveOwnRoute {
            cause =
                "A guest's parameters fix the address of its migration. Remove them, or name an address on another link."
        } else {
            for address in await agent(["addresses", node]).lines {
                guard let other: LinkRoute = await LinkRoute(to: address), other.links.isDisjoint(with: usual.links)
                else { continue }
                let login: CommandResult = await agent([
                    "via", node, address, "virsh", "--connect", Hypervisor(remote: uri).uri, "list",
                ])
                guard !login.succeeded else {
                    return Check(
                        .ok, .migrationLink, node,
                        "If \(usual.name) dies, guests migrate to \(node) over \(other.name).")
                }
                cause =
                    "libvirt on \(node) cannot be reached at \(address) (\(login.complaint)). Allow the login there too."
            }
        }
        return Check(
            .warn, .migrationLink, node,
            "If \(usual.name) dies, no guest can migrate from \(local) to \(node). \(cause)",
            affects: .evacuation)
    }

    private func agent(_ arguments: [String]) async -> CommandResult {
        await SystemProgram.runner.run(GuestAgent.path, arguments, input: nil, deadline: deadline)
    }
}

/// The interface over which this node reaches a host, and those that it lies on.
private struct LinkRoute {
    let name: String
    let links: Set<String>

    init?(to host: String) async {
        guard
            let address = await SystemProgram.run(["getent", "ahosts", "--", host]).lines.first?.split(separator: " ")
                .first,
            // Without fibmatch, an address of this node is on the loopback interface.
            let route: String = await SystemProgram.run(["ip", "route", "get", "fibmatch", String(address)]).lines
                .first,
            let device = route.firstMatch(of: #/ dev (\S+)/#)?.1
        else { return nil }
        self.init(String(device))
    }

    init(_ name: String) {
        self.name = name
        links = Self.stack(from: name, toward: "lower_")
    }

    /// A bridge or a macvtap device lies on it.
    var carriesGuests: Bool {
        links.flatMap { Self.stack(from: $0, toward: "upper_") }.contains { link in
            ["bridge", "macvtap"].contains { FileName.exists("/sys/class/net/\(link)/\($0)") }
        }
    }

    private static func stack(from link: String, toward prefix: String) -> Set<String> {
        ((try? KernelFile.names(in: "/sys/class/net/\(link)")) ?? []).filter { $0.hasPrefix(prefix) }.reduce([link]) {
            $0.union(stack(from: String($1.dropFirst(prefix.count)), toward: prefix))
        }
    }
}

extension CommandResult {
    fileprivate var lines: [String] { String(decoding: output, as: UTF8.self).split(separator: "\n").map(String.init) }
}
