package import HealthModel

/// Preferences as location constraints. They name resources by pattern, so that one constraint serves many, and none
/// prevents an operator from deleting a resource.
package struct PreferenceConstraints {
    private static let drainTag: String = "drain"

    /// Everything that Forewarn has written.
    package let views: [PreferenceView]
    private let cib: CIBReading
    private let elements: [XMLTree]

    package init(_ cib: CIBReading) {
        self.cib = cib
        elements = cib.section("constraints").filter { $0["id"]?.hasPrefix(PreferenceView.idPrefix) == true }
        views = elements.map { element in
            let (id, pattern): (String, String) = (element["id"] ?? "", element["rsc-pattern"] ?? "")
            let name: Substring = id.dropFirst(PreferenceView.idPrefix.count)
            return PreferenceView(
                id: id, from: String(name[..<(name.lastIndex(of: "-") ?? name.endIndex)]),
                to: element.descendants("expression").first { $0["attribute"] == "#uname" }?["value"] ?? "",
                resources: pattern.hasPrefix("!")
                    ? [] : pattern.filter { !"^()[]$".contains($0) }.split(separator: "|").map(String.init))
        }
    }

    /// Whether `owner` is, or may be, kept empty for a fault. A node that is off or in shadow mode has no level.
    func isEvacuated(_ owner: String) -> Bool {
        if cib.isMarked(owner) || cib.hasAgentStandby(owner) { return true }
        return cib.level(of: owner).level?.isEvacuation
            ?? views.contains {
                $0.from == owner && !$0.id.hasPrefix("\(PreferenceView.idPrefix)\(owner)-\(Self.drainTag)")
            }
    }

    /// Without those for later resources.
    func preferences(of owner: String) -> [Preference] {
        zip(views, elements).filter { $0.0.from == owner }.flatMap { view, element -> [Preference] in
            guard let rule = element.child("rule") else { return [] }
            let conditions: [Preference.Condition] = rule.children.filter { $0["attribute"] != "#uname" }.map {
                Preference.Condition(
                    attribute: $0["attribute"] ?? "", operation: $0["operation"] ?? "", value: $0["value"])
            }
            return view.resources.map {
                Preference(
                    resource: $0, node: view.to, isForPromotion: rule["role"] != nil,
                    score: Score.points(rule["score"] ?? ""), conditions: conditions)
            }
        }
    }

    /// The CIB with exactly these preferences of `owner`, and without the constraints in `dropped`.
    func replacing(
        _ owner: String, with preferences: [Preference], dropping dropped: [String] = [], isForDrain: Bool = false
    ) -> XMLTree {
        let obsolete: Set<String> = Set(dropped + views.filter { $0.from == owner }.map(\.id))
        let groups: [Preference: [Preference]] = Dictionary(grouping: preferences) { preference in
            var shared: Preference = preference
            shared.resource = preference.resource.map { _ in "" }
            return shared
        }
        let known: [String] = cib.resources.topLevel.map(\.id)
        let ordered: [(shared: Preference, pattern: String)] = groups.map { shared, members in
            (shared, shared.resource == nil ? "!" + Self.pattern(known) : Self.pattern(members.compactMap(\.resource)))
        }.sorted { ($0.0.node, $1.0.score, $1.1) < ($1.0.node, $0.0.score, $0.1) }
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "constraints"]) { section in
            section.children.removeAll { obsolete.contains($0["id"] ?? "") }
            section.children += ordered.enumerated().map {
                element(
                    $1.shared, pattern: $1.pattern,
                    id: "\(PreferenceView.idPrefix)\(owner)-\(isForDrain ? Self.drainTag : "")\($0 + 1)")
            }
        }
        return tree
    }

    /// The dot is the only character of an XML ID that has a meaning in a pattern.
    private static func pattern(_ ids: [String]) -> String {
        "^(" + Set(ids).sorted().joined(separator: "|").map { $0 == "." ? "[.]" : String($0) }.joined() + ")$"
    }

    private func element(_ preference: Preference, pattern: String, id: String) -> XMLTree {
        let tests: [Preference.Condition] =
            [Preference.Condition(attribute: "#uname", operation: "eq", value: preference.node)] + preference.conditions
        var rule: XMLTree = XMLTree("rule", ["id": "\(id)-rule", "score": "\(preference.score)"])
        if preference.isForPromotion { rule["role"] = cib.promotedRole }
        rule.children = tests.enumerated().map { index, test in
            var expression: XMLTree = XMLTree(
                "expression", ["id": "\(id)-if\(index)", "attribute": test.attribute, "operation": test.operation])
            expression["value"] = test.value
            return expression
        }
        return XMLTree("rsc_location", ["id": id, "rsc-pattern": pattern], [rule])
    }
}
