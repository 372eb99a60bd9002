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

    var id: String { view.resource }
    var migrates: Bool { view.migrationTimeout != nil }
}

/// Finds the virtual machines in the CIB.
struct GuestReading {
    private static let defaultTimeout: Duration = .seconds(20)

    let cib: CIBReading
    let resources: [ResourceView]

    func guests() -> [Guest] {
        guard resources.contains(where: { $0.agent.hasSuffix(":VirtualDomain") }) else { return [] }
        return section("resources").flatMap { guests(in: $0, parents: []) }
    }

    /// The newest record of a node's operations that start, stop or move the resource.
    func lastAction(of id: String, on node: String) -> XMLTree? {
        func order(_ record: XMLTree) -> Int { record["op-status"] == "-1" ? .max : Int(record["call-id"] ?? "") ?? 0 }
        return cib.operations(of: id, on: node).filter { $0["operation"] != "monitor" }.max { order($0) < order($1) }
    }

    private func section(_ name: String) -> [XMLTree] { cib.tree.element(at: ["configuration", name])?.children ?? [] }

    private func guests(in element: XMLTree, parents: [XMLTree]) -> [Guest] {
        let lineage = [element] + parents
        if ["group", "clone"].contains(element.name) {
            return element.children.flatMap { guests(in: $0, parents: lineage) }
        }
        guard element.name == "primitive", element["type"] == "VirtualDomain", let id = element["id"] else { return [] }
        let rules = RuleContext(resource: element)
        func inherited(_ name: String, from kind: String = "instance_attributes") -> String? {
            lineage.compactMap { rules.value(of: name, in: $0.children(kind)) }.first
        }
        var guest = Guest(
            view: GuestView(resource: id), config: inherited("config"),
            isQEMU: [nil, "qemu:///system", "qemu+unix:///system"].contains(inherited("hypervisor")),
            startsResources: PacemakerBoolean.holds(inherited("start_resources")),
            copiesStorage: inherited("migrate_options")?.contains("--copy-storage") == true)
        guest.priority = HealthOptions.score(
            inherited("priority", from: "meta_attributes") ?? rules.value(of: "priority", in: section("rsc_defaults"))
                ?? "0")
        guest.ignoresLocalImages = guest.copiesStorage || inherited("migrate_options")?.contains("--unsafe") == true
        let (transport, user): (String, String) = (
            inherited("migration_transport") ?? "", inherited("migration_user") ?? ""
        )
        guest.remoteURI =
            inherited("remoteuri")
            ?? "qemu\(transport.isEmpty ? "" : "+")\(transport)://\(user)\(user.isEmpty ? "" : "@")%n/system"
        if inherited("remoteuri") == nil { guest.networkSuffix = inherited("migration_network_suffix") ?? "" }
        let allowed =
            inherited("allow-migrate", from: "meta_attributes")
            ?? rules.value(of: "allow-migrate", in: section("rsc_defaults"))
        let blocks = setting("on-fail", of: "migrate_to", in: element)?.lowercased() == "block"
        if PacemakerBoolean.holds(allowed) {
            guest.view.migrationTimeout = ["migrate_to", "migrate_from"]
                .map { setting("timeout", of: $0, in: element).flatMap(Self.duration) ?? Self.defaultTimeout }
                .reduce(.zero, +)
            if !blocks { guest.view.unsafeMigrationRemedy = remedy(for: element, id: id) }
        }
        locate(&guest, blocksOnFailure: blocks)
        return [guest]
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
        let ending = record["op-status"] == "2" ? "timed out" : "failed with exit code \(record["rc-code"] ?? "?")"
        guest.view.failedMigration = reason.isEmpty ? "migrate_to \(ending)" : reason
    }

    private func definition(of operation: String, in primitive: XMLTree) -> XMLTree? {
        primitive.children("operations").flatMap(\.children).first { $0["name"] == operation }
    }

    private func setting(_ name: String, of operation: String, in primitive: XMLTree) -> String? {
        let rules = RuleContext(resource: primitive, operation: operation)
        if let own = definition(of: operation, in: primitive), PacemakerBoolean.holds(own["enabled"] ?? "true"),
            let value = own[name] ?? rules.value(of: name, in: own.children("meta_attributes"))
        {
            return value
        }
        return rules.value(of: name, in: section("op_defaults"))
    }

    /// XML ids contain no quotes, so they are safe inside the shell's single quotes.
    private func remedy(for primitive: XMLTree, id: String) -> String {
        func modify(_ xml: String) -> String { "cibadmin --modify --scope resources --xml-text '\(xml)'" }
        if let existing = definition(of: "migrate_to", in: primitive), let operation = existing["id"] {
            let enable = existing["enabled"] == nil ? "" : #" enabled="true""#
            return modify(#"<op id="\#(operation)" on-fail="block"\#(enable)/>"#)
        }
        // Pacemaker's default of 20 s is too short for most guests.
        let timeout = setting("timeout", of: "migrate_to", in: primitive) == nil ? #" timeout="600s""# : ""
        let operation = #"<op id="\#(id)-migrate_to-block" name="migrate_to" interval="0"\#(timeout) on-fail="block"/>"#
        // The list may be shared by id-ref, and a reference cannot have children.
        if let list = primitive.child("operations")?["id"] {
            return modify(#"<operations id="\#(list)">\#(operation)</operations>"#)
        }
        return modify(#"<primitive id="\#(id)"><operations>\#(operation)</operations></primitive>"#)
    }

    private static let units: [String: Int] = [
        "": 1000, "s": 1000, "sec": 1000, "ms": 1, "msec": 1, "m": 60_000, "min": 60_000, "h": 3_600_000,
        "hr": 3_600_000,
    ]

    /// "90", "10min" or "PT1H30M"; nil for anything else, and for zero.
    private static func duration(_ text: String) -> Duration? {
        var rest = text.lowercased().filter { $0 != " " }.trimmingPrefix("pt")
        var total = Duration.zero
        while !rest.isEmpty {
            let digits = rest.prefix(while: \.isNumber)
            let unit = rest[digits.endIndex...].prefix { !$0.isNumber }
            guard let count = Int32(digits), let length = units[String(unit)] else { return nil }
            total += .milliseconds(Int(count) * length)
            rest = rest[unit.endIndex...]
        }
        return total > .zero ? total : nil
    }
}
