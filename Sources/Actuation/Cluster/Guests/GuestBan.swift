internal import HealthModel

/// The constraint with which a drain moves guests before the standby.
///
/// A standby also stops the clones that a guest is ordered after, such as a cluster file system. Pacemaker does that even
/// under a guest whose migration has failed, and on dual-primary DRBD it restarts the guest instead of migrating it.
struct GuestBan: Sendable {
    let runner: any CommandRunner
    let clock: ActuatorClock

    /// The guests on `node` that have an order constraint, if the previewed standby stops a clone instance there.
    static func candidates(on node: String, _ standby: PlacementPreview, _ cib: CIBReading) -> [String] {
        let guests: Set<String> = guests(in: cib)
        guard !guests.isEmpty, standby.leaving.contains(where: { $0.node == node && !$0.isWorkload }) else { return [] }
        let ordered: Set<String> = guests.intersection(
            cib.constraints.orderings.map(\.then).flatMap(cib.resources.members))
        return standby.before.filter { $0.node == node && ordered.contains($0.resource) }.map(\.resource)
    }

    /// A copy of the CIB with the ban, for a simulation.
    static func applying(to cib: XMLTree, guests: [String], node: String) -> XMLTree {
        var tree: XMLTree = cib
        guard let outer = tree.children.firstIndex(where: { $0.name == "configuration" }),
            let inner = tree.children[outer].children.firstIndex(where: { $0.name == "constraints" })
        else { return tree }
        tree.children[outer].children[inner].children.removeAll { $0["id"] == ConstraintView.drainBan(on: node) }
        tree.children[outer].children[inner].children.append(element(guests, node))
        return tree
    }

    /// Bans `guests` from `node`, in addition to those banned already. An empty list removes the constraint.
    func set(_ guests: [String], on node: String) async throws(ClusterError) -> ActionOutcome {
        let cib: CIBReading = try await read()
        guard PlainWord.holds(node, limit: 255), cib.nodeEntry(node) != nil, Self.guests(in: cib).isSuperset(of: guests)
        else {
            throw ClusterError(.badRequest, "Only VirtualDomain resources can be banned, and only from a cluster node.")
        }
        let id: String = ConstraintView.drainBan(on: node)
        var arguments: [String] = ["--delete", "--xpath", "//constraints/rsc_location[@id='\(id)']"]
        if !guests.isEmpty {
            let monitor = try MonitorReading(try await runner.document(MonitorReading.command))
            let others = OtherNodes(besides: node, monitor: monitor, cib: cib)
            guard !others.serving.isEmpty else {
                return clock.outcome(.refused, "The guests must not leave \(node): \(others.sentence).")
            }
            let section = XMLTree(name: "constraints", children: [Self.element(guests, node)])
            arguments = ["--modify", "--scope", "constraints", "--xml-text", section.serialised]
        }
        let command = PacemakerCommand(.cibadmin, arguments)
        if case .failed(let why) = WriteResult(await runner.run(command), of: command) {
            return clock.outcome(.failed, "The constraint \(id) was not changed: \(why)")
        }
        let isSeen: Bool = await ReadBack.confirms(clock) { () async throws(ClusterError) in
            let ban: XMLTree? = Self.constraints(in: try await read()).first { $0["id"] == id }
            let banned: [String] = ban?.descendants("resource_ref").compactMap { $0["id"] } ?? []
            return guests.isEmpty ? ban == nil : guests.allSatisfy(banned.contains)
        }
        guard isSeen else { return clock.outcome(.unconfirmed, "The change of \(id) could not be read back.") }
        return clock.outcome(
            .confirmed,
            guests.isEmpty ? "The constraint \(id) is removed." : "\(id) moves \(guests.joined(separator: ", ")) first."
        )
    }

    private func read() async throws(ClusterError) -> CIBReading {
        try CIBReading(try await runner.document(CIBReading.command))
    }

    private static func guests(in cib: CIBReading) -> Set<String> {
        Set(cib.primitives.filter { $0.agent.isGuest }.map(\.id))
    }

    private static func constraints(in cib: CIBReading) -> [XMLTree] {
        cib.tree.element(at: ["configuration", "constraints"])?.children ?? []
    }

    private static func element(_ guests: [String], _ node: String) -> XMLTree {
        func tree(_ name: String, id: String, _ children: [XMLTree] = []) -> XMLTree {
            XMLTree(name: name, attributes: [XMLTree.Attribute(name: "id", value: id)], children: children)
        }
        let id: String = ConstraintView.drainBan(on: node)
        let set: XMLTree = tree("resource_set", id: "\(id)-guests", guests.map { tree("resource_ref", id: $0) })
        var location: XMLTree = tree("rsc_location", id: id, [set])
        location["node"] = node
        location["score"] = "-INFINITY"
        return location
    }
}
