package import HealthModel

/// One reading of the CIB. Its resources and constraints are interpreted once, here, so that every check, plan and command
/// understands them alike.
package struct CIBReading: Sendable {
    static let command = PacemakerCommand(.cibadmin, ["--query"])
    /// The outermost element alone.
    static let headCommand = PacemakerCommand(.cibadmin, ["--query", "--no-children", "--xpath", "/cib"])

    /// With templates and `id-ref` resolved.
    package let tree: XMLTree
    /// As Pacemaker stores it, for edits.
    package let stored: XMLTree
    package let options: [String: String]
    package let resources: ResourceIndex
    package let constraints: Constraints
    package let graph: ResourceGraph
    let units: ResourceUnits
    let nodes: NodeTable

    package init(_ tree: XMLTree) throws(ClusterError) {
        guard tree.name == "cib", case let resolved = tree.resolvingReferences(),
            let configuration: XMLTree = resolved.child("configuration")
        else {
            throw ClusterError(.unreadableAnswer, "cibadmin printed something that is not a CIB.")
        }
        (stored, self.tree) = (tree, resolved)
        nodes = NodeTable(resolved)
        resources = ResourceIndex(configuration)
        constraints = Constraints(configuration.child("constraints")?.children ?? [], resources)
        let granted: [XMLTree] = (resolved.element(at: ["status", "tickets"])?.children ?? []).filter {
            PacemakerBoolean.holds($0["granted"]) && !PacemakerBoolean.holds($0["standby"])
        }
        graph = ResourceGraph(resources, constraints, nodes, grantedTickets: granted.map { $0["id"] })
        let members: Int = configuration.child("nodes")?.children.count { $0["type"] != "remote" } ?? 0
        units = ResourceUnits(resources, constraints, isPair: members <= 2)
        let sets = configuration.child("crm_config")?.children("cluster_property_set") ?? []
        // The bootstrap set is the one that Pacemaker lets win over all others.
        let ordered = sets.sorted { left, _ in left["id"] != "cib-bootstrap-options" }
        options = ordered.reduce(into: [:]) { result, set in
            result.merge(CIBReading.pairs(in: set)) { _, later in later }
        }
    }

    package var isSymmetric: Bool { PacemakerBoolean.holds(options["symmetric-cluster"] ?? "true") }

    package func level(of node: String) -> AttributeReading {
        AttributeReading(value: transientAttributes(of: node)[HealthLevel.attribute])
    }

    /// Only the mark is stored. One that was set under node health still counts.
    func permanentLevel(of node: String) -> AttributeReading {
        let attributes: [String: String] = permanentAttributes(of: node)
        let value: String? = attributes[HealthLevel.markAttribute] ?? attributes[NodeHealthScores.attribute]
        return value == nil ? AttributeReading(.unmarked) : AttributeReading(value: value)
    }

    package func hasAgentStandby(_ node: String) -> Bool {
        let attributes: [String: String] = permanentAttributes(of: node)
        return attributes["standby"] == StandbyEntry.word
            && attributes[StandbyMark.attributeName].flatMap(StandbyMark.init(attributeValue:))?.owner
                == StandbyMark.agentOwner
    }

    /// The node is flagged for a fault that can corrupt data.
    package func isMarked(_ node: String) -> Bool { permanentLevel(of: node).isMark }

    /// A cluster keeps its schema through upgrades of Pacemaker, and the role was renamed in schema 3.7.
    package var promotedRole: String {
        let version: [Int] = (stored["validate-with"] ?? "").split { !$0.isNumber }.compactMap { Int($0) }
        return !version.isEmpty && version.lexicographicallyPrecedes([3, 7]) ? "Master" : "Promoted"
    }

    var health: HealthOptions { HealthOptions(options: options) }

    /// The elements of a section of the configuration.
    package func section(_ name: String) -> [XMLTree] { tree.element(at: ["configuration", name])?.children ?? [] }

    /// The value in `rsc_defaults` that applies to every resource.
    package func resourceDefault(_ name: String) -> String? {
        RuleContext().values(in: section("rsc_defaults"))[name]
    }

    /// Which state of the CIB this is: equal texts mean equal content. The three counters grow with every change of
    /// configuration and status (Pacemaker Explained, "CIB properties"); quorum and DC stand beside them. nil if a
    /// counter is missing.
    static func revision(of head: XMLTree) -> String? {
        guard let admin = head["admin_epoch"], let epoch = head["epoch"], let updates = head["num_updates"] else {
            return nil
        }
        return "\(admin).\(epoch).\(updates) quorum \(head["have-quorum"] ?? "?") DC \(head["dc-uuid"] ?? "?")"
    }

    /// Transient attributes of a node (status section), by the node's name.
    package func transientAttributes(of node: String) -> [String: String] { nodes.transient[node] ?? [:] }

    /// Permanent attributes of a node (nodes section), by the node's name.
    package func permanentAttributes(of node: String) -> [String: String] { nodes.permanent[node] ?? [:] }

    /// A rule that tests only the names of nodes keeps every role of the resource off that node.
    package func isBannedByName(_ resource: String, on node: String) -> Bool {
        let named: RuleContext = RuleContext(node: ["#uname": node])
        return constraints.locations.filter { $0.resources.contains(resource) && $0.role == nil }.flatMap(\.rules)
            .contains { rule in
                rule.role == nil && rule.score <= -Score.infinity && rule.tests.allSatisfy { $0.attribute == "#uname" }
                    && named.holds(rule.element) == true
            }
    }

    /// Every node that the configuration knows.
    package var nodeNames: [String] {
        (tree.element(at: ["configuration", "nodes"])?.children("node") ?? []).compactMap { $0["uname"] }
    }

    /// The nodes that run the cluster stack, without remote and guest nodes.
    package var memberNames: [String] {
        section("nodes").filter { $0["type"] != "remote" }.compactMap { $0["uname"] ?? $0["id"] }
    }

    /// Since Pacemaker 2.1.7 `crmd` is the time at which the node came online, or 0.
    package var onlineMembers: [String] {
        let states: [XMLTree] = tree.child("status")?.children("node_state") ?? []
        return memberNames.filter { name in
            states.contains { $0["uname"] == name && !["offline", "0"].contains($0["crmd"] ?? "0") }
        }
    }

    var hasSeveralPeers: Bool { memberNames.count > 2 }

    func nodeEntry(_ node: String) -> XMLTree? {
        stored.element(at: ["configuration", "nodes"])?.children("node").first { $0["uname"] == node }
    }

    /// Operation records of one resource on one node.
    func operations(of resource: String, on node: String) -> [XMLTree] { nodes.operations[node]?[resource] ?? [] }

    package var primitives: [Resource] { resources.primitives }

    static func pairs(in set: XMLTree) -> [String: String] {
        set.children("nvpair").reduce(into: [:]) { result, pair in
            if let name = pair["name"], let value = pair["value"] { result[name] = value }
        }
    }
}

/// Pacemaker's words for true in node attributes and options (crm_is_true).
package enum PacemakerBoolean {
    package static func holds(_ text: String?) -> Bool {
        guard let text else { return false }
        return ["true", "on", "yes", "y", "1"].contains(text.lowercased())
    }
}
