package import HealthModel

/// The live migrations from one node, as the cluster has configured and recorded them.
package struct GuestMigrations {
    package struct Failure: Equatable {
        package let resource: String
        package let definitionFile: String
        /// How long after `began` Pacemaker gave up, in seconds.
        package let lasted: Int
        /// Unix time.
        package let began: Int
    }

    private let view: ClusterView
    private let reading: GuestReading
    private let guests: [Guest]

    package init(from node: String, in cib: CIBReading, runner: any CommandRunner) async throws(ClusterError) {
        view = try await Rehearsal(.nothing, on: cib, runner: runner).view(from: node)
        reading = GuestReading(cib: cib, resources: view.resources)
        guests = reading.guests().filter { $0.isQEMU && $0.migrates }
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
                let label: Substring = node.prefix { $0 != "." }
                found[
                    guest.remoteURI.replacing("%n", with: "\(label)\(guest.networkSuffix)\(node[label.endIndex...])")] =
                    node
            }
        }
        return found
    }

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
