internal import Cluster

/// The nodes that missed a change of a guest's disks. A constraint keeps the guest off each of them until it has the new
/// definition, because it would start the guest on old data.
struct OutdatedNodes {
    let resource: String

    func names(in cib: CIBReading) -> [String] { cib.section("constraints").filter(isBan).compactMap { $0["node"] } }

    func set(_ nodes: Set<String>, in constraints: inout [XMLTree]) {
        constraints.removeAll { isBan($0) && !nodes.contains($0["node"] ?? "") }
        constraints += nodes.subtracting(constraints.filter(isBan).compactMap { $0["node"] }).sorted().map {
            XMLTree("rsc_location", ["id": id(of: $0), "rsc": resource, "node": $0, "score": "-INFINITY"])
        }
    }

    func addBans(of nodes: [String], in cluster: ClusterAccess, to plan: inout GuestPlan) {
        guard !nodes.isEmpty else { return }
        plan.add(nodes.map { "\(resource): do not run on \($0) until that has the new definition" }) {
            try await change(in: cluster) { Set(names(in: $0) + nodes) }
        }
    }

    /// - Parameter planned: the CIB for which `definition` was made. The disks may have changed again since.
    func addEndOfBans(
        of nodes: [String], having definition: DomainText, since planned: CIBReading, in cluster: ClusterAccess,
        to plan: inout GuestPlan
    ) {
        guard !nodes.isEmpty else { return }
        plan.add(nodes.map { "\(resource): may run on \($0) again" }) {
            try await change(in: cluster) { cib in
                if let now: DiskRecord = record(in: cib), now.disks != record(in: planned)?.disks,
                    !now.isCovered(by: definition)
                {
                    throw OperationsError("The disks of \(resource) have changed again. Run the command again.")
                }
                return Set(names(in: cib)).subtracting(nodes)
            }
        }
    }

    private func record(in cib: CIBReading) -> DiskRecord? {
        ManagedGuest.all(in: cib).first { $0.id == resource }.map { DiskRecord(of: $0, in: cib) }
    }

    private func id(of node: String) -> String { GuestChecks.outdatedPrefix + "\(resource)-on-\(node)" }

    private func isBan(_ constraint: XMLTree) -> Bool { constraint["id"] == id(of: constraint["node"] ?? "") }

    private func change(in cluster: ClusterAccess, to wanted: (CIBReading) throws -> Set<String>) async throws {
        let cib: CIBReading = try await cluster.read()
        let nodes: Set<String> = try wanted(cib)
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "constraints"]) { set(nodes, in: &$0.children) }
        try await cluster.change(from: cib, to: tree)
    }
}
