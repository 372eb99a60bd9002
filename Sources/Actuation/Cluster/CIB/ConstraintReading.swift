internal import FoundationEssentials
internal import HealthModel

/// Constraints and stickiness of INFINITY: what makes a change of health do nothing.
enum ConstraintReading {
    /// - Parameter now: by which a lifetime has ended or not.
    static func constraints(in cib: CIBReading, at now: Date) -> [ConstraintView] {
        let index: ResourceIndex = cib.resources
        var found: [ConstraintView] = []
        // A succession's ban bars only the promoted role, and the replica checks answer for it.
        for location in cib.constraints.locations where !location.id.hasPrefix(SuccessionRecord.idPrefix) {
            for (node, points) in cib.nodes.places(of: location, at: now) where abs(points) >= Score.infinity {
                found += location.resources.map {
                    ConstraintView(
                        kind: points < 0 ? .ban : .prefer, id: location.id, resources: index.members(of: $0), node: node
                    )
                }
            }
        }
        for tie in cib.constraints.colocations {
            func view(_ kind: ConstraintView.Kind, _ own: String, _ other: String) -> ConstraintView {
                ConstraintView(kind: kind, id: tie.id, resources: index.members(of: own), other: other)
            }
            if tie.isMandatory, tie.isByNode { found.append(view(.together, tie.dependent, tie.primary)) }
            guard tie.score <= -Score.infinity else { continue }
            found += [view(.apart, tie.dependent, tie.primary), view(.apart, tie.primary, tie.dependent)]
        }
        for resource in index.topLevel.flatMap(\.parts)
        where maySetInfiniteStickiness(resource.element.children("meta_attributes")) {
            found.append(ConstraintView(kind: .stickiness, id: resource.id, resources: index.members(of: resource.id)))
        }
        if maySetInfiniteStickiness(cib.section("rsc_defaults")) {
            found.append(ConstraintView(kind: .stickiness, id: "rsc_defaults", resources: ["*"]))
        }
        return found
    }

    private static func maySetInfiniteStickiness(_ sets: [XMLTree]) -> Bool {
        Resource.statedValues(of: "resource-stickiness", in: sets).contains { Score.points($0) >= Score.infinity }
    }
}
