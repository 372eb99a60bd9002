internal import HealthModel

/// ocf:heartbeat:mariadb gives a replica its promotion score only once the primary has gone. A simulation has to add it.
enum LateElection {
    static func held(without lost: String, in tree: XMLTree) throws(ClusterError) -> XMLTree {
        let clones: [XMLTree] = tree.element(at: ["configuration", "resources"])?.children ?? []
        let ids: [String] = clones.filter { $0.name != "primitive" && $0.name != "group" }
            .flatMap { $0.descendants("primitive") }.filter { $0["type"] == "mariadb" }.compactMap { $0["id"] }
        guard !ids.isEmpty else { return tree }
        var cib: CIBReading = try CIBReading(tree)
        for id in ids {
            for node in cib.memberNames
            where node != lost && cib.transientAttributes(of: node)["master-\(id)"] == nil
                && !cib.operations(of: id, on: node).isEmpty
            {
                cib = try CIBReading(PreviewEdit.setting("master-\(id)", to: "1", on: node, in: cib))
            }
        }
        return cib.stored
    }
}
