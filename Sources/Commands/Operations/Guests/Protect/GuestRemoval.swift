internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Takes a guest out of the CIB without stopping it.
///
/// Pacemaker stops a running resource that is deleted. So the resource is first put in maintenance and pointed at a
/// file that does not exist; a new probe then finds it stopped.
struct GuestRemoval {
    let record: GuestRecord
    let cluster: ClusterAccess

    private var id: String { record.resource }

    /// - Returns: the ids of the constraints that go with it.
    func prove(on cib: CIBReading) async throws -> [String] {
        var result: XMLTree = removed(from: cib.stored)
        if let user: XMLTree = result.child("configuration")?.children.flatMap(\.children).first(where: {
            $0.name != "node" && mentions($0)
        }) {
            throw OperationsError(
                "\(id) cannot be removed because \(user["id"] ?? user.name) refers to it. Change or remove that first.")
        }
        result.edit(["status"]) { status in
            for index in status.children.indices {
                status.children[index].edit(["lrm", "lrm_resources"]) { $0.children.removeAll { $0["id"] == id } }
            }
        }
        try await ChangeProof(from: cib, to: CIBReading(result), runner: cluster.runner).requireNoDisruption()
        return cib.section("constraints").filter(isOwn).compactMap { $0["id"] }
    }

    /// - Parameter handBack: gives the guest to libvirt, once the cluster can no longer start it.
    func apply(handBack: () async throws -> Void) async throws {
        try await cluster.set(ResourceParameter("maintenance", of: id, isMeta: true), to: "true")
        try await requireIdle()
        try await handBack()
        try await cluster.set(ResourceParameter("config", of: id), to: "/nonexistent/\(record.name).xml")
        try await cluster.refresh(id)
        try await requireIdle()
        let cib: CIBReading = try await cluster.read()
        guard
            try await SchedulerRun(.nothing, on: cib, runner: cluster.runner).before.allSatisfy({
                $0.resource != id || $0.node == nil
            })
        else {
            throw OperationsError(
                "Pacemaker still lists \(id) as active, so it was left in maintenance. Run the command again.")
        }
        try await cluster.change(from: cib, to: removed(from: cib.stored))
        // Otherwise the old probe results would count for a new resource of this name. It fails if Pacemaker has
        // already dropped them, and a later adoption checks for them.
        try? await cluster.refresh(id)
    }

    func removed(from cib: XMLTree) -> XMLTree {
        var tree: XMLTree = record.removed(from: cib)
        tree.edit(["configuration", "resources"]) { $0.children.removeAll { $0["id"] == id } }
        tree.edit(["configuration", "constraints"]) { $0.children.removeAll(where: isOwn) }
        return tree
    }

    /// It restricts only the guest.
    private func isOwn(_ constraint: XMLTree) -> Bool { constraint["rsc"] == id || constraint["then"] == id }

    private func mentions(_ element: XMLTree) -> Bool {
        ["id", "with-rsc", "first"].contains { element[$0] == id } || element.children.contains(where: mentions)
    }

    private func requireIdle() async throws {
        guard try await cluster.waitUntilIdle(seconds: 100) else {
            throw OperationsError(
                "Pacemaker still has pending actions. The guest keeps running; run the command again.")
        }
    }
}
