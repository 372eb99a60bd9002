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
        package let commands: [ShellCommand]

        package init(kind: Kind, text: String, commands: [ShellCommand]) {
            (self.kind, self.text, self.commands) = (kind, text, commands)
        }
    }

    private let cib: CIBReading
    private let bans: [ConstraintView]
    private var graph: ResourceGraph { cib.graph }

    package init(cib: CIBReading, constraints: [ConstraintView]) {
        self.cib = cib
        bans = constraints.filter { $0.kind == .ban }
    }

    package init(_ cib: CIBReading) {
        self.init(cib: cib, constraints: ConstraintReading.constraints(in: cib, at: Date()))
    }

    /// The node attributes in which resources publish whether a network can be reached.
    package static func connectivityAttributes(in cib: CIBReading) -> Set<String> {
        Set(
            cib.primitives.compactMap { primitive in
                switch primitive.type {
                case "ping", "pingd": primitive.parameters["name"] ?? "pingd"
                case "ethmonitor":
                    primitive.parameters["name"]
                        ?? primitive.parameters["interface"].map { "ethmonitor-\($0)" }
                default: nil
                }
            } + ["pingd"])
    }

    /// Whether `blockers(of:on:)` can find a fault on `node` at all. It is cheap, and false on a healthy node.
    func mayHaveFault(on node: String) -> Bool {
        cib.transientAttributes(of: node).keys.contains { $0.hasPrefix("fail-count-") }
            || bans.contains { $0.node == node && blocker(for: $0, on: node).kind == .fault }
            || cib.nodes.operations[node]?.values.joined().contains { $0["rc-code"] == "5" } == true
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
        for primitive in cib.primitives where needed.contains(primitive.id) {
            found += [notEnabled(primitive, on: node), failure(of: primitive, on: node)].compactMap { $0 }
        }
        let intended: [Blocker] = found.filter { $0.kind == .intended }
        return intended.isEmpty ? found : intended
    }

    private func blocker(for ban: ConstraintView, on node: String) -> Blocker {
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
                kind: .temporaryBan, text: "\(ban.id) was left from a manual move or ban",
                commands: [ShellCommand(removal)])
        }
        if ban.id.hasPrefix(ClusterAccess.rejoinBanPrefix) {
            return Blocker(
                kind: .temporaryBan, text: "a rejoin of \(node) is unfinished",
                commands: [ShellCommand("forewarn rejoin", on: node)])
        }
        if ban.id == ConstraintView.drainBan(on: node) {
            return Blocker(
                kind: .temporaryBan, text: "a drain of \(node) is unfinished",
                commands: ["forewarn undrain \(node.shellWord)"])
        }
        let tested: [String] = cib.constraints.location(ban.id)?.testedAttributes ?? []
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
        let file: String = guest.definitionFile
        let update: String = "forewarn protect vm \(guest.domainNames[0].shellWord)"
        return Blocker(
            kind: .temporaryBan, text: text + "let a running backup finish, or update it from \(host)",
            commands: cib.options["forewarn-protect-\(guest.id)"] != nil
                ? [ShellCommand(update, on: host), ShellCommand(update, on: node)]
                : [
                    ShellCommand(
                        "scp \("\(host):\(file)".shellWord) \(file.shellWord) && forewarn check-host", on: node)
                ])
    }

    /// Every service is banned from it, so it is there only for its vote. Some tools set such bans with `crm_resource --ban`.
    package func isObserver(_ node: String) -> Bool {
        guard cib.hasSeveralPeers else { return false }
        let banned: Set<String> = Set(bans.filter { $0.node == node }.flatMap(\.resources))
        return cib.primitives.allSatisfy { primitive in
            let id: String = primitive.id
            return primitive.agent.isFenceDevice || !banned.isDisjoint(with: graph.colocated(with: id))
                || cib.resources[primitive.unit].map { $0.kind == .clone && !$0.isPromotable } == true
                || graph.exclusive[id]?.allSatisfy { $0.node != node } == true
        }
    }

    /// In an opt-in cluster a resource runs only where a location allows it.
    private func notEnabled(_ primitive: Resource, on node: String) -> Blocker? {
        guard !cib.isSymmetric else { return nil }
        let id: String = primitive.id
        let isNamed: Bool = cib.constraints.locations.contains { location in
            location.node ?? node == node && !location.id.hasPrefix(PreferenceView.idPrefix)
                && location.resources.contains { cib.resources.outermost($0) == primitive.unit }
        }
        return isNamed ? nil : Blocker(kind: .intended, text: "no location allows \(id) on \(node)", commands: [])
    }

    func failure(of primitive: Resource, on node: String) -> Blocker? {
        let id: String = primitive.id
        let options: String = "--resource \(id.shellWord) --node \(node.shellWord)"
        var reason: String { cib.exitReason(of: id, on: node).map { ", and \($0)" } ?? "" }
        // OCF_ERR_INSTALLED bans the resource without any fail count.
        if cib.operations(of: id, on: node).contains(where: { $0["rc-code"] == "5" }) {
            return Blocker(
                kind: .fault, text: "the agent or a program of \(id) is not installed on \(node)" + reason,
                commands: [ShellCommand("crm_resource --refresh \(options)", note: "after installing it")])
        }
        let count: Int = cib.transientAttributes(of: node).filter { name, _ in
            name.hasPrefix("fail-count-") && name.dropFirst("fail-count-".count).prefix { $0 != "#" && $0 != ":" } == id
        }.values.map(Score.points).reduce(0, +)
        guard count > 0 else { return nil }
        let threshold: Int = Score.points(
            primitive.meta["migration-threshold"] ?? "INFINITY")
        guard threshold > 0, count >= threshold else { return nil }
        let stray: String? = AddressReading.address(of: primitive).flatMap { _ in
            StrayWatch.reported(in: cib.transientAttributes(of: node))?[id]
        }
        let removal: [ShellCommand] =
            stray.map { [ShellCommand("ip address flush to \($0.shellWord)", on: node)] } ?? []
        return Blocker(
            kind: .fault,
            text:
                "\(id) has failed on \(node) (fail count \(count >= Score.infinity ? "INFINITY" : String(count)))"
                + reason,
            commands: removal + [
                CopyNeeds(cib).on(node).contains { $0.resource == id }
                    ? ShellCommand("forewarn rejoin", on: node)
                    : ShellCommand("crm_resource --cleanup \(options)", note: "after repairing the cause")
            ])
    }
}
