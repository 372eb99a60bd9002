package import HealthModel

/// Makes the change that a preview tries, in a copy of the CIB in memory.
package enum PreviewEdit {
    /// Preferences need a plan, and a level alone changes no placement.
    static func apply(_ request: PreviewRequest, to cib: CIBReading) throws(ClusterError) -> XMLTree {
        switch request {
        case .standby(let node), .limitedStandby(let node, _): try settingStandby(true, of: node, in: cib.stored)
        case .unstandby(let node):
            try settingStandby(
                false, of: node,
                in: DrainPreferences.exist(on: node, in: cib)
                    ? DrainPreferences.removed(from: node, in: cib) : cib.stored)
        case .move, .publish, .preferences: cib.stored
        }
    }

    static func settingStandby(_ isOn: Bool, of node: String, in cib: XMLTree) throws(ClusterError) -> XMLTree {
        var tree: XMLTree = isOn ? try LateElection.held(without: node, in: cib) : cib
        try editStatus(&tree, node: node) { remove("standby", in: &$0) }
        try editNodes(&tree, node: node) {
            if isOn { set("standby", to: "on", in: &$0, prefix: "nodes") } else { remove("standby", in: &$0) }
        }
        return tree
    }

    /// Maintenance of the cluster, a node or a resource would hide a move until it ends.
    package static func managingEverything(in element: XMLTree) -> XMLTree {
        var copy = element
        copy.children = element.children.map(managingEverything)
        let normal = ["maintenance-mode": false, "maintenance": false, "is-managed": true][element["name"] ?? ""]
        if let normal, let value = element["value"], PacemakerBoolean.holds(value) != normal {
            copy["value"] = "\(normal)"
        }
        return copy
    }

    package static func setting(
        _ attribute: String, to value: String, on node: String, in cib: CIBReading
    ) throws(ClusterError) -> XMLTree {
        var tree: XMLTree = cib.stored
        try editStatus(&tree, node: node) { set(attribute, to: value, in: &$0, prefix: "status") }
        return tree
    }

    package static func removing(_ attribute: String, from node: String, in cib: XMLTree) throws(ClusterError)
        -> XMLTree
    {
        var tree: XMLTree = cib
        try editStatus(&tree, node: node) { remove(attribute, in: &$0) }
        return tree
    }

    /// Edits the element that holds the transient attributes of a node.
    private static func editStatus(
        _ tree: inout XMLTree, node: String, _ change: (inout XMLTree) -> Void
    ) throws(ClusterError) {
        guard let status = tree.children.firstIndex(where: { $0.name == "status" }),
            let state = tree.children[status].children.firstIndex(where: { $0["uname"] == node })
        else { throw unknown(node) }
        let id = tree.children[status].children[state]["id"] ?? ""
        edit(child: "transient_attributes", id: id, of: &tree.children[status].children[state], change)
    }

    /// Edits the element that holds the permanent attributes of a node.
    private static func editNodes(
        _ tree: inout XMLTree, node: String, _ change: (inout XMLTree) -> Void
    ) throws(ClusterError) {
        guard let configuration = tree.children.firstIndex(where: { $0.name == "configuration" }),
            let nodes = tree.children[configuration].children.firstIndex(where: { $0.name == "nodes" }),
            let entry = tree.children[configuration].children[nodes].children.firstIndex(where: { $0["uname"] == node })
        else { throw unknown(node) }
        change(&tree.children[configuration].children[nodes].children[entry])
    }

    private static func edit(
        child name: String, id: String, of parent: inout XMLTree, _ change: (inout XMLTree) -> Void
    ) {
        if let index = parent.children.firstIndex(where: { $0.name == name }) {
            change(&parent.children[index])
        } else {
            var element = XMLTree(name: name, attributes: [XMLTree.Attribute(name: "id", value: id)])
            change(&element)
            parent.children.append(element)
        }
    }

    /// Sets an attribute in a holder of `instance_attributes` sets: once, whatever stood there in any set.
    private static func set(_ attribute: String, to value: String, in holder: inout XMLTree, prefix: String) {
        remove(attribute, in: &holder)
        let id = "\(prefix)-\(holder["id"] ?? "0")"
        let pair = XMLTree(
            name: "nvpair",
            attributes: [
                XMLTree.Attribute(
                    name: "id", value: "\(id)-forewarn-preview-\(attribute.filter { $0.isLetter || $0.isNumber })"),
                XMLTree.Attribute(name: "name", value: attribute), XMLTree.Attribute(name: "value", value: value),
            ])
        let usable = holder.children.firstIndex { $0.name == "instance_attributes" && $0.child("rule") == nil }
        if let usable {
            holder.children[usable].children.append(pair)
        } else {
            holder.children.append(
                XMLTree(
                    name: "instance_attributes",
                    attributes: [XMLTree.Attribute(name: "id", value: id + "-forewarn-preview-set")], children: [pair]))
        }
    }

    private static func remove(_ attribute: String, in holder: inout XMLTree) {
        for index in holder.children.indices where holder.children[index].name == "instance_attributes" {
            holder.children[index].children.removeAll { $0.name == "nvpair" && $0["name"] == attribute }
        }
    }

    static func unknown(_ node: String) -> ClusterError {
        ClusterError(.badRequest, "There is no node \(node.debugDescription) in the CIB; see `crm_node -l`.")
    }
}
