package import HealthModel

/// Resource settings with which failover works, but worse than the operator expects. Only doctor reports them.
package struct ResourceWarnings {
    private let cib: CIBReading
    private let graph: ResourceGraph
    private let units: ResourceUnits
    private let reach: CloneReach

    package init(_ cib: CIBReading) {
        (self.cib, graph, units, reach) = (cib, ResourceGraph(cib), ResourceUnits(cib), CloneReach(cib))
    }

    package var all: [ReadinessCheck] {
        let clones: [String] = units.elements.keys.filter { ["clone", "master"].contains(units.elements[$0]?.name) }
            .sorted()
        let promotable: [String] = clones.filter(units.isPromotable)
        return promotable.flatMap {
            unmonitoredPrimary(of: $0) + idleGaleraMembers(of: $0) + followersOfAnyInstance(of: $0)
                + unsafePromotion(of: $0)
        }
            + clones.compactMap { missingInterleave(of: $0, among: clones) } + pins
            + addressesWithoutPrimary(among: promotable)
    }

    private static func warning(_ code: CheckCode, _ subject: String, _ text: String, _ commands: [String])
        -> ReadinessCheck
    {
        ReadinessCheck(code, subject: subject, .degraded, affects: .both, text, commands: commands)
    }

    private static func isPromotedRole(_ role: String?) -> Bool { role == "Promoted" || role == "Master" }

    /// A monitor without a role runs only on the unpromoted instances.
    private func unmonitoredPrimary(of clone: String) -> [ReadinessCheck] {
        let members: [XMLTree] = units.primitives(of: clone)
        let monitors: [XMLTree] = members.flatMap { $0.descendants("op") }.filter {
            $0["name"] == "monitor" && PacemakerBoolean.holds($0["enabled"] ?? "true")
        }
        guard let primitive = members.first, let id = primitive["id"],
            !monitors.contains(where: { Self.isPromotedRole($0["role"]) })
        else { return [] }
        // Pacemaker tells two monitors apart by their interval.
        let taken: [Duration] = monitors.compactMap { $0["interval"].flatMap(ClusterTime.interval) }
        let interval: Int = (10...).first { !taken.contains(.seconds($0)) } ?? 10
        let command: String = OperationSettings("monitor", of: primitive, in: cib).command(
            adding: [("interval", "\(interval)s"), ("timeout", "60s"), ("role", cib.promotedRole)], "promoted")
        return [
            Self.warning(
                .monitor, id, "No monitor of \(id) has the promoted role, so a failed primary is not noticed",
                [command])
        ]
    }

    /// These agents compare the copies, or wait for the replica, in Pacemaker's notifications.
    private func unsafePromotion(of clone: String) -> [ReadinessCheck] {
        guard let element = units.elements[clone],
            let database = units.primitives(of: clone).first(where: {
                DatabaseKind(type: $0["type"])?.needsNotify == true
            }),
            let id = database["id"]
        else { return [] }
        var found: [ReadinessCheck] = []
        if !PacemakerBoolean.holds(CIBReading.meta("notify", of: element) ?? cib.resourceDefault("notify")) {
            found.append(
                Self.warning(
                    .replication, id,
                    "\(clone) lacks notify=true, without which its agent can promote a replica that is behind",
                    [ClusterSetting(.meta(of: clone), "notify", "true").command]))
        }
        let isMeasured: Bool = cib.primitives.contains {
            $0["type"] == "replica-lag" && CIBReading.parameters(of: $0)["resource"] == id
        }
        if database["type"] == "mysql", isMeasured, !cib.primitives.contains(where: { $0["type"] == "relay-log" }) {
            found.append(
                Self.warning(
                    .replication, id,
                    "A replica of \(id) that stalls just before a move would be promoted without its last commits. Add ocf:forewarn:relay-log, "
                        + "as in /usr/share/forewarn/pacemaker/mariadb.xml", []))
        }
        return found
    }

    /// The agent starts the database only on promoted instances.
    private func idleGaleraMembers(of clone: String) -> [ReadinessCheck] {
        guard let element = units.elements[clone],
            let id = units.primitives(of: clone).first(where: { $0["type"] == "galera" })?["id"]
        else { return [] }
        let instances: Int = CIBReading.meta("clone-max", of: element).flatMap { Int($0) } ?? cib.memberNames.count
        let promoted: Int =
            (CIBReading.meta("promoted-max", of: element) ?? CIBReading.meta("master-max", of: element)).flatMap {
                Int($0)
            } ?? 1
        guard promoted == 1, instances > 1 else { return [] }
        return [
            Self.warning(
                .replication, clone,
                "Only one instance of \(id) may be promoted, so the database runs on one node and has no current copy",
                [ClusterSetting(.meta(of: clone), "promoted-max", "\(instances)").command])
        ]
    }

    /// Resources that are for the primary, since they are addresses or wait for the promotion, and may run beside a replica.
    private func followersOfAnyInstance(of clone: String) -> [ReadinessCheck] {
        let members: [String] = units.primitives(of: clone).compactMap { $0["id"] }
        let ties: [ResourceUnits.Tie] = units.ties.filter { $0.primary == clone && $0.score > 0 }
        // `StorageUse` checks the users of DRBD.
        guard !reach.promotesEverywhere(clone), !units.primitives(of: clone).contains(where: { $0["type"] == "drbd" })
        else { return [] }
        let hasPrimaryFollower: Bool = ties.contains { Self.isPromotedRole($0.primaryRole) }
        return ties.filter { [nil, "Started"].contains($0.primaryRole) && !units.isCloned($0.dependent) }.compactMap {
            tie in
            let own: [XMLTree] = units.primitives(of: tie.dependent)
            let waits: Bool = own.flatMap { graph.waits(of: $0["id"] ?? "") }.contains {
                $0.isPromotion && members.contains($0.id)
            }
            let isOnlyAddress: Bool = !hasPrimaryFollower && own.contains { $0["type"]?.hasPrefix("IP") == true }
            guard waits || isOnlyAddress,
                !units.ties.contains(where: {
                    $0.dependent == tie.dependent && $0.primary == clone && $0.primaryRole != tie.primaryRole
                })
            else { return nil }
            let isPlain: Bool = cib.section("constraints").contains { $0["id"] == tie.id && $0["with-rsc"] != nil }
            let change: XMLTree = XMLTree("rsc_colocation", ["id": tie.id, "with-rsc-role": cib.promotedRole])
            return Self.warning(
                .ordering, tie.dependent,
                "\(tie.dependent) may run beside a replica of \(clone), because \(tie.id) does not name the promoted role",
                isPlain ? ["cibadmin --modify --scope constraints --xml-text \(change.serialised.shellWord)"] : [])
        }
    }

    /// Clients reach a primary by an address that moves with it. One such address shows that the others have other purposes.
    private func addressesWithoutPrimary(among promotable: [String]) -> [ReadinessCheck] {
        let ties: [ResourceUnits.Tie] = units.ties.filter {
            $0.score > 0 && !["Unpromoted", "Slave"].contains($0.primaryRole)
        }
        // DRBD has no clients.
        let databases: [String] = promotable.filter { clone in
            !reach.promotesEverywhere(clone) && !units.primitives(of: clone).contains { $0["type"] == "drbd" }
        }
        let addresses: [String] = units.elements.keys.filter { unit in
            !units.isCloned(unit)
                && units.primitives(of: unit).contains { ["IPaddr", "IPaddr2", "IPv6addr"].contains($0["type"]) }
        }.sorted()
        guard let clone: String = databases.first, !addresses.isEmpty else { return [] }
        var tied: Set<String> = Set(databases)
        while let tie = ties.first(where: { tied.contains($0.dependent) != tied.contains($0.primary) }) {
            tied.formUnion([tie.dependent, tie.primary])
        }
        // A rule may follow an attribute that the agent sets on the primary.
        let hasRule: Bool = cib.section("constraints").contains { location in
            location.name == "rsc_location" && units.unit(of: location["rsc"] ?? "").map(addresses.contains) == true
                && location.descendants("expression").contains { $0["attribute"]?.hasPrefix("#") == false }
                && location["id"]?.hasPrefix(PreferenceView.idPrefix) != true
        }
        let free: [String] = addresses.filter { !units.replicaFollowers.contains($0) }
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
    private func missingInterleave(of clone: String, among clones: [String]) -> ReadinessCheck? {
        guard let element = units.elements[clone],
            !PacemakerBoolean.holds(CIBReading.meta("interleave", of: element) ?? cib.resourceDefault("interleave"))
        else { return nil }
        let earlier: [String] = units.primitives(of: clone).flatMap { graph.waits(of: $0["id"] ?? "") }
            .filter { $0.isMandatory && !$0.isPromotion }.map { graph.outermost($0.id) }
        guard let first = earlier.first(where: { $0 != clone && clones.contains($0) }) else { return nil }
        return Self.warning(
            .interleave, clone,
            "\(clone) lacks interleave=true, so it restarts on every node, with all that depends on it, whenever \(first) starts on one",
            [ClusterSetting(.meta(of: clone), "interleave", "true").command])
    }

    private var pins: [ReadinessCheck] {
        var seen: Set<String> = []
        return cib.primitives.filter { $0["class"] != "stonith" }.compactMap { primitive in
            guard let id = primitive["id"], let pin = graph.pin(of: id),
                graph.meta("critical", of: primitive, in: cib) == nil,
                seen.insert(pin.constraint).inserted
            else { return nil }
            return Self.warning(
                .pinned, pin.constraint,
                "\(pin.constraint) pins \(graph.outermost(id)) to \(pin.node), so it does not fail over and is not evacuated",
                [])
        }
    }
}
