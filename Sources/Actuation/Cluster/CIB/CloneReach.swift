internal import HealthModel

/// Which clones and bundles have one plain instance on every node, by the CIB. Only their instances are no workload: an
/// instance of any other clone can move, and what it serves moves with it.
///
/// Where the CIB is not clear, a clone is not among them: then its instances count as workload. Pacemaker Explained,
/// "Clone Options" and "Bundle".
struct CloneReach {
    private let everywhere: Set<String>
    private let promoted: Set<String>

    init(_ cib: CIBReading) {
        let clones: [Resource] = cib.resources.topLevel.filter { $0.kind == .clone }
        let bundles: [Resource] = cib.resources.topLevel.filter { $0.kind == .bundle }
        // Remote nodes too: the scheduler counts them when it makes as many instances as there are nodes.
        let nodes = cib.tree.element(at: ["configuration", "nodes"])?.children("node").count ?? 0
        // A bundle's own guest node has an entry once it has a permanent attribute, but hosts no container.
        let ids = bundles.map(\.id)
        let hosts =
            nodes
            - cib.nodeNames.count { name in
                ids.contains { name.hasPrefix("\($0)-") && Int(name.dropFirst($0.count + 1)) != nil }
                    && cib.nodeEntry(name)?["type"] == "remote"
            }
        everywhere = Set(
            (clones.filter { Self.holds($0, nodes: nodes) } + bundles.filter { Self.holds(bundle: $0, nodes: hosts) })
                .map(\.id))
        promoted = Set(
            (clones.filter { Self.promotes($0, nodes: nodes) }
                + bundles.filter { $0.isPromotable && $0.promotedMax >= hosts }).map(\.id))
    }

    func runsEverywhere(_ clone: String) -> Bool { everywhere.contains(clone) }

    /// Dual-primary DRBD, Galera: each node has its own promoted instance.
    func promotesEverywhere(_ clone: String) -> Bool { promoted.contains(clone) }

    /// The same resources, each with the fact.
    func marked(_ resources: [ResourceView]) -> [ResourceView] {
        resources.map { resource in
            var resource = resource
            resource.runsEverywhere = resource.clone.map(runsEverywhere) ?? true
            resource.promotesEverywhere = resource.clone.flatMap { promotesEverywhere($0) ? true : nil }
            return resource
        }
    }

    private static func holds(_ clone: Resource, nodes: Int) -> Bool {
        !clone.possibleValues(of: "globally-unique").contains(where: PacemakerBoolean.holds)
            && clone.possibleValues(of: "clone-max").allSatisfy { Int($0).map { $0 >= nodes } ?? false }
            && clone.possibleValues(of: "clone-node-max").allSatisfy { $0 == "1" }
    }

    private static func promotes(_ clone: Resource, nodes: Int) -> Bool {
        let values: [String] = ["promoted-max", "master-max"].flatMap(clone.possibleValues)
        return !values.isEmpty && values.allSatisfy { Int($0).map { $0 >= nodes } ?? false }
    }

    /// Without a number of replicas there are as many as may be promoted, and else one.
    private static func holds(bundle: Resource, nodes: Int) -> Bool {
        guard let container: XMLTree = bundle.container, container["replicas-per-host"] ?? "1" == "1" else {
            return false
        }
        return container["replicas"].flatMap { Int($0) } ?? max(1, bundle.promotedMax) >= nodes
    }
}
