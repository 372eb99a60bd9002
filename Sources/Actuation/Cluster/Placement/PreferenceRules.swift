internal import FoundationEssentials
internal import HealthModel

/// Writes preferences that do not override the operator's rules or a resource agent.
///
/// A preference outweighs finite scores. So it is given only for nodes that were allowed anyway, and lapses when
/// its node loses connectivity, or a promotion or health score there drops below what it was.
struct PreferenceRules {
    private let cib: CIBReading
    private let units: ResourceUnits
    private let source: String
    private let needs: FiniteNeeds
    private let families: [String: [String]]
    private let attributes: [String: [String: String]]
    /// The score of each member that may take workload.
    private let candidates: [String: Int]
    private let closed: Set<String>
    /// No move goes to them. Should the target crash, they still come before the source.
    private let excluded: [String]
    private let hasSeveralPeers: Bool
    private var barred: [String: Set<String>] = [:]
    /// By unit and node: the scores that the operator's locations give.
    private var locations: [String: [String: [Int]]] = [:]

    /// - Parameter active: the units that have workload.
    init(
        _ cib: CIBReading, _ units: ResourceUnits, active: Set<String>, source: String, level: HealthLevel,
        limits: MoveLimits
    ) {
        (self.cib, self.units, self.source) = (cib, units, source)
        needs = FiniteNeeds(cib, units, source: source)
        families = units.families(
            among: active.union(units.all.filter { !units.isCloned($0) }).subtracting(units.replicaFollowers))
        attributes = (cib.nodeNames + (cib.tree.child("status")?.children ?? []).compactMap { $0["uname"] }).reduce(
            into: [:]) {
                $0[$1] = cib.permanentAttributes(of: $1).merging(cib.transientAttributes(of: $1)) { $1 }
            }
        (excluded, hasSeveralPeers) = (limits.excluded ?? [], cib.hasSeveralPeers)
        let secondChoice: [String] = limits.avoided + excluded
        var open: [String: Int] = [:]
        for node in cib.memberNames where node != source && !cib.isMarked(node) {
            let own: HealthLevel = cib.level(of: node).level ?? .observe
            guard own > min(level, .evacuate) else { continue }
            open[node] = own.isEvacuation || secondChoice.contains(node) ? Preference.avoided : Preference.eligible
        }
        (candidates, closed) = (open, Set(cib.memberNames).subtracting(open.keys))
        for (resource, nodes) in limits.barred { barred[units.unit(of: resource) ?? "", default: []].formUnion(nodes) }
        readLocations()
    }

    /// Whether a preference can place the unit at all. A location does not reach a role inside a bundle.
    func canSteer(_ unit: String) -> Bool {
        !family(unit).contains {
            units.mustStopToDemote($0) || cib.resources[$0]?.kind == .bundle && units.isPromotable($0)
        }
    }

    func family(_ unit: String) -> [String] { families[unit] ?? [unit] }

    func isBarred(_ unit: String) -> Bool { barred[unit] != nil }

    func accepts(_ unit: String, on node: String) -> Bool { isOpen(node, to: unit) && !excluded.contains(node) }

    private func isOpen(_ node: String, to unit: String) -> Bool {
        !closed.contains(node) && !family(unit).contains { barred[$0]?.contains(node) == true }
    }

    /// For the nodes that Pacemaker chose, and for the other eligible ones, so that the source is the last resort.
    /// - Parameter isThere: it runs on `chosen` already, and must not leave a yellow node.
    func preferences(for unit: String, chosen: [String], isThere: Bool) -> [Preference] {
        guard canSteer(unit), !isThere || closed.isDisjoint(with: chosen) else { return [] }
        var scores: [String: Int] = candidates.filter { allows(unit, on: $0.key) }
        for node in chosen {
            scores[node] =
                !isThere && !hasSeveralPeers && candidates[node] == Preference.avoided
                ? Preference.avoided : Preference.chosen
        }
        // No replica has the primary's promotion score, so these decide if the primary's node crashes.
        let fallbacks: [Preference] =
            isThere && hasSeveralPeers && units.isPromotable(unit)
            ? promotionTieBreaks(for: unit).filter { !chosen.contains($0.node) } : []
        return fallbacks
            + scores.filter { isOpen($0.key, to: unit) }.compactMap { node, score in
                promotionConditions(of: unit, on: node, like: chosen.first).map {
                    Preference(
                        resource: unit, node: node, isForPromotion: units.isPromotable(unit), score: score,
                        conditions: $0
                            + scoreConditions(Set(family(unit).flatMap { needs.attributes[$0] ?? [] }), on: node)
                    )
                }
            }
    }

    /// After the move a preference has only to cancel the operator's locations for the source, and decide the tie.
    func weakened(_ preference: Preference) -> Preference {
        guard let unit = preference.resource,
            let rank = [Preference.avoided, Preference.eligible, Preference.chosen].firstIndex(of: preference.score)
        else { return preference }
        func total(_ node: String) -> Int { family(unit).flatMap { locations[$0]?[node] ?? [] }.reduce(0, +) }
        let lowest: Int = (candidates.keys + [preference.node]).map(total).filter { $0 >= 0 }.min() ?? 0
        // A clone's location can count for the instance and again for its promotion.
        let lead: Int = max(0, total(source) - lowest) * (units.isCloned(unit) ? 2 : 1)
        var weak: Preference = preference
        guard lead < Preference.avoided / 2 else { return preference }
        weak.score = lead + rank + 1
        weak.conditions.removeAll { needs.connectivity.contains($0.attribute) }
        return weak
    }

    /// For a database that has no primary, so that no score is known to stand for a current replica.
    func promotionTieBreaks(for unit: String) -> [Preference] {
        guard canSteer(unit), let agent = units.primitives(of: unit).first?.id else { return [] }
        return candidates.keys.filter { allows(unit, on: $0) }.map {
            Preference(
                resource: unit, node: $0, isForPromotion: true, score: Preference.tieBreak,
                conditions: [Self.atLeast("master-\(agent)", "1")])
        }
    }

    /// None in an opt-in cluster, where they would allow a node.
    var preferencesForNewResources: [Preference] {
        guard cib.isSymmetric else { return [] }
        return candidates.filter { isHealthy($0.key) && $0.value == Preference.eligible }.keys.map {
            Preference(resource: nil, node: $0, score: Preference.tieBreak)
        }
    }

    private func allows(_ unit: String, on node: String) -> Bool {
        isHealthy(node)
            && family(unit).allSatisfy { member in
                (locations[member]?[node]?.allSatisfy { $0 >= 0 } ?? cib.isSymmetric)
                    && !units.ties.contains {
                        $0.dependent == member && $0.score < 0 && $0.score > -Score.infinity
                    }
            }
    }

    private func isHealthy(_ node: String) -> Bool {
        cib.health.strategy != "progressive"
            || cib.health.othersTotal(permanent: [:], transient: attributes[node] ?? [:]) >= 0
    }

    /// Dependants get the same conditions, because their scores count towards a promotion.
    /// - Parameter model: the node whose promotion scores stand for a current replica.
    /// - Returns: nil if nothing shows that a replica is current.
    private func promotionConditions(of unit: String, on node: String, like model: String?) -> [Preference.Condition]? {
        var found: [Preference.Condition] = []
        for clone in family(unit) where units.isPromotable(clone) {
            let names: [String] = units.primitives(of: clone).map { "master-\($0.id)" }
            let scores: [(key: String, value: String)] = (attributes[model ?? ""] ?? [:])
                .filter { names.contains(String($0.key.prefix { $0 != ":" })) }.sorted(by: <)
            guard !scores.isEmpty, scores.allSatisfy({ Score.points($0.value) > 0 }) else { return nil }
            found += scores.map(Self.atLeast)
        }
        // Some agents store their score permanently. The level does not survive a reboot.
        if found.contains(where: { cib.transientAttributes(of: node)[$0.attribute] == nil }),
            cib.level(of: node) != .absent
        {
            found.append(
                Preference.Condition(attribute: HealthLevel.attribute, operation: "defined"))
        }
        return found
    }

    /// Every other health strategy bans with -INFINITY, which no preference outweighs.
    private func scoreConditions(_ names: Set<String>, on node: String) -> [Preference.Condition] {
        let countsHealth: Bool = cib.options["node-health-strategy"] == "progressive"
        return (attributes[node] ?? [:]).filter {
            names.contains($0.key) || countsHealth && $0.key.hasPrefix("#health")
        }
        .sorted(by: <).map { name, value in
            // Neither a ping host that is down for all nodes nor a cluster start, before the first ping, may send workload back.
            needs.connectivity.contains(name)
                ? Preference.Condition(attribute: name, operation: "ne", value: "0") : Self.atLeast(name, value)
        }
    }

    /// Pacemaker compares "-INFINITY" as text, which sorts it below every number as well.
    private static func atLeast(_ attribute: String, _ value: String) -> Preference.Condition {
        Preference.Condition(attribute: attribute, operation: Int(value) == nil ? "eq" : "gte", value: value)
    }

    private mutating func readLocations() {
        for location in cib.constraints.locations where location.isOperators {
            let places: [(node: String, points: Int)] = cib.nodes.places(of: location, at: Date())
            for unit in units.units(location.resources) {
                for (node, points) in places {
                    locations[unit, default: [:]][node, default: []].append(points)
                }
            }
        }
    }
}
