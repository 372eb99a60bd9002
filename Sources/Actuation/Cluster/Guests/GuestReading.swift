internal import HealthModel
internal import LinuxAccess

/// One VirtualDomain resource: its configuration and where it runs.
struct Guest: Sendable {
    /// Without readiness.
    var view: GuestView
    /// The node it runs on, or is migrating from; nil if it is stopped.
    var source: String?
    var config: String?
    /// It uses the local QEMU driver, the only hypervisor that is checked.
    var isQEMU: Bool = true
    /// The agent starts libvirt's networks and pools on the target.
    var startsResources: Bool = false
    /// The migration copies its disks.
    var copiesStorage: Bool = false
    var priority: Int = 0
    /// libvirt is told to migrate it although its disks do not look shared.
    var ignoresLocalImages: Bool = false
    /// The libvirt URI of a migration's target, with %n for the node.
    var remoteURI: String = ""
    /// Added to the first label of the target's name.
    var networkSuffix: String = ""
    /// Its parameters decide where a migration goes. integrations/pacemaker/VirtualDomain has the same rule.
    var hasOwnRoute: Bool = false

    var id: String { view.resource }
    var migrates: Bool { view.migrationTimeout != nil }

    func uri(of node: String) -> String {
        let label: Substring = node.prefix { $0 != "." }
        return remoteURI.replacing("%n", with: "\(label)\(networkSuffix)\(node[label.endIndex...])")
    }
}

/// Finds the virtual machines in the CIB.
struct GuestReading {
    let cib: CIBReading
    let resources: [ResourceView]

    func guests() -> [Guest] {
        resources.contains { $0.agent.hasSuffix(":VirtualDomain") } ? configured : []
    }

    var configured: [Guest] {
        cib.primitives.filter { $0.agent.isGuest && cib.resources[$0.unit]?.kind != .bundle }.map(guest)
    }

    /// The newest record of a node's operations that start, stop or move the resource.
    func lastAction(of id: String, on node: String) -> XMLTree? {
        func order(_ record: XMLTree) -> Int { record["op-status"] == "-1" ? .max : Int(record["call-id"] ?? "") ?? 0 }
        return cib.operations(of: id, on: node).filter { $0["operation"] != "monitor" }.max { order($0) < order($1) }
    }

    private func guest(_ primitive: Resource) -> Guest {
        let id: String = primitive.id
        let given: [String: String] = primitive.parameters
        var guest = Guest(
            view: GuestView(resource: id), config: given["config"],
            isQEMU: [nil, "qemu:///system", "qemu+unix:///system"].contains(given["hypervisor"]),
            startsResources: PacemakerBoolean.holds(given["start_resources"]),
            copiesStorage: given["migrate_options"]?.contains("--copy-storage") == true)
        guest.priority = Score.points(primitive.meta["priority"] ?? "0")
        guest.ignoresLocalImages = guest.copiesStorage || given["migrate_options"]?.contains("--unsafe") == true
        let (transport, user): (String, String) = (
            given["migration_transport"] ?? "", given["migration_user"] ?? ""
        )
        guest.remoteURI =
            given["remoteuri"]
            ?? "qemu\(transport.isEmpty ? "" : "+")\(transport)://\(user)\(user.isEmpty ? "" : "@")%n/system"
        if given["remoteuri"] == nil { guest.networkSuffix = given["migration_network_suffix"] ?? "" }
        guest.hasOwnRoute =
            given["remoteuri"] != nil || !guest.networkSuffix.isEmpty || given["migrateuri"] ?? "tcp://%n" != "tcp://%n"
            || ["--migrateuri", "--p2p"].contains { given["migrate_options"]?.contains($0) == true }
        let allowed = primitive.meta["allow-migrate"]
        let blocks = OperationSettings("migrate_to", of: primitive, in: cib).value("on-fail")?.lowercased() == "block"
        if PacemakerBoolean.holds(allowed) {
            guest.view.migrationTimeout = ["migrate_to", "migrate_from"]
                .map { OperationSettings($0, of: primitive, in: cib).timeout }
                .reduce(.zero, +)
            if !blocks { guest.view.unsafeMigrationRemedy = remedy(for: primitive) }
        }
        locate(&guest, blocksOnFailure: blocks)
        return guest
    }

    /// During a migration and after a failed one, Pacemaker lists the guest as active on both nodes.
    private func locate(_ guest: inout Guest, blocksOnFailure: Bool) {
        let id = guest.id
        guard let state = resources.first(where: { $0.id == id && !$0.nodes.isEmpty }) else { return }
        guest.source =
            state.nodes.count == 1
            ? state.nodes.first : state.nodes.first { lastAction(of: id, on: $0)?["operation"] == "migrate_to" }
        guard blocksOnFailure, state.blocked, let source = guest.source, let record = lastAction(of: id, on: source),
            record["operation"] == "migrate_to", record["op-status"] != "-1", record["rc-code"] != "0"
        else { return }
        let reason = Printable.clean(record["exit-reason"] ?? "")
        let ending = record["op-status"] == "2" ? "timed out" : "failed"
        guest.view.failedMigration = reason.isEmpty ? "migrate_to \(ending)" : reason
    }

    private func remedy(for primitive: Resource) -> String {
        let migration: OperationSettings = OperationSettings("migrate_to", of: primitive, in: cib)
        // Pacemaker's default of 20 s is too short for most guests.
        let needsTimeout: Bool = migration.definition == nil && migration.value("timeout") == nil
        return migration.command(setting: (needsTimeout ? [("timeout", "600s")] : []) + [("on-fail", "block")], "block")
    }
}
