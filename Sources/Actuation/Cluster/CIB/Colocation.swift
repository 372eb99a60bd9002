/// One resource that is placed with another, or away from it. A constraint with sets or tags yields several.
package struct Colocation: Sendable {
    package let id: String
    package let dependent: String
    package let dependentRole: Role?
    package let primary: String
    package let primaryRole: Role?
    /// Never 0: Pacemaker ignores such a colocation.
    package let score: Int
    /// False if any node with the same value of an attribute will do, such as a site.
    package let isByNode: Bool
    /// The constraint has no sets, so its own attributes can be edited.
    package let isPlain: Bool

    package var isMandatory: Bool { score >= Score.infinity }

    /// As the scheduler expands it (Pacemaker Explained, "Colocating Sets of Resources").
    static func all(in constraint: XMLTree, _ resources: ResourceIndex) -> [Colocation] {
        var sets: [ResourceSet] = constraint.children("resource_set").map { ResourceSet($0, resources) }
        var isByNode: Bool = true
        if let own: String = constraint["rsc"], let other: String = constraint["with-rsc"] {
            // Pacemaker ignores a colocation of two tags, and the attribute in one that has a tag.
            let tags: Int = [own, other].count(where: resources.isTag)
            guard tags < 2 else { return [] }
            isByNode = tags > 0 || ["#uname", "#id"].contains(constraint["node-attribute"] ?? "#uname")
            sets = [
                ResourceSet(naming: own, role: constraint["rsc-role"], resources),
                ResourceSet(naming: other, role: constraint["with-rsc-role"], resources),
            ]
        }
        var found: [Colocation] = []
        func add(_ own: [String], in set: ResourceSet, with others: [String], in otherSet: ResourceSet, _ score: Int) {
            for dependent in own where score != 0 {
                found += others.map {
                    Colocation(
                        id: constraint["id"] ?? "", dependent: dependent, dependentRole: set.role, primary: $0,
                        primaryRole: otherSet.role, score: score, isByNode: isByNode, isPlain: constraint["rsc"] != nil)
                }
            }
        }
        let score: Int = Score.points(constraint["score"] ?? "")
        for set in sets where set.isSequential {
            // A set's own score replaces the constraint's among its members, but not between sets.
            let inner: Int = set.element["score"].map(Score.points) ?? score
            let members: [String] =
                inner > 0 && set.element["ordering"] == "listed" ? set.members.reversed() : set.members
            for place in members.indices.dropFirst() {
                add(
                    [members[place]], in: set, with: Array(members[(inner > 0 ? place - 1 : 0)..<place]), in: set, inner
                )
            }
        }
        for (set, next) in zip(sets, sets.dropFirst()) {
            add(
                set.isSequential ? Array(set.members.prefix(1)) : set.members, in: set,
                with: next.isSequential ? next.members.suffix(1) : next.members, in: next, score)
        }
        return found
    }
}
