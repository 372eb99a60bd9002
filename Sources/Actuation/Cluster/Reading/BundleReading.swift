/// Bundles, whose primitives run on guest nodes that Pacemaker creates for them.
package enum BundleReading {
    /// Guest node name to the host of its container, from the resource section of crm_mon or crm_simulate.
    static func hosts(in resources: XMLTree) -> [String: String] {
        var hosts: [String: String] = [:]
        for bundle in resources.children("bundle") {
            guard let id = bundle["id"], let type = bundle["type"] else { continue }
            for replica in bundle.children("replica") {
                guard let number = replica["id"] else { continue }
                let container = replica.children.first { $0["id"] == "\(id)-\(type)-\(number)" }
                hosts["\(id)-\(number)"] = container?.child("node")?["name"]
            }
        }
        return hosts
    }

    /// `node-health-base` allows every resource on every node, including a container on its own guest node.
    /// - Returns: the bundles that no rule protects from that; nil for none.
    package static func unguarded(in cib: CIBReading) -> [String]? {
        let bundles = cib.resources.topLevel.filter { $0.kind == .bundle && !$0.children.isEmpty }.map(\.id)
        guard !bundles.isEmpty, cib.health.base ?? 0 != 0 else { return nil }
        let guarded = cib.constraints.locations.filter {
            $0.role ?? .started == .started && $0.rules.contains(where: bansContainers)
        }
        .flatMap(\.resources)
        let open = bundles.filter { !guarded.contains($0) }
        return open.isEmpty ? nil : open
    }

    /// The constraint that protects a bundle.
    package static func rule(for bundle: String) -> XMLTree {
        let id = "\(bundle)-on-hosts"
        let kind = XMLTree(
            "expression", ["id": "\(id)-kind", "attribute": "#kind", "operation": "eq", "value": "container"])
        let rule = XMLTree("rule", ["id": "\(id)-rule", "score": "-INFINITY"], [kind])
        return XMLTree("rsc_location", ["id": id, "rsc": bundle], [rule])
    }

    private static func bansContainers(_ rule: Location.Rule) -> Bool {
        rule.role ?? .started == .started && rule.score <= -Score.infinity
            && rule.tests.contains { $0.attribute == "#kind" }
            && RuleContext(node: ["#kind": "container"]).holds(rule.element) == true
    }
}
