/// One resource that starts or is promoted after another, or stops before it. A constraint with sets or tags yields several.
package struct Ordering: Sendable {
    package let id: String
    package let first: String
    /// The promotion of `first` is waited for, not only its start.
    package let awaitsPromotion: Bool
    package let then: String
    /// `then` does not start unless `first` does.
    package let isMandatory: Bool
    /// False for an order of stops that is not symmetrical.
    package let ordersStarts: Bool
    /// `first` keeps running until `then` has stopped, also during a live migration.
    package let guardsStop: Bool

    /// As the scheduler expands it (Pacemaker Explained, "Ordering Sets of Resources").
    static func all(in constraint: XMLTree, _ resources: ResourceIndex) -> [Ordering] {
        typealias Step = (ids: [String], action: String)
        let isMandatory: Bool =
            constraint["kind"].map { $0 == "Mandatory" } ?? (constraint["score"].map(Score.points) != 0)
        let isSymmetrical: Bool =
            constraint["symmetrical"].map(PacemakerBoolean.holds) ?? (constraint["kind"] != "Serialize")
        var found: [Ordering] = []
        func add(_ first: Step, _ then: Step, isMandatory: Bool) {
            let inverses: [String: String] = ["stop": "start", "demote": "promote"]
            var (first, then): (Step, Step) = (first, then)
            // Stopping in one order means starting in the other, but requires nothing.
            let isOfStops: Bool = inverses[first.action] != nil && inverses[then.action] != nil
            if isOfStops {
                (first, then) = ((then.ids, inverses[then.action] ?? ""), (first.ids, inverses[first.action] ?? ""))
            }
            guard Set(inverses.values).isSuperset(of: [first.action, then.action]) else { return }
            for earlier in first.ids {
                found += then.ids.map {
                    Ordering(
                        id: constraint["id"] ?? "", first: earlier, awaitsPromotion: first.action == "promote",
                        then: $0,
                        isMandatory: isMandatory && !isOfStops && then.action == "start",
                        ordersStarts: isSymmetrical || !isOfStops,
                        guardsStop: isMandatory && (isSymmetrical || isOfStops) && then.action == "start")
                }
            }
        }
        if let first: String = constraint["first"], let then: String = constraint["then"] {
            let action: String = constraint["first-action"] ?? "start"
            add(
                (resources.named(by: first), action), (resources.named(by: then), constraint["then-action"] ?? action),
                isMandatory: isMandatory)
        }
        let sets: [ResourceSet] = constraint.children("resource_set").map { ResourceSet($0, resources) }
        func action(_ set: ResourceSet) -> String { set.element["action"] ?? "start" }
        for set in sets where set.isSequential {
            let isRequired: Bool = set.element["kind"].map { $0 == "Mandatory" } ?? isMandatory
            for (earlier, later) in zip(set.members, set.members.dropFirst()) {
                add(([earlier], action(set)), ([later], action(set)), isMandatory: isRequired)
            }
        }
        for (set, next) in zip(sets, sets.dropFirst()) {
            guard PacemakerBoolean.holds(set.element["require-all"] ?? "true") else {
                // Any one member is enough, so none is required.
                add((set.members, action(set)), (next.members, action(next)), isMandatory: false)
                continue
            }
            add(
                (set.statedSequential == true ? set.members.suffix(1) : set.members, action(set)),
                (next.statedSequential == true ? Array(next.members.prefix(1)) : next.members, action(next)),
                isMandatory: isMandatory)
        }
        return found
    }
}
