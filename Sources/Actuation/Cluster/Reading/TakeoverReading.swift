internal import HealthModel

/// What limits the choice among several peers besides a ban: opt-in locations, failures and utilization.
enum TakeoverReading {
    static func complete(_ view: inout ClusterView, from cib: CIBReading) {
        guard view.hasSeveralPeers else { return }
        if !cib.isSymmetric { readLocations(&view, cib) }
        if cib.options["placement-strategy"] ?? "default" != "default" { readUtilization(&view, cib) }
        let causes: PlacementBlockers = PlacementBlockers(cib: cib, constraints: view.constraints)
        let suspects: [String] = view.serving.map(\.name).filter(causes.mayHaveFault)
        for (index, resource) in view.resources.enumerated() where resource.isWorkload {
            let failed: [String] = suspects.filter {
                causes.blockers(of: resource.id, on: $0).contains { $0.kind == .fault }
            }
            view.resources[index].failedOn = failed.isEmpty ? nil : failed
        }
    }

    /// A location with a rule is taken to allow every node.
    private static func readLocations(_ view: inout ClusterView, _ cib: CIBReading) {
        let units: ResourceUnits = cib.units
        let nodes: [String] = view.nodes.map(\.name)
        var allowed: [String: Set<String>] = [:]
        for location in cib.constraints.locations where location.isOperators {
            for unit in units.units(location.resources) {
                allowed[unit, default: []].formUnion(location.node.map { [$0] } ?? nodes)
            }
        }
        for (index, resource) in view.resources.enumerated() where resource.isWorkload {
            guard let named = units.unit(of: resource.id).flatMap({ allowed[$0] }), !named.isSuperset(of: nodes) else {
                continue
            }
            view.resources[index].notAllowedOn = nodes.filter { !named.contains($0) }
        }
    }

    private static func readUtilization(_ view: inout ClusterView, _ cib: CIBReading) {
        func amounts(_ element: XMLTree) -> [String: Int]? {
            let pairs: [XMLTree] = element.children("utilization").flatMap { $0.children("nvpair") }
            return pairs.isEmpty
                ? nil
                : pairs.reversed().reduce(into: [:]) { $0[$1["name"] ?? ""] = Int32($1["value"] ?? "").map(Int.init) }
        }
        let needs: [String: [String: Int]] = cib.primitives.reduce(into: [:]) { $0[$1.id] = amounts($1.element) }
        for (index, resource) in view.resources.enumerated() {
            view.resources[index].utilization = needs[String(resource.id.prefix { $0 != ":" })]
        }
        for (index, node) in view.nodes.enumerated() {
            view.nodes[index].capacity = cib.section("nodes").first { $0["uname"] == node.name }.flatMap(amounts)
        }
    }
}
