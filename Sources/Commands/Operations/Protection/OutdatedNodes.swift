internal import Cluster

/// The nodes that missed a change of a guest's disks. A constraint keeps the guest off each of them until it has the new
/// definition, because it would start the guest on old data.
struct OutdatedNodes {
    let resource: String

    func names(in cib: CIBReading) -> [String] { cib.section("constraints").filter(isBan).compactMap { $0["node"] } }

    func addBans(of nodes: [String], in cluster: ClusterAccess, to plan: inout GuestPlan) {
        guard !nodes.isEmpty else { return }
        plan.add(nodes.map { "\(resource): do not run on \($0) until that has the new definition" }) {
            try await change(in: cluster) { constraints in
                constraints += nodes.map {
                    XMLTree("rsc_location", ["id": id(of: $0), "rsc": resource, "node": $0, "score": "-INFINITY"])
                }
            }
        }
    }

    func addEndOfBans(of nodes: [String], in cluster: ClusterAccess, to plan: inout GuestPlan) {
        guard !nodes.isEmpty else { return }
        plan.add(nodes.map { "\(resource): may run on \($0) again" }) {
            try await change(in: cluster) { $0.removeAll { nodes.map(id).contains($0["id"] ?? "") } }
        }
    }

    private func id(of node: String) -> String { GuestChecks.outdatedPrefix + "\(resource)-on-\(node)" }

    private func isBan(_ constraint: XMLTree) -> Bool { constraint["id"] == id(of: constraint["node"] ?? "") }

    private func change(in cluster: ClusterAccess, _ edit: (inout [XMLTree]) -> Void) async throws {
        let cib: CIBReading = try await cluster.read()
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "constraints"]) { edit(&$0.children) }
        try await cluster.change(from: cib, to: tree)
    }
}
