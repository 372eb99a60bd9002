internal import HealthModel

/// The units of a move, which are the top-level resources, and the colocations between them.
struct ResourceUnits: Sendable {
    struct Tie: Sendable {
        let id: String
        let dependent: String
        let primary: String
        let score: Int
        let primaryRole: Role?
        let isPlain: Bool
    }

    private(set) var ties: [Tie] = []
    private let resources: ResourceIndex
    private let bundles: [String]
    private let isPair: Bool

    init(_ resources: ResourceIndex, _ constraints: Constraints, isPair: Bool) {
        (self.resources, self.isPair) = (resources, isPair)
        bundles = resources.topLevel.filter { $0.kind == .bundle }.map(\.id)
        for colocation in constraints.colocations {
            guard let dependent: String = unit(of: colocation.dependent),
                let primary: String = unit(of: colocation.primary),
                dependent != primary
            else { continue }
            ties.append(
                Tie(
                    id: colocation.id, dependent: dependent, primary: primary, score: colocation.score,
                    primaryRole: colocation.primaryRole, isPlain: colocation.isPlain))
        }
    }

    var all: [String] { resources.topLevel.map(\.id) }

    /// Also for a numbered clone instance, and for a container or address that Pacemaker made for a bundle.
    func unit(of resource: String) -> String? {
        (resources[resource] ?? resources[String(resource.prefix { $0 != ":" })])?.unit
            ?? bundles.filter { resource.hasPrefix("\($0)-") }.max { $0.count < $1.count }
    }

    func units(_ resources: some Sequence<String>) -> [String] { Set(resources.compactMap(unit)).sorted() }

    func primitives(of unit: String) -> [Resource] { resources.primitives(of: unit) }

    func isCloned(_ unit: String) -> Bool { resources[unit]?.isCloned == true }

    func isPromotable(_ unit: String) -> Bool { resources[unit]?.isPromotable == true }

    /// The demotion of SAP HANA leaves the database running, so a promotion elsewhere would make a second primary.
    func mustStopToDemote(_ unit: String) -> Bool {
        isPromotable(unit) && primitives(of: unit).contains(where: \.agent.isHANA)
    }

    /// The nodes of each unit's workload, sorted. Of a promotable unit only the promoted role counts.
    func locations(_ placements: [Placement]) -> [String: [String]] {
        var found: [String: Set<String>] = [:]
        for placement in placements where placement.isWorkload {
            guard let node = placement.node, let unit = unit(of: placement.resource),
                placement.role == "Promoted" || !isPromotable(unit)
            else { continue }
            found[unit, default: []].insert(node)
        }
        return found.mapValues { $0.sorted() }
    }

    /// Each of `members` with all members that positive colocations join it to, in either direction.
    func families(among members: Set<String>) -> [String: [String]] {
        var neighbours: [String: [String]] = [:]
        for tie in ties where tie.score > 0 && members.contains(tie.dependent) && members.contains(tie.primary) {
            neighbours[tie.dependent, default: []].append(tie.primary)
            neighbours[tie.primary, default: []].append(tie.dependent)
        }
        var found: [String: [String]] = [:]
        for member in members where found[member] == nil {
            let family: [String] = Set(reachedFrom: [member]) { neighbours[$0] ?? [] }.sorted()
            for relative in family { found[relative] = family }
        }
        return found
    }

    /// Addresses that are meant to be where a replica is, with the health-check listeners that clouds need beside them.
    /// In a pair also SAP's enqueue replication server, which is of use only apart from its primary.
    var replicaFollowers: Set<String> {
        let followers: [Tie] = ties.filter { tie in
            tie.score > 0 && tie.primaryRole == .unpromoted || tie.score < 0 && tie.primaryRole == .promoted
        }
        let enqueueReplicas: [String] = ties.filter { isPair && $0.score < 0 }.map(\.dependent).filter { unit in
            primitives(of: unit).contains {
                $0.type == "SAPInstance" && PacemakerBoolean.holds($0.parameters["IS_ERS"])
            }
        }
        return Set(
            enqueueReplicas + followers.map(\.dependent).filter { primitives(of: $0).allSatisfy(\.agent.servesAddress) }
        )
    }

    /// The primitives of those units.
    var replicaFollowerPrimitives: Set<String> { Set(replicaFollowers.flatMap(primitives).map(\.id)) }

    /// Why a simulated change of level is unsafe.
    func hazard(of preview: PlacementPreview, source: String) -> String? {
        let (before, after): ([String: [String]], [String: [String]]) = (
            locations(preview.before), locations(preview.after)
        )
        let own: Set<String> = Set(before.filter { $0.value.contains(source) }.keys)
        let leaving: Set<String> = own.filter { after[$0]?.contains(source) != true }
        if let unit = leaving.filter(mustStopToDemote).min() { return Self.demotionRisk(of: unit) }
        let split: Tie? = ties.first {
            $0.score > 0 && own.isSuperset(of: [$0.dependent, $0.primary])
                && leaving.contains($0.dependent) != leaving.contains($0.primary)
        }
        return split.map { "\($0.dependent) would be separated from \($0.primary) (\($0.id))" }
    }

    static func demotionRisk(of unit: String) -> String {
        "demoting \(unit) leaves its database running, so only a standby can move it"
    }
}
