package import HealthModel

/// Resource settings with which failover works, but worse than the operator expects. Only doctor reports them.
package struct ResourceWarnings {
    private let cib: CIBReading
    private let reach: CloneReach
    private var graph: ResourceGraph { cib.graph }
    private var units: ResourceUnits { cib.units }

    package init(_ cib: CIBReading) {
        (self.cib, reach) = (cib, CloneReach(cib))
    }

    package var all: [Check] {
        let clones: [String] = cib.resources.topLevel.filter { $0.kind == .clone }.map(\.id).sorted()
        let promotable: [String] = clones.filter(units.isPromotable)
        return promotable.flatMap {
            unmonitoredPrimary(of: $0) + idleGaleraMembers(of: $0) + followersOfAnyInstance(of: $0)
                + unsafePromotion(of: $0)
        }
            + clones.compactMap { missingInterleave(of: $0, among: clones) } + pins
            + addressesWithoutPrimary(among: promotable)
    }

    private static func warning(_ code: CheckCode, _ subject: String, _ text: String, _ commands: [ShellCommand])
        -> Check
    {
        Check(code, subject: subject, .degraded, affects: .both, text, commands: commands)
    }

    /// A monitor without a role runs only on the unpromoted instances.
    private func unmonitoredPrimary(of clone: String) -> [Check] {
        let members: [Resource] = units.primitives(of: clone)
        let monitors: [(role: Role?, interval: Duration?)] = members.flatMap(OperationSettings.monitors)
        guard let primitive: Resource = members.first, !monitors.contains(where: { $0.role == .promoted }) else {
            return []
        }
        let id: String = primitive.id
        // Pacemaker tells two monitors apart by their interval.
        let taken: [Duration] = monitors.compactMap(\.interval)
        let interval: Int = (10...).first { !taken.contains(.seconds($0)) } ?? 10
        let command: String = OperationSettings("monitor", of: primitive, in: cib).command(
            adding: [("interval", "\(interval)s"), ("timeout", "60s"), ("role", cib.promotedRole)], "promoted")
        return [
            Self.warning(
                .monitor, id, "No monitor of \(id) has the promoted role, so a failed primary is not noticed",
                [ShellCommand(command)])
        ]
    }

    /// These agents compare the copies, or wait for the replica, in Pacemaker's notifications.
    private func unsafePromotion(of clone: String) -> [Check] {
        guard
            let database: Resource = units.primitives(of: clone).first(where: { $0.agent.database?.needsNotify == true }
            )
        else { return [] }
        let id: String = database.id
        var found: [Check] = []
        if !PacemakerBoolean.holds(cib.resources[clone]?.meta["notify"]) {
            found.append(
                Self.warning(
                    .replication, id,
                    "\(clone) lacks notify=true, without which its agent can promote a replica that is behind",
                    [ClusterSetting(.meta(of: clone), "notify", "true").command]))
        }
        let isMeasured: Bool = cib.primitives.contains {
            $0.type == "replica-lag" && $0.parameters["resource"] == id
        }
        if database.type == "mysql", isMeasured, !cib.primitives.contains(where: { $0.type == "relay-log" }) {
            found.append(
                Self.warning(
                    .replication, id,
                    "A replica of \(id) that stalls just before a move would be promoted without its last commits. Add ocf:forewarn:relay-log, "
                        + "as in /usr/share/forewarn/pacemaker/mariadb.xml", []))
        }
        return found
    }

    /// The agent starts the database only on promoted instances.
    private func idleGaleraMembers(of clone: String) -> [Check] {
        guard let resource: Resource = cib.resources[clone], resource.promotedMax == 1,
            let id: String = resource.primitives.first(where: { $0.agent.database == .galera })?.id,
            case let instances = resource.meta["clone-max"].flatMap({ Int($0) }) ?? cib.memberNames.count, instances > 1
        else { return [] }
        return [
            Self.warning(
                .replication, clone,
                "Only one instance of \(id) may be promoted, so the database runs on one node and has no current copy",
                [ClusterSetting(.meta(of: clone), "promoted-max", "\(instances)").command])
        ]
    }

    /// Resources that are for the primary, since they are addresses or wait for the promotion, and may run beside a replica.
    private func followersOfAnyInstance(of clone: String) -> [Check] {
        let members: [String] = units.primitives(of: clone).map(\.id)
        let ties: [ResourceUnits.Tie] = units.ties.filter { $0.primary == clone && $0.score > 0 }
        // `StorageUse` checks the users of DRBD.
        guard !reach.promotesEverywhere(clone), !units.primitives(of: clone).contains(where: { $0.agent.isDRBD })
        else { return [] }
        let hasPrimaryFollower: Bool = ties.contains { $0.primaryRole == .promoted }
        return ties.filter { [nil, .started].contains($0.primaryRole) && !units.isCloned($0.dependent) }.compactMap {
            tie in
            let own: [Resource] = units.primitives(of: tie.dependent)
            let waits: Bool = own.flatMap { graph.waits(of: $0.id) }.contains {
                $0.isPromotion && members.contains($0.id)
            }
            let isOnlyAddress: Bool = !hasPrimaryFollower && own.contains(where: \.agent.isAddress)
            guard waits || isOnlyAddress,
                !units.ties.contains(where: {
                    $0.dependent == tie.dependent && $0.primary == clone && $0.primaryRole != tie.primaryRole
                })
            else { return nil }
            let change: XMLTree = XMLTree("rsc_colocation", ["id": tie.id, "with-rsc-role": cib.promotedRole])
            return Self.warning(
                .ordering, tie.dependent,
                "\(tie.dependent) may run beside a replica of \(clone), because \(tie.id) does not name the promoted role",
                tie.isPlain ? ["cibadmin --modify --scope constraints --xml-text \(change.serialised.shellWord)"] : [])
        }
    }

    /// Clients reach a primary by an address that moves with it. One such address shows that the others have other purposes.
    private func addressesWithoutPrimary(among promotable: [String]) -> [Check] {
        let ties: [ResourceUnits.Tie] = units.ties.filter {
            $0.score > 0 && $0.primaryRole != .unpromoted
        }
        // DRBD has no clients.
        let databases: [String] = promotable.filter { clone in
            !reach.promotesEverywhere(clone) && !units.primitives(of: clone).contains { $0.agent.isDRBD }
        }
        let addresses: [String] = units.all.filter { unit in
            !units.isCloned(unit)
                && units.primitives(of: unit).contains(where: \.agent.isAddress)
        }.sorted()
        guard let clone: String = databases.first, !addresses.isEmpty else { return [] }
        var tied: Set<String> = Set(databases)
        while let tie = ties.first(where: { tied.contains($0.dependent) != tied.contains($0.primary) }) {
            tied.formUnion([tie.dependent, tie.primary])
        }
        // A rule may follow an attribute that the agent sets on the primary.
        let hasRule: Bool = cib.constraints.locations.contains { location in
            location.isOperators && units.units(location.resources).contains(where: addresses.contains)
                && location.testedAttributes.contains { !$0.hasPrefix("#") }
        }
        let followers: Set<String> = units.replicaFollowers
        let free: [String] = addresses.filter { !followers.contains($0) }
        guard tied.isDisjoint(with: addresses), !hasRule, let address: String = free.first else { return [] }
        let colocation: XMLTree = XMLTree(
            "rsc_colocation",
            [
                "id": "\(address)-with-\(clone)", "rsc": address, "with-rsc": clone, "with-rsc-role": cib.promotedRole,
                "score": "INFINITY",
            ])
        return [
            Self.warning(
                .ordering, address,
                "No address follows the primary of \(databases.listed), so clients of \(free.listed) may reach a replica",
                databases.count == 1 && free.count == 1
                    ? ["cibadmin --create --scope constraints --xml-text \(colocation.serialised.shellWord)"] : [])
        ]
    }

    /// Without `interleave`, every instance depends on all instances of the earlier clone.
    private func missingInterleave(of clone: String, among clones: [String]) -> Check? {
        guard !PacemakerBoolean.holds(cib.resources[clone]?.meta["interleave"])
        else { return nil }
        let earlier: [String] = units.primitives(of: clone).flatMap { graph.waits(of: $0.id) }
            .filter { $0.isMandatory && !$0.isPromotion }.map { cib.resources.outermost($0.id) }
        guard let first = earlier.first(where: { $0 != clone && clones.contains($0) }) else { return nil }
        return Self.warning(
            .interleave, clone,
            "\(clone) lacks interleave=true, so it restarts on every node, with all that depends on it, whenever \(first) starts on one",
            [ClusterSetting(.meta(of: clone), "interleave", "true").command])
    }

    private var pins: [Check] {
        var seen: Set<String> = []
        return cib.primitives.filter { !$0.agent.isFenceDevice }.compactMap { primitive in
            let id: String = primitive.id
            guard let pin = graph.pin(of: id),
                primitive.meta["critical"] == nil,
                seen.insert(pin.constraint).inserted
            else { return nil }
            return Self.warning(
                .pinned, pin.constraint,
                "\(pin.constraint) pins \(cib.resources.outermost(id)) to \(pin.node), so it does not fail over and is not evacuated",
                [])
        }
    }
}
