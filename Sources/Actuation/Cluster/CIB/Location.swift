internal import HealthModel

/// A location constraint.
package struct Location: Sendable {
    package struct Rule: Sendable {
        package let score: Int
        /// The node attribute whose value is the score.
        package let scoreAttribute: String?
        package let role: Role?
        /// The node attributes that it tests, each with the value that it is compared with.
        package let tests: [(attribute: String, value: String?)]
        let element: XMLTree

        init(_ element: XMLTree) {
            self.element = element
            (score, scoreAttribute) = (Score.points(element["score"] ?? ""), element["score-attribute"])
            role = Role(element["role"])
            tests = element.descendants("expression").map { ($0["attribute"] ?? "", $0["value"]) }
        }
    }

    package let id: String
    /// With tags, templates, sets and patterns replaced by their resources.
    package let resources: [String]
    package let role: Role?
    /// With `score`, for a constraint that has no rules.
    package let node: String?
    package let score: Int
    package let rules: [Rule]
    /// `resource-discovery=exclusive` forbids every node that no such constraint names.
    let isExclusive: Bool

    init(_ constraint: XMLTree, _ index: ResourceIndex) {
        let sets: [ResourceSet] = ResourceSet.all(in: constraint, role: constraint["role"], index)
        (id, node, score) = (constraint["id"] ?? "", constraint["node"], Score.points(constraint["score"] ?? ""))
        resources = constraint["rsc-pattern"].map(index.matching) ?? sets.flatMap(\.members)
        role = sets.first?.role ?? Role(constraint["role"])
        rules = constraint.children("rule").map(Rule.init)
        isExclusive = constraint["resource-discovery"] == "exclusive"
    }

    /// It is none of Forewarn's preferences, and none of its bans on copies that were left behind.
    package var isOperators: Bool { !id.hasPrefix(PreferenceView.idPrefix) && !id.hasPrefix(SuccessionRecord.idPrefix) }

    /// The node attributes that its rules test.
    package var testedAttributes: [String] { rules.flatMap(\.tests).map(\.attribute) }
}
