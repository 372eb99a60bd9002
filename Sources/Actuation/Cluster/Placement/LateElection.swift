internal import HealthModel

/// ocf:heartbeat:mariadb gives a replica its promotion score only once the primary has gone. A simulation has to add it.
enum LateElection {
    static func held(without lost: String, in tree: XMLTree) throws(ClusterError) -> XMLTree {
        guard tree.child("configuration")?.descendants("primitive").contains(where: { $0["type"] == "mariadb" }) == true
        else { return tree }
        var cib: CIBReading = try CIBReading(tree)
        let ids: [String] = cib.primitives.filter { $0.isInstance && $0.agent.database == .mariadb }.map(\.id)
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
