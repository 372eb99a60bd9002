import FoundationEssentials
import HealthModel
import Testing

@testable import Cluster

/// Constraints in every spelling that the schema allows. Each resource is confined to one node or to none, so that the
/// scheduler has no choice, and what it starts must be what our reading predicts.
@Suite struct ConstraintAgreementTests {
    @Test(arguments: 0..<3) func ourReadingPredictsWhatTheSchedulerStarts(group: UInt64) async throws {
        for seed in 1...40 as ClosedRange<UInt64> { try await compare(seed: group * 40 + seed) }
    }

    @Test(.enabled(if: ProcessInfo.processInfo.environment["FOREWARN_CONSTRAINT_SEEDS"] != nil))
    func ourReadingPredictsItForMoreSeeds() async throws {
        let count = UInt64(ProcessInfo.processInfo.environment["FOREWARN_CONSTRAINT_SEEDS"] ?? "") ?? 0
        for seed in 0..<count { try await compare(seed: 121 + seed) }
    }

    private func compare(seed: UInt64) async throws {
        var draw = ConstraintDraw(state: seed)
        let document = draw.document()
        let pair = try SavedPair(document: Array(document.utf8))
        let cib = try pair.read()
        let started = try await Set(
            SchedulerRun(.nothing, on: cib, runner: pair).after.filter { $0.node != nil }.map(\.resource))
        let bans = ConstraintReading.constraints(in: cib, at: Date()).filter { $0.kind == .ban }
        func nodes(_ id: String) -> Set<String> {
            let bound = cib.graph.colocated(with: id)
            return Set(["a", "b"]).subtracting(bans.filter { !bound.isDisjoint(with: $0.resources) }.compactMap(\.node))
        }
        func runs(_ id: String) -> Bool {
            cib.graph.ticketed.isDisjoint(with: cib.graph.requirements(of: id))
                && cib.graph.requirements(of: id).allSatisfy { needed in
                    !nodes(needed).isEmpty
                        && !cib.constraints.colocations.contains { tie in
                            tie.score <= -Score.infinity && cib.resources.isPart(needed, of: tie.dependent)
                                && cib.resources.primitives(of: tie.primary).contains {
                                    runs($0.id) && (!tie.isByNode || nodes($0.id) == nodes(needed))
                                }
                        }
                }
        }
        let predicted = Set(cib.primitives.map(\.id).filter(runs))
        // "Any one of these" is no requirement of a single resource, so there we only must not invent an obstacle.
        #expect(
            draw.hasAlternatives ? started.isSubset(of: predicted) : started == predicted,
            "seed \(seed): \(draw.summary)")
    }
}

private struct ConstraintDraw: RandomNumberGenerator {
    private static let infinite = ["INFINITY", "+INFINITY", "1000000", "+1000000", "2000000", "01000000"]
    private static let banning = ["-INFINITY", "-1000000", "-3000000"]

    var state: UInt64
    private(set) var hasAlternatives = false
    private(set) var summary = ""
    private var tags = ""
    private var count = 0

    init(state: UInt64) { self.state = state }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        let mixed = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
        return (mixed ^ mixed >> 27) &* 0x94D0_49BB_1331_11EB
    }

    mutating func document() -> String {
        let agent = "class='ocf' provider='pacemaker' type='Dummy'"
        var resources = "<template id='like-r0' \(agent)/><primitive id='r0' template='like-r0'/>"
        resources += "<group id='r1'><primitive id='r1x' \(agent)/><primitive id='r1y' \(agent)/></group>"
        resources += (2...5).map { "<primitive id='r\($0)' \(agent)/>" }.joined()
        let order = (0...5).map { "r\($0)" }.shuffled(using: &self)
        var constraints = pick([0, 0, 0, 0, 1, 1, 1, 2]) { draw, kind in
            kind == 0 ? draw.colocation(order) : kind == 1 ? draw.ordering(order) : draw.ticket(order)
        }
        summary = constraints + tags
        for resource in order.sorted() {
            let banned = pick([["a"], ["a"], ["b"], ["b"], ["a", "b"]])
            for node in banned { constraints += ban(resource, from: node) }
            summary += " \(resource) not on \(banned.joined())"
        }
        let nodes = ["a", "b"].map {
            "<node id='\($0)' uname='\($0)'><instance_attributes id='i\($0)'><nvpair id='site\($0)' name='site' value='one'/>"
                + "<nvpair id='rack\($0)' name='rack' value='\($0 == "a" ? 1 : 2)'/></instance_attributes></node>"
        }
        let states = ["a", "b"].map {
            "<node_state id='\($0)' uname='\($0)' in_ccm='true' crmd='online' join='member' expected='member'/>"
        }
        return """
            <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
            have-quorum="1" dc-uuid="a"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
            <nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
            <nodes>\(nodes.joined())</nodes><resources>\(resources)</resources><constraints>\(constraints)</constraints>
            <tags>\(tags)</tags></configuration><status>\(states.joined())</status></cib>
            """
    }

    private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(next() >> 8) % values.count] }

    private mutating func pick(_ values: [Int], _ body: (inout Self, Int) -> String) -> String {
        let value = pick(values)
        return body(&self, value)
    }

    /// Nothing for an empty value.
    private mutating func attribute(_ name: String, _ values: [String]) -> String {
        let value = pick(values)
        return value.isEmpty ? "" : " \(name)='\(value)'"
    }

    private mutating func id() -> String {
        count += 1
        return "id='e\(count)'"
    }

    private mutating func tag(_ members: some Sequence<String>) -> String {
        count += 1
        tags += "<tag id='t\(count)'>\(members.map { "<obj_ref id='\($0)'/>" }.joined())</tag>"
        return "t\(count)"
    }

    private mutating func reference(_ resource: String) -> String {
        pick([true, false, false]) ? (resource == "r0" ? "like-r0" : tag([resource])) : resource
    }

    private mutating func score() -> String { pick(Self.infinite + Self.banning + ["0", "999999", "-500"]) }

    private mutating func sets(_ order: [String], _ options: (inout Self, Bool) -> String) -> String {
        let sizes = pick([[3], [4], [1, 2], [2, 1], [2, 2], [3, 3], [2, 2, 2], [1, 3, 1]])
        var (rest, text) = (order[...], "")
        for (place, size) in sizes.enumerated() {
            let members = rest.prefix(size)
            rest = rest.dropFirst(size)
            let names = pick([true, false, false, false]) ? [tag(members)] : Array(members)
            text += "<resource_set \(id())\(attribute("sequential", ["", "", "true", "false", "0", "1"]))"
            text += "\(options(&self, place < sizes.count - 1))>"
            text += names.map { "<resource_ref id='\($0)'/>" }.joined() + "</resource_set>"
        }
        return text
    }

    private mutating func colocation(_ order: [String]) -> String {
        let start = "<rsc_colocation \(id()) score='\(score())'"
        guard pick([true, false, false]) else {
            let inner = sets(order) { draw, _ in
                let own = draw.score()
                return draw.attribute("score", ["", own]) + draw.attribute("ordering", ["", "", "group", "listed"])
            }
            return "\(start)>\(inner)</rsc_colocation>"
        }
        let (own, other) = (pick([true, false]) ? order[0] : tag(order[0...1]), reference(order[2]))
        return "\(start) rsc='\(own)' with-rsc='\(other)'\(attribute("node-attribute", ["", "", "#uname", "site"]))"
            + "\(attribute("with-rsc-role", ["", "Started"]))/>"
    }

    private mutating func ordering(_ order: [String]) -> String {
        let strength =
            pick([true, false])
            ? attribute("kind", ["", "Mandatory", "Mandatory", "Optional"])
            : attribute("score", ["0", "00", "+0", "1", "INFINITY"])
        let start = "<rsc_order \(id())\(strength)\(attribute("symmetrical", ["", "true", "false"]))"
        guard pick([true, false, false]) else {
            let inner = sets(order) { draw, hasNext in
                let all = hasNext ? draw.attribute("require-all", ["", "", "true", "false"]) : ""
                draw.hasAlternatives = draw.hasAlternatives || all.contains("false")
                return all + draw.attribute("kind", ["", "", "Mandatory", "Optional"])
                    + draw.attribute("action", ["", "start"])
            }
            return "\(start)>\(inner)</rsc_order>"
        }
        let (first, then) = (pick([true, false]) ? order[0] : tag(order[0...1]), reference(order[2]))
        return "\(start) first='\(first)' then='\(then)'\(attribute("first-action", ["", "", "start", "stop"]))/>"
    }

    private mutating func ticket(_ order: [String]) -> String {
        pick([true, false])
            ? "<rsc_ticket \(id()) ticket='site' rsc='\(reference(order[0]))'/>"
            : "<rsc_ticket \(id()) ticket='site'>\(sets(order) { _, _ in "" })</rsc_ticket>"
    }

    private mutating func ban(_ resource: String, from node: String) -> String {
        let (other, rack, score) = (node == "a" ? "b" : "a", node == "a" ? 1 : 2, pick(Self.banning))
        let set = "<resource_set \(id())><resource_ref id='\(reference(resource))'/></resource_set>"
        let (subject, inner) = pick([
            (" rsc='\(reference(resource))'", ""), (" rsc-pattern='^\(resource)$'", ""), ("", set),
        ])
        guard pick([true, false]) else {
            return "<rsc_location \(id())\(subject) node='\(node)' score='\(score)'>\(inner)</rsc_location>"
        }
        let test = pick([
            "attribute='#uname' operation='eq' value='\(node.uppercased())'",
            "attribute='#uname' operation='ne' value='\(other)'",
            "attribute='rack' operation='\(rack == 1 ? "lt" : "gte")' value='2'",
            "attribute='rack' operation='eq' value='0\(rack)' type='integer'",
        ])
        let (joint, second) = pick([
            ("and", "attribute='site' operation='defined'"), ("or", "attribute='site' operation='not_defined'"),
        ])
        return "<rsc_location \(id())\(subject)>\(inner)<rule \(id()) score='\(score)' boolean-op='\(joint)'>"
            + "<expression \(id()) \(test)/><expression \(id()) \(second)/></rule></rsc_location>"
    }
}
