internal import FoundationEssentials

/// The attributes and operation records of each node, by its name.
struct NodeTable: Sendable {
    private(set) var transient: [String: [String: String]] = [:]
    private(set) var permanent: [String: [String: String]] = [:]
    /// By node and resource.
    private(set) var operations: [String: [String: [XMLTree]]] = [:]
    /// What a rule sees of each cluster member.
    private var members: [(name: String, attributes: [String: String])] = []

    init(_ cib: XMLTree) {
        for state in cib.child("status")?.children("node_state") ?? [] {
            guard let name: String = state["uname"], transient[name] == nil else { continue }
            transient[name] = Self.attributes(of: state.child("transient_attributes"))
            let history: [XMLTree] = state.element(at: ["lrm", "lrm_resources"])?.children("lrm_resource") ?? []
            operations[name] = Dictionary(history.map { ($0["id"] ?? "", $0.children("lrm_rsc_op")) }) { first, _ in
                first
            }
        }
        for entry in cib.element(at: ["configuration", "nodes"])?.children ?? [] {
            guard let name: String = entry["uname"], permanent[name] == nil else { continue }
            permanent[name] = Self.attributes(of: entry)
            guard entry["type"] != "remote" else { continue }
            var attributes: [String: String] = (permanent[name] ?? [:]).merging(transient[name] ?? [:]) { $1 }
            (attributes["#uname"], attributes["#id"], attributes["#kind"]) = (name, entry["id"], "cluster")
            members.append((name, attributes))
        }
    }

    /// A rule counts on the nodes where it certainly holds at that time.
    func places(of location: Location, at now: Date) -> [(node: String, points: Int)] {
        if let node: String = location.node { return [(node, location.score)] }
        return members.flatMap { name, attributes in
            let context: RuleContext = RuleContext(node: attributes, now: now)
            return location.rules.filter { context.holds($0.element) == true }.map { (name, $0.score) }
        }
    }

    /// The first set that names an attribute wins.
    private static func attributes(of owner: XMLTree?) -> [String: String] {
        (owner?.children("instance_attributes") ?? []).reduce(into: [:]) { result, set in
            result.merge(CIBReading.pairs(in: set)) { first, _ in first }
        }
    }
}
