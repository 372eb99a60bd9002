internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Where a domain is defined and where it runs. Asking the other nodes also proves the login that migration needs.
struct GuestSurvey {
    let name: String
    private let local: String
    private let transport: String
    private(set) var domains: [String: Hypervisor.Domain] = [:]
    /// By node: why its libvirt could not be asked.
    private(set) var silent: [String: String] = [:]

    init(of name: String, on nodes: [String], from local: String, transport: String, toleratesSilence: Bool = false)
        async throws
    {
        (self.name, self.local, self.transport) = (name, local, transport)
        for node in nodes {
            do { domains[node] = try await hypervisor(on: node).domain(name) } catch {
                guard toleratesSilence, node != local else { throw error }
                silent[node] = error.description
            }
        }
        let hosts: [String] = nodes.filter { domains[$0]?.isRunning == true }
        guard hosts.count < 2 else {
            throw OperationsError(
                "\(name) is running on \(hosts.listed). Wait for its migration to end, or stop all but one.")
        }
        guard Set(domains.values.map { $0.fields["UUID"] }).count < 2 else {
            throw OperationsError(
                "\(domains.keys.sorted().listed) have different guests named \(name). Rename one with virsh domrename.")
        }
    }

    var host: String? { domains.first(where: \.value.isRunning)?.key }
    /// Differs after the guest has restarted or migrated; nil if it does not run.
    var process: String? { host.map { "\($0) \(domains[$0]?.fields["Id"] ?? "")" } }
    var defining: [String] { domains.filter(\.value.isDefined).keys.sorted() }

    func hypervisor(on node: String) -> Hypervisor {
        node == local ? Hypervisor() : Hypervisor(remote: "qemu+\(transport)://\(node)/system")
    }

    func files(on node: String) -> NodeFiles {
        NodeFiles(node: node, remote: node == local ? nil : hypervisor(on: node))
    }

    /// nil if the guest does not run.
    func liveDefinition() async throws -> DomainText? {
        guard let host else { return nil }
        return try await hypervisor(on: host).definition(of: name, isLive: true)
    }

    func addEndOfAutostart(to plan: inout GuestPlan) {
        for node in defining where domains[node]?.hasAutostart == true {
            plan.add(["\(node): turn off autostart for \(name)"]) {
                try await hypervisor(on: node).virsh(["autostart", "--disable", name])
            }
        }
    }

    func addUndefining(to plan: inout GuestPlan) {
        // After a block job, libvirt writes the file of a guest that was undefined while it ran, and reads it at its next start.
        let leftover: String = "/etc/libvirt/qemu/\(name).xml"
        if !defining.contains(local), FileName.exists(leftover) {
            plan.add(["\(local): delete libvirt's leftover \(leftover)"]) { try FileName.remove(leftover) }
        }
        for node in defining {
            plan.add(["\(node): undefine \(name) in libvirt, so that only the cluster can start it"]) {
                try await hypervisor(on: node).undefine(name)
            }
        }
    }
}
