internal import Cluster
internal import HealthModel

/// The resources and constraints of a protected guest.
struct GuestResources {
    let record: GuestRecord
    let cib: CIBReading

    var drbd: String { "\(id)-drbd" }
    /// Of the constraint that decides where a guest that was shut off starts.
    var firstStart: String { "\(id)-first-start" }
    /// Of the setting that keeps Pacemaker from starting the guest while libvirt can.
    private var handover: String { "\(id)-handover" }
    private var id: String { record.resource }
    private var clone: String { "\(drbd)-clone" }

    private var providers: [GuestStorage.Provider] {
        record.storage.providers
            + (record.drbd == nil ? [] : [GuestStorage.Provider(id: clone, isPromoted: true, isExclusive: false)])
    }

    var steps: [String] {
        var steps: [String] = record.drbd == nil ? [] : ["\(clone): add, primary on both nodes"]
        steps.append(
            "\(id): add to the cluster, "
                + (record.storage.allowsMigration
                    ? "with live migration over \(record.transport); a failed migration leaves it running"
                    : "without live migration"))
        steps += providers.map { "\(id): run only with and after \($0.id)" }
        return steps + cib.nodeNames.filter { !record.nodes.contains($0) }.map { "\(id): never run on \($0)" }
    }

    private static func set(_ kind: String, of owner: String, _ values: [(String, String)]) -> XMLTree {
        XMLTree(
            kind, ["id": "\(owner)-\(kind)"],
            values.map { XMLTree("nvpair", ["id": "\(owner)-\(kind)-\($0)", "name": $0, "value": $1]) })
    }

    /// The CIB with the guest, including the constraint `firstStart`.
    func added(isManaged: Bool = true) throws -> XMLTree {
        var guest: XMLTree = guest
        if !isManaged {
            guest.edit(["meta_attributes"]) {
                $0.children.append(XMLTree("nvpair", ["id": handover, "name": "is-managed", "value": "false"]))
            }
        }
        let resources: [XMLTree] = (record.drbd == nil ? [] : [replica(drbd, of: record.name)]) + [guest]
        let used: Set<String> = Set(cib.stored.children("configuration").flatMap(Self.ids))
        if let taken: String = (resources + constraints).flatMap(Self.ids).first(where: used.contains) {
            throw OperationsError(
                "The id \(taken) is in use in the cluster. Rename or remove that, or rename the guest with virsh domrename."
            )
        }
        var tree: XMLTree = try record.written(to: cib.stored)
        tree.edit(["configuration", "resources"]) { $0.children += resources }
        tree.edit(["configuration", "constraints"]) { $0.children += constraints }
        return tree
    }

    /// With the constraints for storage that the guest has not used before.
    func following(_ new: [GuestStorage.Provider]) throws -> XMLTree {
        let used: Set<String> = Set(cib.constraints.ids)
        var tree: XMLTree = try record.written(to: cib.stored)
        tree.edit(["configuration", "constraints"]) {
            $0.children += constraints(for: new).filter { !used.contains($0["id"] ?? "") }
        }
        return tree
    }

    /// With the clone of an added disk, which the guest does not follow yet.
    func adding(_ primitive: String, for resource: String) -> XMLTree {
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "resources"]) { $0.children.append(replica(primitive, of: resource)) }
        tree.edit(["configuration", "constraints"]) { $0.children += locations(of: "\(primitive)-clone") }
        return tree
    }

    var isHandedOver: Bool { managing(cib.stored) == cib.stored }

    func managing(_ element: XMLTree) -> XMLTree {
        var copy: XMLTree = element
        copy.children = element.children.filter { $0["id"] != handover }.map(managing)
        return copy
    }

    func withoutFirstStart(_ cib: XMLTree) -> XMLTree {
        var tree: XMLTree = cib
        tree.edit(["configuration", "constraints"]) { $0.children.removeAll { $0["id"] == firstStart } }
        return tree
    }

    /// An interrupted `protect vm` leaves `firstStart` behind, which ties the guest to its node.
    static func leftovers(in cib: CIBReading) -> [Check] {
        (cib.stored.element(at: ["configuration", "constraints"])?.children ?? []).compactMap { constraint in
            guard let guest: String = constraint["rsc"], constraint["id"] == "\(guest)-first-start" else { return nil }
            return Check(
                .warn, .guestDefinition, guest,
                "forewarn protect vm has not finished, so the constraint \(guest)-first-start still ties \(guest) to its first node.",
                run: [
                    "forewarn protect vm \((GuestRecord.all(in: cib).first { $0.resource == guest }?.name ?? guest).shellWord)"
                ])
        }
    }

    private static func ids(in element: XMLTree) -> [String] {
        [element["id"]].compactMap(\.self) + element.children.flatMap(ids)
    }

    private var guest: XMLTree {
        // With autoset, the resource agent's monitor would change the cluster's configuration.
        let parameters: [(String, String)] = [
            ("config", GuestFiles(name: record.name).definition), ("hypervisor", "qemu:///system"),
            ("migration_transport", record.transport),
            ("migrateuri", "tcp://%n"), ("migrate_options", "--auto-converge"), ("autoset_utilization_cpu", "false"),
            ("autoset_utilization_host_memory", "false"), ("autoset_utilization_hv_memory", "false"),
        ]
        var meta: [(String, String)] = [("allow-migrate", "\(record.storage.allowsMigration)")]
        if Int(cib.resourceDefault("resource-stickiness") ?? "0") ?? 100 < 100 {
            meta.append(("resource-stickiness", "100"))
        }
        var operations: [XMLTree] = [("start", 120), ("stop", 180), ("migrate_to", 1200), ("migrate_from", 120)].map {
            name, timeout in
            var element: XMLTree = operation(name, of: id, timeout: timeout)
            if name.hasPrefix("migrate") { element["on-fail"] = "block" }
            return element
        }
        operations.append(operation("monitor", of: id, timeout: 120, interval: 30))
        return XMLTree(
            "primitive", ["id": id, "class": "ocf", "provider": record.provider, "type": "VirtualDomain"],
            [
                Self.set("instance_attributes", of: id, parameters), Self.set("meta_attributes", of: id, meta),
                XMLTree("operations", [:], operations),
            ])
    }

    private func replica(_ drbd: String, of resource: String) -> XMLTree {
        let clone: String = "\(drbd)-clone"
        // The first score is for a copy that is consistent but may be stale. With 0 it is never promoted.
        let parameters: [(String, String)] = [
            ("drbd_resource", resource), ("adjust_master_score", "0 10 1000 10000"),
            ("unfence_if_all_uptodate", "true"),
        ]
        var operations: [XMLTree] = [("start", 240), ("stop", 120), ("promote", 120), ("demote", 120), ("notify", 120)]
            .map { operation($0, of: drbd, timeout: $1) }
        for (role, interval) in [(cib.promotedRole, 29), (cib.promotedRole == "Master" ? "Slave" : "Unpromoted", 31)] {
            operations.append(operation("monitor", of: drbd, timeout: 120, interval: interval))
            operations[operations.count - 1]["role"] = role
        }
        let meta: [(String, String)] = [
            ("promotable", "true"), ("promoted-max", "2"), ("clone-max", "2"), ("notify", "true"),
            ("interleave", "true"),
        ]
        let primitive: XMLTree = XMLTree(
            "primitive", ["id": drbd, "class": "ocf", "provider": "linbit", "type": "drbd"],
            [Self.set("instance_attributes", of: drbd, parameters), XMLTree("operations", [:], operations)])
        return XMLTree("clone", ["id": clone], [primitive, Self.set("meta_attributes", of: clone, meta)])
    }

    private func operation(_ name: String, of owner: String, timeout: Int, interval: Int = 0) -> XMLTree {
        XMLTree(
            "op",
            [
                "id": "\(owner)-\(name)-interval-\(interval)s", "name": name, "interval": "\(interval)s",
                "timeout": "\(timeout)s",
            ])
    }

    private func constraints(for providers: [GuestStorage.Provider]) -> [XMLTree] {
        var found: [XMLTree] = []
        for provider in providers {
            var colocation: XMLTree = XMLTree(
                "rsc_colocation",
                ["id": "\(id)-with-\(provider.id)", "rsc": id, "with-rsc": provider.id, "score": "INFINITY"])
            if provider.isPromoted { colocation["with-rsc-role"] = cib.promotedRole }
            found.append(colocation)
            found.append(
                XMLTree(
                    "rsc_order",
                    [
                        "id": "\(id)-after-\(provider.id)", "first": provider.id,
                        "first-action": provider.isPromoted ? "promote" : "start", "then": id, "then-action": "start",
                    ]))
        }
        return found
    }

    private var constraints: [XMLTree] {
        var found: [XMLTree] = [
            XMLTree("rsc_location", ["id": firstStart, "rsc": id, "node": record.origin, "score": "INFINITY"])
        ]
        found += constraints(for: providers)
        return found + (record.drbd == nil ? [id] : [id, clone]).flatMap(locations)
    }

    private func locations(of resource: String) -> [XMLTree] {
        cib.nodeNames.filter { !cib.isSymmetric || !record.nodes.contains($0) }.map { node in
            var location: XMLTree = XMLTree(
                "rsc_location", ["id": "\(resource)-on-\(node)", "rsc": resource, "node": node, "score": "0"])
            if !record.nodes.contains(node) {
                (location["score"], location["resource-discovery"]) = ("-INFINITY", "never")
            }
            return location
        }
    }
}
