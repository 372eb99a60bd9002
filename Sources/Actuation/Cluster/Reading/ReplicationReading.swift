internal import HealthModel

/// Resources whose data lives on one node at a time: their move needs an answer of the gate.
enum ReplicationReading {
    static func resources(in cib: CIBReading) -> [ReplicatedResource] {
        var found: [ReplicatedResource] = []
        func condition(_ lineage: Resource...) -> String? {
            lineage.lazy.compactMap { $0.ownMeta[SyncCondition.metaAttribute] }.first { !$0.isEmpty }
        }
        // What is promoted is judged as the clone, once for each member with a copy of its own.
        for clone in cib.resources.topLevel where clone.isPromotable {
            if clone.primitives.isEmpty { found.append(ReplicatedResource(id: clone.id, kind: .promotableClone)) }
            for (place, primitive) in clone.primitives.enumerated() where place == 0 || hasCopy(primitive, in: cib) {
                found.append(
                    ReplicatedResource(
                        id: clone.id, kind: .promotableClone, agent: primitive.agent.name, primitive: primitive.id,
                        device: primitive.parameters["drbd_resource"],
                        // mysql-common.sh: a score of max_slave_lag less the seconds that it is behind.
                        fullScore: primitive.agent.database == .mysql
                            ? Int(primitive.parameters["max_slave_lag"] ?? "3600") : nil))
                found[found.count - 1].syncCondition = condition(primitive, clone)
            }
        }
        for resource in cib.resources.topLevel where !resource.isPromotable {
            for (place, primitive) in resource.primitives.enumerated() {
                let declared: String? = place == 0 ? condition(primitive, resource) : condition(primitive)
                guard let kind = declared == nil ? kind(of: primitive) : .database,
                    kind != .database || declared != nil || hasReplica(primitive, cib)
                else { continue }
                found.append(
                    ReplicatedResource(
                        id: primitive.id, kind: kind, agent: primitive.agent.name, primitive: primitive.id))
                found[found.count - 1].syncCondition = declared
            }
        }
        return found
    }

    /// False for a database whose data moves with it, and for one that runs on every node and so never moves.
    private static func hasReplica(_ database: Resource, _ cib: CIBReading) -> Bool {
        // Each instance of a clone has data of its own.
        guard !database.isInstance else { return !CloneReach(cib).runsEverywhere(database.unit) }
        guard database.parameters["rep_mode"] ?? "none" == "none", database.parameters["replication_user"] == nil else {
            return true
        }
        return !cib.primitives.contains { $0.agent.carriesData && brings(dataOf: database, $0, cib) }
    }

    /// A constraint shows where a file system goes, not what is on it. So one that the database could run without has to
    /// hold its data directory, or be ordered before it if no directory is given.
    private static func brings(dataOf database: Resource, _ storage: Resource, _ cib: CIBReading) -> Bool {
        let beside: Set<String> = cib.graph.colocated(with: database.id)
        guard !beside.contains(storage.id) else { return true }
        guard
            beside.intersection(cib.graph.colocated(with: storage.id)).contains(where: {
                cib.resources[$0]?.isInstance == false
            })
        else { return false }
        guard let data: String = database.parameters["pgdata"] ?? database.parameters["datadir"] else {
            return cib.graph.requirements(of: database.id).contains(storage.id)
        }
        return storage.parameters["directory"].map { data.split(separator: "/").starts(with: $0.split(separator: "/")) }
            == true
    }

    /// A member of a promotable group that is known to replicate, or shows that it is promoted. Any other never gives a promotion
    /// score, and would close the gate for good.
    private static func hasCopy(_ primitive: Resource, in cib: CIBReading) -> Bool {
        if primitive.agent.isDRBD || primitive.agent.replicates { return true }
        let isPromoted = primitive.element.descendants("op").contains {
            $0["name"] == "promote" || Role($0["role"]) == .promoted
        }
        let score = "master-\(primitive.id)"
        return isPromoted
            || cib.nodeNames.contains { node in
                [cib.transientAttributes(of: node), cib.permanentAttributes(of: node)].flatMap(\.keys)
                    .contains { $0 == score || $0.hasPrefix("\(score):") }
            }
    }

    /// Attributes by which resource agents answer for their data: promotion scores (crm_master(8)), the pgsql agent's, and the mysql
    /// agent's reader attribute by its default name.
    static func isAnswer(_ name: String) -> Bool {
        name.hasPrefix("master-") || name == "readable" || name.hasSuffix("-status") && !name.hasPrefix("#")
    }

    private static func kind(of primitive: Resource) -> ReplicationKind? {
        if primitive.agent.replicates { return .database }
        if primitive.agent.isDRBD { return .device }
        return primitive.type == "Filesystem" && primitive.parameters["device"]?.hasPrefix("/dev/drbd") == true
            ? .fileSystem : nil
    }
}
