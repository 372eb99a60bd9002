internal import HealthModel

/// The memory that one node's guests need, and what the other nodes have free. Pacemaker knows neither.
struct GuestMemory: Sendable {
    enum Pool: String, CaseIterable {
        case normal = "forewarn-memory"
        case hugePages = "forewarn-huge-pages"
    }

    /// By resource, in MiB.
    var needs: [String: [Pool: Int]] = [:]
    /// By node, in MiB. What was not reported is not checked.
    var free: [String: [Pool: Int]] = [:]

    /// A sentence if a node would get more than it can hold.
    func shortage(in preview: PlacementPreview) -> String? {
        guard !needs.isEmpty else { return nil }
        let arriving: [String: [Placement]] = Dictionary(
            grouping: preview.arriving.filter { needs[$0.resource] != nil }
        ) { $0.node ?? "" }
        for (node, guests) in arriving.sorted(by: { $0.key < $1.key }) {
            for pool in Pool.allCases {
                let needed: Int = guests.reduce(0) { $0 &+ (needs[$1.resource]?[pool] ?? 0) }
                guard needed > free[node]?[pool] ?? .max else { continue }
                return
                    "\(node) has less free memory than the \(needed) MiB for \(guests.map(\.resource).joined(separator: ", "))"
            }
        }
        return nil
    }

    /// For a simulation: as utilization, so that Pacemaker distributes the guests by priority within the free memory.
    func applied(to tree: XMLTree, of cib: CIBReading) -> XMLTree {
        guard !needs.isEmpty else { return tree }
        let strategy: String = cib.options["placement-strategy"] ?? "default"
        var result: XMLTree = tree
        result.edit(["configuration"]) { $0 = annotated($0, isUtilizationUsed: strategy != "default") }
        result.edit(["configuration", "crm_config"]) {
            let option: XMLTree = XMLTree(
                "nvpair",
                [
                    "id": "forewarn-strategy", "name": "placement-strategy",
                    "value": strategy == "default" ? "utilization" : strategy,
                ])
            $0.children.append(XMLTree("cluster_property_set", ["id": "forewarn-memory"], [option]))
        }
        return result
    }

    private func annotated(_ element: XMLTree, isUtilizationUsed: Bool) -> XMLTree {
        var copy: XMLTree = element
        copy.children = element.children
            .filter { $0["name"] != "placement-strategy" && (isUtilizationUsed || $0.name != "utilization") }
            .map { annotated($0, isUtilizationUsed: isUtilizationUsed) }
        guard let id = element["id"], element.name == "node" || element.name == "primitive" && needs[id] != nil else {
            return copy
        }
        let prefix: String = "forewarn-\(element.name)-\(id)"
        let pairs: [XMLTree] = Pool.allCases.map { pool in
            let amount: Int =
                element.name == "node" ? free[element["uname"] ?? ""]?[pool] ?? Int(Int32.max) : needs[id]?[pool] ?? 0
            return XMLTree("nvpair", ["id": "\(prefix)-\(pool.rawValue)", "name": pool.rawValue, "value": "\(amount)"])
        }
        copy.children.append(XMLTree("utilization", ["id": prefix], pairs))
        return copy
    }
}
