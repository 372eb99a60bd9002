package import HealthModel
internal import LinuxAccess

/// The cluster's QEMU guests and their live migrations, as one node sees them.
package struct ClusterGuests {
    package struct Failure: Equatable {
        package let resource: String
        package let definitionFile: String
        /// How long after `began` Pacemaker gave up, in seconds.
        package let lasted: Int
        /// Unix time.
        package let began: Int
    }

    package struct Member {
        package let resource: String
        package let definitionFile: String
        /// nil while it is stopped.
        package let host: String?
        /// It is enabled, and no constraint keeps it off this node.
        package let mayStartHere: Bool
    }

    private let layout: GuestLayout?
    private let view: ClusterView
    private let reading: GuestReading
    private let guests: [Guest]

    package init(from node: String, in cib: CIBReading, runner: any CommandRunner) async throws(ClusterError) {
        view = try await SchedulerRun(.nothing, on: cib, runner: runner).view(from: node)
        reading = GuestReading(cib: cib, resources: view.resources)
        layout = GuestLayout(cib: cib, view: view)
        guests = layout?.guests.filter { $0.isQEMU && $0.migrates } ?? []
    }

    package var members: [Member] {
        (layout?.guests ?? []).filter(\.isQEMU).compactMap { guest in
            let state: ResourceView? = view.resources.first { $0.id == guest.id }
            let isAllowed: Bool =
                state?.notAllowedOn?.contains(view.localNode) != true
                && layout?.mayRun(guest, on: view.localNode) == true
            return guest.config.map {
                Member(
                    resource: guest.id, definitionFile: $0, host: guest.source,
                    mayStartHere: guest.source == view.localNode || isAllowed && state?.isOff != true)
            }
        }
    }

    /// Whether Pacemaker may provide the file before it starts the guest here.
    package func brings(file: String, for id: String) async -> Bool {
        let path: String = await HostFiles(runner: SubprocessRunner(directory: "/usr/bin", home: "/")).resolved(file)
        return [file, path].contains { brings(GuestNeed(kind: .file, name: $0), for: id) }
    }

    func brings(_ need: GuestNeed, for id: String) -> Bool {
        guard let layout, let guest: Guest = layout.guests.first(where: { $0.id == id }) else { return false }
        return guest.startsResources && [.network, .pool].contains(need.kind) || layout.bringsHere(need, for: guest)
    }

    /// The cluster's floating addresses.
    package var addresses: [String] {
        reading.cib.primitives.filter { $0.agent.isAddress }.compactMap {
            $0.parameters[$0.agent.addressParameter ?? ""].flatMap(InternetAddress.parse).flatMap(InternetAddress.text)
        }
    }

    /// The node behind each libvirt URI that the resource agent would connect to.
    package var targets: [String: String] {
        var found: [String: String] = [:]
        for guest in guests {
            let banned: [String?] = view.constraints.filter { $0.kind == .ban && $0.resources.contains(guest.id) }.map(
                \.node)
            let hosts: [String] = view.nodes.filter { $0.online && !banned.contains($0.name) }.map(\.name).filter(
                reading.cib.memberNames.contains)
            for node in hosts where node != view.localNode && hosts.contains(view.localNode) {
                found[guest.uri(of: node)] = node
            }
        }
        return found
    }

    /// A guest's parameters decide where its migration goes, so the resource agent tries no other link.
    package var haveOwnRoute: Bool { guests.contains(where: \.hasOwnRoute) }

    /// How a migration of the guest would reach libvirt on another node.
    package func uri(of node: String, for id: String) -> String? { layout?.guests.first { $0.id == id }?.uri(of: node) }

    package var failures: [Failure] {
        guests.filter { $0.source == view.localNode && $0.view.failedMigration != nil }.compactMap { guest in
            guard let record = reading.lastAction(of: guest.id, on: view.localNode), let file = guest.config else {
                return nil
            }
            return Failure(
                resource: guest.id, definitionFile: file, lasted: (Int(record["exec-time"] ?? "") ?? 0) / 1000,
                began: Int(record["last-rc-change"] ?? "") ?? 0)
        }
    }
}
