internal import FoundationEssentials
package import HealthModel

/// Why a resource cannot start on a node, as far as the CIB shows it.
package struct PlacementBlockers {
    package struct Blocker: Equatable {
        package enum Kind {
            /// The operator's configuration says so.
            case intended
            /// Left by `crm_resource --ban`, or set by DRBD's fence handler.
            case temporaryBan
            /// A failure, a missing program or lost connectivity on that node.
            case fault
        }

        package let kind: Kind
        /// A clause for a sentence.
        package let text: String
        package let commands: [String]

        package init(kind: Kind, text: String, commands: [String]) {
            (self.kind, self.text, self.commands) = (kind, text, commands)
        }
    }

    private let cib: CIBReading
    private let graph: ResourceGraph
    private let bans: [ConstraintView]
    private let primitives: [XMLTree]

    package init(cib: CIBReading, graph: ResourceGraph, constraints: [ConstraintView]) {
        (self.cib, self.graph, primitives) = (cib, graph, cib.primitives)
        bans = constraints.filter { $0.kind == .ban }
    }

    package init(_ cib: CIBReading) {
        self.init(cib: cib, graph: ResourceGraph(cib), constraints: ConstraintReading.constraints(in: cib, at: Date()))
    }

    /// The node attributes in which resources publish whether a network can be reached.
    package static func connectivityAttributes(in cib: CIBReading) -> Set<String> {
        Set(
            cib.primitives.compactMap { primitive in
                switch primitive["type"] {
                case "ping", "pingd": CIBReading.parameters(of: primitive)["name"] ?? "pingd"
                case "ethmonitor":
                    CIBReading.parameters(of: primitive)["name"]
                        ?? CIBReading.parameters(of: primitive)["interface"].map { "ethmonitor-\($0)" }
                default: nil
                }
            } + ["pingd"])
    }

    /// Whether `blockers(of:on:)` can find a fault on `node` at all. It is cheap, and false on a healthy node.
    func mayHaveFault(on node: String) -> Bool {
        let state: XMLTree? = cib.tree.child("status")?.children.first { $0["uname"] == node }
        return cib.transientAttributes(of: node).keys.contains { $0.hasPrefix("fail-count-") }
            || bans.contains { $0.node == node && blocker(for: $0, on: node).kind == .fault }
            || state?.descendants("lrm_rsc_op").contains { $0["rc-code"] == "5" } == true
    }

    /// Those of the primitive and of everything that it must run beside. An intended one hides the others: an agent need not
    /// be installed where its resource is banned.
    package func blockers(of id: String, on node: String) -> [Blocker] {
        let needed: Set<String> = graph.colocated(with: id).union([id])
        let confined: [Blocker] = needed.sorted().compactMap { member in
            guard let places = graph.exclusive[member], let first = places.first,
                !places.contains(where: { $0.node == node })
            else { return nil }
            return Blocker(
                kind: .intended,
                text: "\(first.constraint) allows \(member) only on \(places.map(\.node).removingDuplicates.listed)",
                commands: [])
        }
        guard confined.isEmpty else { return confined }
        var found: [Blocker] = bans.filter { $0.node == node && !needed.isDisjoint(with: $0.resources) }
            .map { blocker(for: $0, on: node) }
        for primitive in primitives where needed.contains(primitive["id"] ?? "") {
            found += [notEnabled(primitive, on: node), failure(of: primitive, on: node)].compactMap { $0 }
        }
        let intended: [Blocker] = found.filter { $0.kind == .intended }
        return intended.isEmpty ? found : intended
    }

    private func blocker(for ban: ConstraintView, on node: String) -> Blocker {
        let location: XMLTree? = cib.section("constraints").first { $0["id"] == ban.id }
        let removal: String =
            "cibadmin --delete --xml-text " + XMLTree("rsc_location", ["id": ban.id]).serialised.shellWord
        if ban.id.hasPrefix("drbd-fence-") {
            return Blocker(
                kind: .temporaryBan,
                text: "DRBD has banned the outdated copy on \(node) (\(ban.id)); let it resynchronise",
                commands: ["drbdadm status"])
        }
        if ban.id.hasPrefix(GuestChecks.outdatedPrefix) { return oldDisks(ban, on: node, removal: removal) }
        if ban.id.hasPrefix("cli-"), !isObserver(node) {
            return Blocker(
                kind: .temporaryBan, text: "\(ban.id) was left from a manual move or ban", commands: [removal])
        }
        if ban.id.hasPrefix(ClusterAccess.rejoinBanPrefix) {
            return Blocker(
                kind: .temporaryBan, text: "a rejoin of \(node) is unfinished",
                commands: ["forewarn rejoin   # on \(node.shellWord)"])
        }
        if ban.id == ConstraintView.drainBan(on: node) {
            return Blocker(
                kind: .temporaryBan, text: "a drain of \(node) is unfinished",
                commands: ["forewarn undrain \(node.shellWord)"])
        }
        let tested: [String] = location?.descendants("expression").compactMap { $0["attribute"] } ?? []
        if !tested.isEmpty, let name = tested.first(where: Self.connectivityAttributes(in: cib).contains) {
            let value: String = cib.transientAttributes(of: node)[name] ?? "not set"
            return Blocker(
                kind: .fault,
                text:
                    "\(node) has lost connectivity (\(name) is \(value)), and the rule \(ban.id) rightly keeps it away; "
                    + "repair that network",
                commands: ["attrd_updater --query --all --name \(name.shellWord)"])
        }
        return Blocker(kind: .intended, text: "the constraint \(ban.id) bans it from \(node)", commands: [])
    }

    private func oldDisks(_ ban: ConstraintView, on node: String, removal: String) -> Blocker {
        let text: String = "its definition on \(node) names old disks; "
        guard let guest: ManagedGuest = ManagedGuest.all(in: cib).first(where: { ban.resources.contains($0.id) }),
            let host: String = cib.memberNames.first(where: { guest.isActive(on: $0) == true })
        else {
            return Blocker(
                kind: .temporaryBan,
                text: text + "bring back the node that ran it last. To start it on the old disks instead, and lose "
                    + "everything that it has written since its disks changed, run \(removal)", commands: [])
        }
        let (there, file): (String, String) = ("   # on \(node.shellWord)", guest.definitionFile)
        let update: String = "forewarn protect vm \(guest.domainNames[0].shellWord)"
        return Blocker(
            kind: .temporaryBan, text: text + "let a running backup finish, or update it from \(host)",
            commands: cib.options["forewarn-protect-\(guest.id)"] != nil
                ? [update + "   # on \(host.shellWord)", update + there]
                : ["scp \("\(host):\(file)".shellWord) \(file.shellWord) && forewarn check-host" + there])
    }

    /// Every service is banned from it, so it is there only for its vote. Some tools set such bans with `crm_resource --ban`.
    package func isObserver(_ node: String) -> Bool {
        guard cib.hasSeveralPeers else { return false }
        let banned: Set<String> = Set(bans.filter { $0.node == node }.flatMap(\.resources))
        return primitives.allSatisfy { primitive in
            let id: String = primitive["id"] ?? ""
            return primitive["class"] == "stonith" || !banned.isDisjoint(with: graph.colocated(with: id))
                || graph.ancestors[id]?.contains { $0.name == "clone" && CIBReading.meta("promotable", of: $0) == nil }
                    == true
                || graph.exclusive[id]?.allSatisfy { $0.node != node } == true
        }
    }

    /// In an opt-in cluster a resource runs only where a location allows it.
    private func notEnabled(_ primitive: XMLTree, on node: String) -> Blocker? {
        guard !PacemakerBoolean.holds(cib.options["symmetric-cluster"] ?? "true"), let id = primitive["id"] else {
            return nil
        }
        let index: ResourceIndex = ResourceIndex(cib)
        let isNamed: Bool = cib.section("constraints").contains { location in
            location.name == "rsc_location" && location["node"] ?? node == node
                && location["id"]?.hasPrefix(PreferenceView.idPrefix) != true
                && index.subjects(of: location).flatMap(index.members).contains {
                    graph.outermost($0) == graph.outermost(id)
                }
        }
        return isNamed ? nil : Blocker(kind: .intended, text: "no location allows \(id) on \(node)", commands: [])
    }

    private func failure(of primitive: XMLTree, on node: String) -> Blocker? {
        guard let id = primitive["id"] else { return nil }
        let options: String = "--resource \(id.shellWord) --node \(node.shellWord)"
        var reason: String { cib.exitReason(of: id, on: node).map { ", and \($0)" } ?? "" }
        // OCF_ERR_INSTALLED bans the resource without any fail count.
        if cib.operations(of: id, on: node).contains(where: { $0["rc-code"] == "5" }) {
            return Blocker(
                kind: .fault, text: "the agent or a program of \(id) is not installed on \(node)" + reason,
                commands: ["crm_resource --refresh \(options)   # after installing it"])
        }
        let count: Int = cib.transientAttributes(of: node).filter { name, _ in
            name.hasPrefix("fail-count-") && name.dropFirst("fail-count-".count).prefix { $0 != "#" && $0 != ":" } == id
        }.values.map(HealthOptions.score).reduce(0, +)
        guard count > 0 else { return nil }
        let threshold: Int = HealthOptions.score(
            graph.meta("migration-threshold", of: primitive, in: cib) ?? "INFINITY")
        guard threshold > 0, count >= threshold else { return nil }
        let stray: String? = AddressReading.address(of: primitive).flatMap { _ in
            StrayWatch.reported(in: cib.transientAttributes(of: node))?[id]
        }
        let removal: [String] = stray.map { ["ip address flush to \($0.shellWord)   # on \(node.shellWord)"] } ?? []
        return Blocker(
            kind: .fault,
            text:
                "\(id) has failed on \(node) (fail count \(count >= HealthOptions.infinity ? "INFINITY" : String(count)))"
                + reason,
            commands: removal + [
                CopyNeeds(cib).on(node).contains { $0.resource == id }
                    ? "forewarn rejoin   # on \(node.shellWord)"
                    : "crm_resource --cleanup \(options)   # after repairing the cause"
            ])
    }
}
