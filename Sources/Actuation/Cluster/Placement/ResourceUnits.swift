internal import HealthModel

/// The units of a move, which are the top-level resources, and the colocations between them.
struct ResourceUnits {
    struct Tie {
        let id: String
        let dependent: String
        let primary: String
        let score: Int
        let primaryRole: String?
    }

    /// Their demote leaves the database running, so a promotion elsewhere would make a second primary.
    private static let agentsThatMustStop: Set<String> = ["SAPHana", "SAPHanaController"]

    private(set) var elements: [String: XMLTree] = [:]
    private(set) var ties: [Tie] = []
    private var owners: [String: String] = [:]
    private var bundles: [String] = []
    private let isPair: Bool

    init(_ cib: CIBReading) {
        isPair = !cib.hasSeveralPeers
        for resource in cib.section("resources") where resource.name != "template" {
            guard let id = resource["id"] else { continue }
            elements[id] = resource
            if resource.name == "bundle" { bundles.append(id) }
            for part in [resource] + resource.children("group") + primitives(of: id) { owners[part["id"] ?? ""] = id }
        }
        let colocations: [XMLTree] = cib.section("constraints").filter { $0.name == "rsc_colocation" }
        guard !colocations.isEmpty else { return }
        let index: ResourceIndex = ResourceIndex(cib)
        for colocation in colocations {
            for (own, other) in ConstraintReading.dependents(of: colocation) {
                let set: XMLTree? = colocation.children.first { ConstraintReading.references(in: $0).contains(other) }
                for dependent in units(index.members(of: own)) {
                    ties += units(index.members(of: other)).filter { $0 != dependent }.map {
                        Tie(
                            id: colocation["id"] ?? "", dependent: dependent, primary: $0,
                            score: HealthOptions.score(colocation["score"] ?? set?["score"] ?? ""),
                            primaryRole: colocation["with-rsc-role"] ?? set?["role"])
                    }
                }
            }
        }
    }

    /// Also for a numbered clone instance, and for a container or address that Pacemaker made for a bundle.
    func unit(of resource: String) -> String? {
        owners[resource] ?? owners[String(resource.prefix { $0 != ":" })]
            ?? bundles.filter { resource.hasPrefix("\($0)-") }.max { $0.count < $1.count }
    }

    func units(_ resources: some Sequence<String>) -> [String] { Set(resources.compactMap(unit)).sorted() }

    func primitives(of unit: String) -> [XMLTree] {
        elements[unit].map { $0.name == "primitive" ? [$0] : $0.descendants("primitive") } ?? []
    }

    func isCloned(_ unit: String) -> Bool { ["clone", "master", "bundle"].contains(elements[unit]?.name) }

    func isPromotable(_ unit: String) -> Bool {
        guard isCloned(unit), let element = elements[unit] else { return false }
        return element.name == "master" || PacemakerBoolean.holds(CIBReading.meta("promotable", of: element))
            || element.children.contains { Int($0["promoted-max"] ?? $0["masters"] ?? "") ?? 0 > 0 }
    }

    func mustStopToDemote(_ unit: String) -> Bool {
        isPromotable(unit) && primitives(of: unit).contains { Self.agentsThatMustStop.contains($0["type"] ?? "") }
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
        var found: [String: [String]] = Dictionary(uniqueKeysWithValues: members.map { ($0, [$0]) })
        for tie in ties where tie.score > 0 {
            guard let left = found[tie.dependent], let right = found[tie.primary], left != right else { continue }
            let joined: [String] = (left + right).sorted()
            for member in joined { found[member] = joined }
        }
        return found
    }

    /// Addresses that are meant to be where a replica is, with the health-check listeners that clouds need beside them.
    /// In a pair also SAP's enqueue replication server, which is of use only apart from its primary.
    var replicaFollowers: Set<String> {
        let followers: [Tie] = ties.filter { tie in
            tie.score > 0 && ["Unpromoted", "Slave"].contains(tie.primaryRole)
                || tie.score < 0 && ["Promoted", "Master"].contains(tie.primaryRole)
        }
        let addresses: Set<String> = [
            "IPaddr", "IPaddr2", "IPv6addr", "IPsrcaddr", "SendArp", "azure-lb", "gcp-ilb", "awsvip", "aws-vpc-move-ip",
        ]
        let enqueueReplicas: [String] = ties.filter { isPair && $0.score < 0 }.map(\.dependent).filter { unit in
            primitives(of: unit).contains {
                $0["type"] == "SAPInstance" && PacemakerBoolean.holds(CIBReading.parameters(of: $0)["IS_ERS"])
            }
        }
        return Set(
            enqueueReplicas
                + followers.map(\.dependent).filter {
                    primitives(of: $0).allSatisfy { addresses.contains($0["type"] ?? "") }
                })
    }

    /// The primitives of those units.
    static func replicaFollowers(in cib: CIBReading) -> Set<String> {
        guard cib.section("constraints").contains(where: { $0.name == "rsc_colocation" }) else { return [] }
        let units: ResourceUnits = ResourceUnits(cib)
        return Set(units.replicaFollowers.flatMap(units.primitives).compactMap { $0["id"] })
    }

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
