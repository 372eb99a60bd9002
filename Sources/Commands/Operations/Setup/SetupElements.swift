internal import Cluster

/// The operations and constraints that setup adds. Undo compares with them to find later edits, so they must stay as released.
enum SetupElements {
    /// The meta attributes that keep a fence device monitored.
    static let deviceAttributes: [(String, String)] = [("allow-unhealthy-nodes", "true"), ("failure-timeout", "300s")]

    static func monitor(id: String) -> XMLTree {
        XMLTree("op", ["id": id, "name": "monitor", "interval": "60s", "timeout": "30s"])
    }

    static func ban(id: String, of device: String, from node: String) -> XMLTree {
        XMLTree("rsc_location", ["id": id, "rsc": device, "node": node, "score": "-INFINITY"])
    }

    /// For an opt-in cluster.
    static func permission(id: String, for device: String, on node: String) -> XMLTree {
        XMLTree("rsc_location", ["id": id, "rsc": device, "node": node, "score": "0"])
    }

    /// Whether an operation or constraint that setup added is no longer as setup wrote it.
    static func isEdited(_ element: XMLTree) -> Bool {
        guard ["op", "rsc_location"].contains(element.name), let id = element["id"] else { return false }
        let (resource, node): (String, String) = (element["rsc"] ?? "", element["node"] ?? "")
        let original: XMLTree =
            if element.name == "op" {
                monitor(id: id)
            } else if let rule = HostRule.read(element) {
                rule.element
            } else if element["node"] == nil {
                BundleReading.rule(for: resource)
            } else {
                id.hasPrefix("\(resource)-allow")
                    ? permission(id: id, for: resource, on: node) : ban(id: id, of: resource, from: node)
            }
        return !matches(element, original)
    }

    /// Editors reorder attributes and indent.
    private static func matches(_ left: XMLTree, _ right: XMLTree) -> Bool {
        left.name == right.name && Set(left.attributes) == Set(right.attributes)
            && left.children.count == right.children.count
            && zip(left.children, right.children).allSatisfy(matches)
    }
}
