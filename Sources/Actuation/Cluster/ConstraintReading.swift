internal import FoundationEssentials
internal import HealthModel

/// Constraints and stickiness of INFINITY: what makes a change of health do nothing.
enum ConstraintReading {
    /// - Parameter now: by which a lifetime has ended or not.
    static func constraints(in cib: CIBReading, at now: Date) -> [ConstraintView] {
        let section = cib.tree.element(at: ["configuration", "constraints"])
        let resources = cib.tree.element(at: ["configuration", "resources"])
        var found: [ConstraintView] = []
        let index = ResourceIndex(cib)
        for location in section?.children("rsc_location") ?? [] {
            // That one bars only the promoted role, and the replica checks answer for it.
            guard let id = location["id"], !id.hasPrefix(SuccessionRecord.idPrefix) else { continue }
            for (node, points) in places(of: location, in: cib, at: now) where abs(points) >= HealthOptions.infinity {
                found += index.subjects(of: location).map {
                    ConstraintView(
                        kind: points < 0 ? .ban : .prefer, id: id, resources: index.members(of: $0), node: node)
                }
            }
        }
        for colocation in section?.children("rsc_colocation") ?? [] {
            let points = HealthOptions.score(colocation["score"] ?? "")
            guard let id = colocation["id"], abs(points) >= HealthOptions.infinity else { continue }
            found += (points < 0 ? sides(of: colocation) : dependents(of: colocation)).map {
                ConstraintView(
                    kind: points < 0 ? .apart : .together, id: id, resources: index.members(of: $0.own), other: $0.other
                )
            }
        }
        for kind in ["primitive", "group", "clone", "master", "bundle"] {
            for resource in resources?.descendants(kind) ?? [] where sticks(resource.children("meta_attributes")) {
                guard let id = resource["id"] else { continue }
                found.append(ConstraintView(kind: .stickiness, id: id, resources: index.members(of: id)))
            }
        }
        let defaults = cib.tree.element(at: ["configuration", "rsc_defaults"])
        if sticks(defaults?.children("meta_attributes") ?? []) {
            found.append(ConstraintView(kind: .stickiness, id: "rsc_defaults", resources: ["*"]))
        }
        return found
    }

    /// A rule counts on the nodes where it certainly holds now.
    static func places(of location: XMLTree, in cib: CIBReading, at now: Date) -> [(node: String, points: Int)] {
        if let node = location["node"] { return [(node, HealthOptions.score(location["score"] ?? ""))] }
        let entries = cib.tree.element(at: ["configuration", "nodes"])?.children ?? []
        return entries.flatMap { entry -> [(node: String, points: Int)] in
            guard let node = entry["uname"], entry["type"] != "remote" else { return [] }
            var attributes = cib.permanentAttributes(of: node).merging(cib.transientAttributes(of: node)) { $1 }
            attributes["#uname"] = node
            attributes["#id"] = entry["id"]
            attributes["#kind"] = "cluster"
            let context = RuleContext(node: attributes, now: now)
            return location.children("rule").filter { context.holds($0) == true }
                .map { (node, HealthOptions.score($0["score"] ?? "")) }
        }
    }

    /// Each resource with one that it follows. In a sequential set a member follows the previous one; a set follows the
    /// next set.
    static func dependents(of colocation: XMLTree) -> [(own: String, other: String)] {
        if let own = colocation["rsc"], let other = colocation["with-rsc"] { return [(own, other)] }
        let sets = colocation.children("resource_set")
        var pairs: [(own: String, other: String)] = []
        for set in sets where PacemakerBoolean.holds(set["sequential"] ?? "true") {
            let members = references(in: set)
            pairs += zip(members.dropFirst(), members).map { ($0, $1) }
        }
        for (set, next) in zip(sets, sets.dropFirst()) {
            pairs += references(in: set).flatMap { own in references(in: next).map { (own, $0) } }
        }
        return pairs
    }

    /// Each resource of a colocation, with one that it is held against. The members of a set are held against each other
    /// unless it is not `sequential` (Pacemaker Explained, "Colocating Sets of Resources").
    private static func sides(of colocation: XMLTree) -> [(own: String, other: String)] {
        if let first = colocation["rsc"], let second = colocation["with-rsc"] {
            return [(first, second), (second, first)]
        }
        let all = references(in: colocation)
        return colocation.children("resource_set").flatMap { set in
            let inside = references(in: set)
            let isSequential = set["sequential"].map(PacemakerBoolean.holds) ?? true
            return inside.compactMap { own in
                all.first { $0 != own && (isSequential || !inside.contains($0)) }.map { (own, $0) }
            }
        }
    }

    static func references(in element: XMLTree) -> [String] {
        element.descendants("resource_ref").compactMap { $0["id"] }
    }

    private static func sticks(_ sets: [XMLTree]) -> Bool {
        sets.flatMap { $0.children("nvpair") }.contains {
            $0["name"] == "resource-stickiness"
                && HealthOptions.score($0["value"] ?? "") >= HealthOptions.infinity
        }
    }
}
