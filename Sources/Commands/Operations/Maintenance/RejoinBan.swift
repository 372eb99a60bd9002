internal import Cluster

/// Keeps a PAF instance stopped on one node while its data is replaced. Unlike the pgsql agent, PAF has no lock file for that.
struct RejoinBan {
    let resource: String
    let node: String
    let cluster: ClusterAccess

    private var id: String { "\(ClusterAccess.rejoinBanPrefix)\(resource)-\(node)" }

    func set(_ isBanned: Bool) async throws {
        let cib: CIBReading = try await cluster.read()
        guard cib.section("constraints").contains(where: { $0["id"] == id }) != isBanned else { return }
        let clone: String? = cib.section("resources").first {
            $0.descendants("primitive").contains { $0["id"] == resource }
        }?["id"]
        var changed: XMLTree = cib.stored
        changed.edit(["configuration", "constraints"]) { constraints in
            constraints.children.removeAll { $0["id"] == id }
            guard isBanned else { return }
            constraints.children.append(
                XMLTree("rsc_location", ["id": id, "rsc": clone ?? resource, "node": node, "score": "-INFINITY"]))
        }
        do { try await cluster.change(from: cib, to: changed) } catch {
            throw OperationsError("\(error) Run forewarn rejoin again.")
        }
    }
}
