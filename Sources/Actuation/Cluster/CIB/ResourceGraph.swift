internal import FoundationEssentials
internal import HealthModel

/// How primitives depend on each other through groups, colocations and orders.
package struct ResourceGraph: Sendable {
    struct Predecessor: Sendable {
        let id: String
        /// Its promotion is waited for, not only its start.
        let isPromotion: Bool
        let isMandatory: Bool
    }

    private let resources: ResourceIndex
    /// By primitive: those without which it cannot run on a node.
    private var companions: [String: [String]] = [:]
    /// By primitive: those that must run at its site, or wherever another node attribute says.
    private var neighbours: [String: [String]] = [:]
    private var laterStops: [String: [String]] = [:]
    private var predecessors: [String: [Predecessor]] = [:]
    /// By primitive, and by one that it requires directly: the constraint that says so. A group needs none.
    private var constraints: [String: [String: String]] = [:]
    /// Primitives that are colocated with the unpromoted role of a clone.
    private var standbyFollowers: Set<String> = []
    /// Primitives that wait for a ticket that this site does not hold.
    private(set) var ticketed: Set<String> = []
    /// Those of them that run without it, and only are not promoted.
    private var ticketedPromotions: Set<String> = []
    /// By primitive: its locations with `resource-discovery=exclusive`, which forbid every node that none of them names.
    private(set) var exclusive: [String: [(constraint: String, node: String)]] = [:]

    init(_ resources: ResourceIndex, _ all: Constraints, _ nodes: NodeTable, grantedTickets: [String?]) {
        self.resources = resources
        for group in resources.topLevel.flatMap(\.parts) where group.kind == .group { add(group) }
        for colocation in all.colocations where colocation.isMandatory { add(colocation) }
        for ordering in all.orderings { add(ordering) }
        for ticket in all.tickets where !grantedTickets.contains(ticket.name) {
            ticketed.formUnion(primitives(ticket.resource))
            if ticket.role == .promoted { ticketedPromotions.formUnion(primitives(ticket.resource)) }
        }
        for location in all.locations where location.isExclusive {
            let places: [(constraint: String, node: String)] = nodes.places(of: location, at: Date())
                .filter { $0.points > -Score.infinity }.map { (location.id, $0.node) }
            for id in location.resources.flatMap(primitives) { exclusive[id, default: []] += places }
        }
    }

    /// The primitive and all that must run on the same node, however many lie between.
    func colocated(with id: String) -> Set<String> { Set(reachedFrom: [id]) { companions[$0] ?? [] } }

    /// The primitive and all that must run somewhere for it to run.
    package func requirements(of id: String) -> Set<String> { Set(reachedFrom: [id], next: directRequirements) }

    private func directRequirements(of id: String) -> [String] {
        (companions[id] ?? []) + (neighbours[id] ?? []) + (predecessors[id] ?? []).filter(\.isMandatory).map(\.id)
    }

    /// The constraints on the shortest way from a primitive to one of its requirements.
    func constraints(from id: String, to goal: String) -> [String] {
        var ways: [String: [String]] = [id: []]
        var pending: ArraySlice<String> = [id]
        while ways[goal] == nil, let current: String = pending.popFirst() {
            for next in directRequirements(of: current) where ways[next] == nil {
                ways[next] = (ways[current] ?? []) + [constraints[current]?[next]].compactMap(\.self)
                pending.append(next)
            }
        }
        return (ways[goal] ?? []).removingDuplicates
    }

    /// A colocation or an order ties the two together without another resource between them.
    func isDirectlyTied(_ id: String, to other: String) -> Bool {
        companions[id]?.contains(other) == true || predecessors[id]?.contains { $0.id == other } == true
    }

    /// Everything that its start is ordered after.
    func waits(of id: String) -> [Predecessor] {
        Set(reachedFrom: [id]) { (predecessors[$0] ?? []).map(\.id) }.sorted().flatMap { predecessors[$0] ?? [] }
    }

    /// The primitive and all that keep running until it has stopped.
    func outlasting(_ id: String) -> Set<String> { Set(reachedFrom: [id]) { laterStops[$0] ?? [] } }

    /// It runs beside a replica, so it is meant to stop when there is none.
    package func followsStandby(_ id: String) -> Bool {
        !standbyFollowers.isEmpty && !colocated(with: id).isDisjoint(with: standbyFollowers)
    }

    /// `critical=false` counts on the resource, its group, clone or bundle. As a default it would exempt everything.
    func isExpendable(_ id: String) -> Bool {
        let lineage: [String] = [id] + (resources[id]?.ancestors ?? [])
        let critical: String? = lineage.lazy.compactMap { resources[$0]?.ownMeta["critical"] }.first
        return followsStandby(id) || critical.map { !PacemakerBoolean.holds($0) } ?? (pin(of: id) != nil)
    }

    /// The location that confines a primitive to one node with `resource-discovery=exclusive`.
    func pin(of id: String) -> (constraint: String, node: String)? {
        guard let places = exclusive[id], Set(places.map(\.node)).count == 1 else { return nil }
        return places.first
    }

    /// Marks what is stopped only because it needs a disabled resource or a ticket.
    func markingDisabled(_ resources: [ResourceView]) -> [ResourceView] {
        let roots: Set<String> = ticketed.union(resources.filter { $0.isOff == true }.map(\.id))
        guard !roots.isEmpty else { return resources }
        let active: [ResourceView] = resources.filter {
            !$0.nodes.isEmpty && (!ticketedPromotions.contains($0.id) || $0.role != "Unpromoted")
        }
        let stopped: Set<String> = roots.subtracting(active.map(\.id))
        return resources.map { resource in
            var resource: ResourceView = resource
            if resource.nodes.isEmpty, !requirements(of: resource.id).isDisjoint(with: stopped) {
                resource.isOff = true
            }
            return resource
        }
    }

    private func primitives(_ id: String) -> [String] { resources.primitives(of: id).map(\.id) }

    private mutating func add(_ group: Resource) {
        let members: [String] = group.children.map(\.id)
        for (earlier, later) in zip(members, members.dropFirst()) {
            if PacemakerBoolean.holds(group.meta["collocated"] ?? "true") {
                companions[later, default: []].append(earlier)
            }
            if PacemakerBoolean.holds(group.meta["ordered"] ?? "true") {
                predecessors[later, default: []].append(Predecessor(id: earlier, isPromotion: false, isMandatory: true))
                laterStops[later, default: []].append(earlier)
            }
        }
    }

    private mutating func add(_ colocation: Colocation) {
        let (own, others): ([String], [String]) = (primitives(colocation.dependent), primitives(colocation.primary))
        if colocation.primaryRole == .unpromoted { standbyFollowers.formUnion(own) }
        // Only the promotion depends on the other resource then.
        guard
            colocation.dependentRole != .promoted
                || resources[resources.outermost(colocation.dependent)]?.isPromotable != true
        else { return }
        for id in own {
            if colocation.isByNode {
                companions[id, default: []] += others
            } else {
                neighbours[id, default: []] += others
            }
            for other in others { constraints[id, default: [:]][other] = colocation.id }
        }
    }

    private mutating func add(_ ordering: Ordering) {
        let earlier: [Predecessor] = primitives(ordering.first).map {
            Predecessor(id: $0, isPromotion: ordering.awaitsPromotion, isMandatory: ordering.isMandatory)
        }
        for id in primitives(ordering.then) {
            if ordering.guardsStop { laterStops[id, default: []] += earlier.map(\.id) }
            guard ordering.ordersStarts else { continue }
            predecessors[id, default: []] += earlier
            for step in earlier where step.isMandatory && constraints[id]?[step.id] == nil {
                constraints[id, default: [:]][step.id] = ordering.id
            }
        }
    }
}

extension Set<String> {
    /// The starting points, and all that any number of steps lead to.
    init(reachedFrom start: [String], next: (String) -> [String]) {
        var (found, pending): (Set<String>, [String]) = (Set(start), start)
        while let current: String = pending.popLast() { pending += next(current).filter { found.insert($0).inserted } }
        self = found
    }
}
