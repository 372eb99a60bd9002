internal import HealthModel

/// Resources whose data lives on one node at a time: their move needs an answer of the gate.
enum ReplicationReading {
    /// Agents of databases that replicate by themselves, by type; provider and case do not matter.
    private static let databases: Set<String> = Set([
        "postgresql", "rabbitmq-cluster", "sapdatabase", "saphana", "saphanacontroller", "db2", "oracle", "slapd",
        "mongodb", "etcd",
    ]).union(DatabaseKind.allCases.map(\.rawValue))

    static func resources(in cib: CIBReading) -> [ReplicatedResource] {
        guard let section = cib.tree.element(at: ["configuration", "resources"]) else { return [] }
        var found: [ReplicatedResource] = []
        // What is promoted is judged as the clone, once for each member with a copy of its own.
        var inside: Set<String> = []
        func condition(_ lineage: XMLTree...) -> String? {
            lineage.lazy.compactMap { CIBReading.meta(SyncCondition.metaAttribute, of: $0) }.first { !$0.isEmpty }
        }
        for clone in ["clone", "master", "bundle"].flatMap(section.children) where promotable(clone) {
            guard let id = clone["id"] else { continue }
            let members = clone.descendants("primitive")
            inside.formUnion(members.compactMap { $0["id"] })
            if members.isEmpty { found.append(ReplicatedResource(id: id, kind: .promotableClone)) }
            for (place, primitive) in members.enumerated() where place == 0 || hasCopy(primitive, in: cib) {
                let type = agent(primitive)
                let parameters = CIBReading.parameters(of: primitive)
                found.append(
                    ReplicatedResource(
                        id: id, kind: .promotableClone, agent: type, primitive: primitive["id"],
                        device: parameters["drbd_resource"],
                        // mysql-common.sh: a score of max_slave_lag less the seconds that it is behind.
                        fullScore: type?.hasSuffix(":mysql") == true ? Int(parameters["max_slave_lag"] ?? "3600") : nil)
                )
                found[found.count - 1].syncCondition = condition(primitive, clone)
            }
        }
        for resource in section.children where resource.name != "template" {
            let members: [XMLTree] = resource.name == "primitive" ? [resource] : resource.descendants("primitive")
            for (place, primitive) in members.enumerated() {
                guard let id = primitive["id"], !inside.contains(id) else { continue }
                let declared: String? = place == 0 ? condition(primitive, resource) : condition(primitive)
                guard let kind = declared == nil ? kind(of: primitive) : .database,
                    kind != .database || declared != nil || hasReplica(id, in: resource, cib, section)
                else { continue }
                found.append(ReplicatedResource(id: id, kind: kind, agent: agent(primitive), primitive: id))
                found[found.count - 1].syncCondition = declared
            }
        }
        return found
    }

    /// False for a database whose data moves with it, and for one that runs on every node and so never moves.
    private static func hasReplica(_ id: String, in outermost: XMLTree, _ cib: CIBReading, _ section: XMLTree) -> Bool {
        !liesOnFileSystem(id, in: cib, section) && !CloneReach(cib).runsEverywhere(outermost["id"] ?? "")
    }

    /// A member of a promotable group that is known to replicate, or shows that it is promoted. Any other never gives a promotion
    /// score, and would close the gate for good.
    private static func hasCopy(_ primitive: XMLTree, in cib: CIBReading) -> Bool {
        let type = agent(primitive)?.split(separator: ":").last?.lowercased() ?? ""
        if type == "drbd" || databases.contains(type) { return true }
        let isPromoted = primitive.descendants("op").contains {
            $0["name"] == "promote" || ["Promoted", "Master"].contains($0["role"])
        }
        let score = "master-\(primitive["id"] ?? "")"
        return isPromoted
            || cib.nodeNames.contains { node in
                [cib.transientAttributes(of: node), cib.permanentAttributes(of: node)].flatMap(\.keys)
                    .contains { $0 == score || $0.hasPrefix("\(score):") }
            }
    }

    /// Its data comes along with a file system that is bound to it, or with a replicated device, and those are judged by themselves
    /// where they have to be. Bound is what colocations of INFINITY hold together, in sets and groups too, however many lie between.
    /// A clone's instances each have their own data.
    private static func liesOnFileSystem(_ id: String, in cib: CIBReading, _ section: XMLTree) -> Bool {
        let groups = section.children("group")
        // Within its own group only what is started before it.
        let before = groups.map { $0.children("primitive") }.first { $0.contains { $0["id"] == id } } ?? []
        if before.prefix(while: { $0["id"] != id }).contains(where: { carriesData($0) }) { return true }
        let colocations = (cib.tree.element(at: ["configuration", "constraints"])?.children("rsc_colocation") ?? [])
            .filter { ["INFINITY", "+INFINITY"].contains($0["score"]) }
        var bound = Set(
            [id] + groups.filter { $0.children("primitive").contains { $0["id"] == id } }.compactMap { $0["id"] })
        var known = 0
        while known != bound.count {
            known = bound.count
            for colocation in colocations {
                let members = colocation.descendants("resource_ref").compactMap { $0["id"] }
                if !bound.isDisjoint(with: members) { bound.formUnion(members) }
                if let resource = colocation["rsc"], let other = colocation["with-rsc"], bound.contains(resource) {
                    bound.insert(other)
                }
            }
        }
        bound.remove(id)
        let carriers = section.children.filter { element in
            bound.contains(element["id"] ?? "")
                || element.children("primitive").contains { bound.contains($0["id"] ?? "") }
        }
        return carriers.flatMap { [$0] + $0.descendants("primitive") }
            .contains { $0["id"] != id && !before.contains($0) && carriesData($0) }
    }

    private static func carriesData(_ primitive: XMLTree) -> Bool {
        ["filesystem", "drbd", "zfs", "lvm", "lvm-activate", "raid1", "mdraid", "iscsi", "rbd", "crypt", "oraasm"]
            .contains(primitive["type"]?.lowercased() ?? "")
    }

    /// Attributes by which resource agents answer for their data: promotion scores (crm_master(8)), the pgsql agent's, and the mysql
    /// agent's reader attribute by its default name.
    static func isAnswer(_ name: String) -> Bool {
        name.hasPrefix("master-") || name == "readable" || name.hasSuffix("-status") && !name.hasPrefix("#")
    }

    static func agent(_ primitive: XMLTree) -> String? {
        guard let type = primitive["type"] else { return nil }
        return [primitive["class"], primitive["provider"], type].compactMap { $0 }.joined(separator: ":")
    }

    private static func promotable(_ clone: XMLTree) -> Bool {
        guard clone.name != "master" else { return true }
        guard clone.name != "bundle" else { return clone.children.contains(where: promotedBundle) }
        return clone.children("meta_attributes").flatMap { $0.children("nvpair") }.contains {
            $0["name"] == "promotable" && PacemakerBoolean.holds($0["value"])
        }
    }

    private static func promotedBundle(_ container: XMLTree) -> Bool {
        ["promoted-max", "masters"].contains { name in (container[name].flatMap { Int($0) } ?? 0) > 0 }
    }

    private static func kind(of primitive: XMLTree) -> ReplicationKind? {
        guard let type = primitive["type"]?.lowercased() else { return nil }
        if databases.contains(type) { return .database }
        if type == "drbd" { return .device }
        guard type == "filesystem" else { return nil }
        let parameters = CIBReading.parameters(of: primitive)
        return parameters["device"].map { $0.hasPrefix("/dev/drbd") } == true
            ? .fileSystem : nil
    }
}
