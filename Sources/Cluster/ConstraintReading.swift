internal import FoundationEssentials
internal import HealthModel

/// Constraints and stickiness of INFINITY: what makes a change of health do nothing.
enum ConstraintReading {
    /// - Parameter now: by which a lifetime has ended or not.
    static func constraints(in cib: CIBReading, at now: Date) -> [ConstraintView] {
        let section = cib.tree.element(at: ["configuration", "constraints"])
        let resources = cib.tree.element(at: ["configuration", "resources"])
        var found: [ConstraintView] = []
        for location in section?.children("rsc_location") ?? [] {
            guard let id = location["id"], let (node, score) = place(of: location, at: now) else { continue }
            let points = HealthOptions.score(score)
            guard abs(points) >= HealthOptions.infinity else { continue }
            found += (location["rsc"].map { [$0] } ?? references(in: location)).map {
                ConstraintView(
                    kind: points < 0 ? .ban : .prefer, id: id, resources: members(of: $0, in: resources), node: node)
            }
        }
        for colocation in section?.children("rsc_colocation") ?? [] {
            guard let id = colocation["id"], let score = colocation["score"],
                HealthOptions.score(score) <= -HealthOptions.infinity
            else { continue }
            found += sides(of: colocation).map {
                ConstraintView(kind: .apart, id: id, resources: members(of: $0.own, in: resources), other: $0.other)
            }
        }
        for kind in ["primitive", "group", "clone", "master", "bundle"] {
            for resource in resources?.descendants(kind) ?? [] where sticks(resource.children("meta_attributes")) {
                guard let id = resource["id"] else { continue }
                found.append(ConstraintView(kind: .stickiness, id: id, resources: members(of: id, in: resources)))
            }
        }
        let defaults = cib.tree.element(at: ["configuration", "rsc_defaults"])
        if sticks(defaults?.children("meta_attributes") ?? []) {
            found.append(ConstraintView(kind: .stickiness, id: "rsc_defaults", resources: ["*"]))
        }
        return found
    }

    /// Of rules only the one that `crm_resource --lifetime` writes is read: a node's name and an end, which it outlasts in the
    /// CIB. Whether any other holds is crm_simulate's affair.
    private static func place(of location: XMLTree, at now: Date) -> (node: String, score: String)? {
        if let node = location["node"], let score = location["score"] { return (node, score) }
        guard location.children("rule").count == 1, let rule = location.child("rule"),
            let score = rule["score"], rule["boolean-op"] != "or", rule.children.count == 2,
            let name = rule.child("expression"), name["attribute"] == "#uname", name["operation"] == "eq",
            let node = name["value"], let lifetime = rule.child("date_expression"), lifetime["operation"] == "lt",
            let end = lifetime["end"].flatMap(date), now < end
        else { return nil }
        return (node, score)
    }

    /// As Pacemaker writes it: "2026-12-26 12:54:07Z", "2026-12-26 13:54:07 +01:00".
    private static func date(_ text: String) -> Date? {
        let words = text.split(separator: " ")
        guard let day = words.first, words.count > 1 else { return try? Date(text, strategy: .iso8601) }
        return try? Date("\(day)T\(words.dropFirst().joined())", strategy: .iso8601)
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

    private static func references(in element: XMLTree) -> [String] {
        element.descendants("resource_ref").compactMap { $0["id"] }
    }

    private static func sticks(_ sets: [XMLTree]) -> Bool {
        sets.flatMap { $0.children("nvpair") }.contains {
            $0["name"] == "resource-stickiness"
                && HealthOptions.score($0["value"] ?? "") >= HealthOptions.infinity
        }
    }

    /// The resource itself, and the primitives in it.
    private static func members(of id: String, in resources: XMLTree?) -> [String] {
        let holders = ["group", "clone", "master", "bundle"].flatMap { resources?.descendants($0) ?? [] }
        let inside = holders.filter { $0["id"] == id }.flatMap { $0.descendants("primitive") }.compactMap { $0["id"] }
        return [id] + inside
    }
}
