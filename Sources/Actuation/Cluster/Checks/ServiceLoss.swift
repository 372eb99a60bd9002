package import HealthModel

/// The services that a simulated event leaves down, and why.
package struct ServiceLoss: Sendable {
    private let cib: CIBReading
    private let view: ClusterView
    /// What runs once the pending actions are done.
    private let rest: [Placement]
    private let primitives: Set<String>
    private var graph: ResourceGraph { cib.graph }

    package init(cib: CIBReading, view: ClusterView, rest: [Placement]) {
        (self.cib, self.view, self.rest) = (cib, view, rest)
        primitives = Set(cib.primitives.map(\.id))
    }

    /// What runs at rest, and afterwards has no instance or no promoted one.
    package func lost(after: [Placement]) -> [String] {
        func services(_ placements: [Placement], promoted: Bool) -> Set<String> {
            Set(
                placements.filter { !$0.isFenceDevice && $0.node != nil && (!promoted || Self.isPromoted($0)) }.map(
                    service))
        }
        return Set([false, true].flatMap { services(rest, promoted: $0).subtracting(services(after, promoted: $0)) })
            .sorted()
    }

    /// The workload that stays on `node`, without the unpromoted instances of clones that also run elsewhere.
    package func staying(on node: String, in result: PlacementPreview) -> [String] {
        result.stranded(on: node).filter { id in
            result.before.contains {
                $0.resource == id && $0.node == node && (!$0.isCloneInstance || Self.isPromoted($0))
            }
                || !result.after.contains { service($0) == service(id) && $0.node != nil && $0.node != node }
        }.map(service).removingDuplicates
    }

    /// For a message: each service once, without its helpers.
    package func names(_ ids: [String]) -> String {
        ids.withoutHelpers { id in view.resources.first { $0.id == id }?.helps }.listed
    }

    /// It is meant to stop when its node does: it runs beside a replica, or the operator has set `critical=false` on it.
    package func isExpendable(_ id: String) -> Bool { graph.isExpendable(id) }

    /// Why no other node takes the lost services, as whole sentences, and the commands that change that.
    /// - Parameter after: the placements once `node` is out.
    package func causes(of lost: [String], without node: String, after: [Placement]) -> (
        text: String, commands: [ShellCommand]
    ) {
        let causes: PlacementBlockers = PlacementBlockers(cib: cib, constraints: view.constraints)
        let targets: [String] = view.serving.map(\.name).filter { $0 != node }
        let running: Set<String> = Set(after.filter { $0.node != nil && $0.node != node }.map(service))
        let blockers: [PlacementBlockers.Blocker] = lost.flatMap { id in
            blocked(requirementsOf: id, on: targets, running: running, causes)
                + targets.flatMap { causes.blockers(of: id, on: $0) + separation(of: id, on: $0, after) }
        }.removingDuplicates
        guard !blockers.isEmpty else {
            return (
                otherCause(of: lost, hasTarget: !targets.isEmpty),
                ["crm_mon -1 --failcounts", "crm_simulate --live-check --show-scores --show-utilization"]
            )
        }
        let advice: String =
            !blockers.contains { $0.kind == .intended }
            ? ""
            : lost.allSatisfy(isExpendable)
                || lost.contains { id in targets.contains { !separation(of: id, on: $0, after).isEmpty } }
                ? " With a finite score, that constraint would yield when no other node is left."
                : " If that is intended, set the meta attribute critical=false on \(lost.filter { !isExpendable($0) }.prefix(5).map(\.self).listed). Otherwise allow it on another node."
        return (
            blockers.map(\.text).prefix(5).joined(separator: "; ") + "." + advice,
            blockers.flatMap(\.commands).removingDuplicates
        )
    }

    /// Why a service that is down cannot start on any node.
    package func blockers(of id: String) -> [PlacementBlockers.Blocker] {
        let causes: PlacementBlockers = PlacementBlockers(cib: cib, constraints: view.constraints)
        let nodes: [String] = view.serving.map(\.name)
        let running: Set<String> = Set(rest.filter { $0.node != nil }.map(service))
        return
            (blocked(requirementsOf: id, on: nodes, running: running, causes)
            + nodes.flatMap { causes.blockers(of: id, on: $0) })
            .removingDuplicates
    }

    /// What the agents of a resource, and of all that it requires, said when they failed.
    package func exitReasons(of resource: String) -> [String] {
        let members: [String] = primitives.filter { cib.resources.isPart($0, of: resource) }
        return cib.exitReasons(of: Set(members.flatMap(graph.requirements)).sorted())
    }

    /// The resources at the end of its constraints that can run on none of the nodes, each with the way there and its cause.
    private func blocked(
        requirementsOf id: String, on nodes: [String], running: Set<String>, _ causes: PlacementBlockers
    )
        -> [PlacementBlockers.Blocker]
    {
        let down: [String: [PlacementBlockers.Blocker]] = graph.requirements(of: id).subtracting(running).subtracting([
            id
        ])
        .reduce(into: [:]) { down, other in
            let found: [PlacementBlockers.Blocker] = nodes.flatMap { causes.blockers(of: other, on: $0) }
            if !found.isEmpty { down[other] = found }
        }
        return down.sorted { $0.key < $1.key }.flatMap { other, found -> [PlacementBlockers.Blocker] in
            let way: [String] = graph.constraints(from: id, to: other)
            let isRoot: Bool = !graph.requirements(of: other).contains { $0 != other && down[$0] != nil }
            guard isRoot, !way.isEmpty else { return found }
            let text: String = "\(id) depends on \(other) through \(way.listed)"
            return [PlacementBlockers.Blocker(kind: found[0].kind, text: text, commands: [])] + found
        }
    }

    /// Colocations that keep a service off the node that is left.
    private func separation(of id: String, on target: String, _ after: [Placement]) -> [PlacementBlockers.Blocker] {
        view.constraints.filter { constraint in
            guard constraint.kind == .apart, constraint.resources.contains(id), let other = constraint.other else {
                return false
            }
            return after.contains { $0.node == target && cib.resources.isPart($0.resource, of: other) }
        }.map {
            PlacementBlockers.Blocker(
                kind: .intended, text: "the constraint \($0.id) keeps \(id) apart from \($0.other ?? "")", commands: [])
        }
    }

    private func otherCause(of lost: [String], hasTarget: Bool) -> String {
        guard hasTarget else { return "no other node is available." }
        if let blocked: ResourceView = view.resources.first(where: { $0.blocked && $0.failed && lost.contains($0.id) })
        {
            return "\(blocked.id) is blocked after a failure, and Pacemaker does not move it until a cleanup."
        }
        if view.resources.contains(where: { !$0.managed && lost.contains($0.id) }) {
            return "Pacemaker does not move unmanaged resources."
        }
        if view.replicated.contains(where: { lost.contains($0.primitive ?? "") }) {
            return "no replica can be promoted. Check the replica and its promotion score."
        }
        guard cib.options["placement-strategy"] ?? "default" != "default", !cib.hasSeveralPeers else {
            return "no other node would take over. Check the constraints."
        }
        return "no other node would take over. Check that the remaining nodes have the capacity (utilization)."
    }

    private static func isPromoted(_ placement: Placement) -> Bool { Role(placement.role) == .promoted }

    private func service(_ placement: Placement) -> String { service(placement.resource) }

    /// The instances of a unique clone are one service, and so are the containers, addresses and connections of a bundle.
    private func service(_ id: String) -> String {
        guard !primitives.contains(id) else { return id }
        let base: String = String(id.prefix { $0 != ":" })
        guard !primitives.contains(base) else { return base }
        return cib.units.unit(of: id) ?? id
    }
}
