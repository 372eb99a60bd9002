package import HealthModel

/// The facts in the CIB that crm_mon hides or does not know: attributes whose name begins with '#', marks, fence
/// device configuration and operation history.
package struct CIBReading: Sendable {
    static let command = PacemakerCommand(.cibadmin, ["--query"])
    /// The outermost element alone.
    static let headCommand = PacemakerCommand(.cibadmin, ["--query", "--no-children", "--xpath", "/cib"])

    /// With templates and `id-ref` resolved.
    package let tree: XMLTree
    /// As Pacemaker stores it, for edits.
    package let stored: XMLTree
    package let options: [String: String]

    package init(_ tree: XMLTree) throws(ClusterError) {
        guard tree.name == "cib", tree.child("configuration") != nil else {
            throw ClusterError(.unreadableAnswer, "cibadmin printed something that is not a CIB.")
        }
        stored = tree
        self.tree = tree.resolvingReferences()
        let sets = self.tree.element(at: ["configuration", "crm_config"])?.children("cluster_property_set") ?? []
        // The bootstrap set is the one that Pacemaker lets win over all others.
        let ordered = sets.sorted { left, _ in left["id"] != "cib-bootstrap-options" }
        options = ordered.reduce(into: [:]) { result, set in
            result.merge(CIBReading.pairs(in: set)) { _, later in later }
        }
    }

    /// The location constraints without Forewarn's preferences and its bans on copies that were left behind.
    var operatorLocations: [XMLTree] {
        section("constraints").filter {
            $0.name == "rsc_location" && $0["id"]?.hasPrefix(PreferenceView.idPrefix) != true
                && $0["id"]?.hasPrefix(SuccessionRecord.idPrefix) != true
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
        RuleContext().value(of: name, in: section("rsc_defaults"))
    }

    /// A resource's own meta attribute.
    package static func meta(_ name: String, of resource: XMLTree) -> String? {
        RuleContext(resource: resource).value(of: name, in: resource.children("meta_attributes"))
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
    package func transientAttributes(of node: String) -> [String: String] {
        let state = tree.child("status")?.children("node_state").first { $0["uname"] == node }
        return CIBReading.merged(state?.child("transient_attributes")?.children("instance_attributes") ?? [])
    }

    /// Permanent attributes of a node (nodes section), by the node's name.
    package func permanentAttributes(of node: String) -> [String: String] {
        let entry = tree.element(at: ["configuration", "nodes"])?.children.first { $0["uname"] == node }
        return CIBReading.merged(entry?.children("instance_attributes") ?? [])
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
    func operations(of resource: String, on node: String) -> [XMLTree] {
        let state = tree.child("status")?.children("node_state").first { $0["uname"] == node }
        let resources = state?.element(at: ["lrm", "lrm_resources"])?.children("lrm_resource") ?? []
        return resources.first { $0["id"] == resource }?.children("lrm_rsc_op") ?? []
    }

    /// All primitives, templates aside, wherever they stand.
    package var primitives: [XMLTree] {
        tree.element(at: ["configuration", "resources"])?.descendants("primitive") ?? []
    }

    /// The instance attributes of a resource; sets with a rule are left out, because whether they hold is not ours to say.
    package static func parameters(of resource: XMLTree) -> [String: String] {
        merged(resource.children("instance_attributes").filter { $0.child("rule") == nil })
    }

    private static func merged(_ sets: [XMLTree]) -> [String: String] {
        // The first set that names an attribute wins.
        sets.reduce(into: [:]) { result, set in result.merge(pairs(in: set)) { first, _ in first } }
    }

    private static func pairs(in set: XMLTree) -> [String: String] {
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
