internal import AgentAPI
internal import Cluster
internal import HealthModel

/// Offers to move resources back to the node that an evacuation, a drain or a crash took them from.
struct ReturnMove {
    /// Pacemaker's own, so that doctor recognises a constraint that an interruption has left.
    private static let idPrefix: String = "cli-prefer-"

    let home: String
    let watch: StatusWatch
    let cluster: ClusterAccess
    private var console: Console { watch.console }

    /// Whether any resource is known to have left `home`.
    var isKnown: Bool {
        get async { (try? await away(in: cluster.read()))?.isEmpty == false }
    }

    /// - Parameter isConfirmed: `--move-back` was given. A move that is not possible is then an error.
    func offer(isConfirmed: Bool) async throws {
        let away: [String: String] = try await away(in: cluster.read())
        guard !away.isEmpty else {
            if isConfirmed { console.say("No resource is known to have left \(home).") }
            return
        }
        guard isConfirmed || console.isInteractive else {
            return console.say(
                "\(away.keys.sorted().listed) ran on \(home) before. To move back, run forewarn rejoin --move-back there."
            )
        }
        var declined: Set<String> = []
        for (unit, node) in away.sorted(by: <) where !declined.contains(unit) {
            // An earlier move may have taken it along.
            guard try await self.away(in: cluster.read())[unit] != nil else { continue }
            do {
                let moving: [String] = try await check(unit, among: Set(away.keys), in: cluster.read())
                guard isConfirmed || console.confirms("Move \(moving.listed) from \(node) back to \(home)?") else {
                    declined.formUnion(moving)
                    continue
                }
                try await move(unit, among: Set(away.keys))
            } catch let error as OperationsError where !isConfirmed {
                console.say("\(error)")
            }
        }
    }

    private func away(in cib: CIBReading) async throws -> [String: String] {
        let view: ClusterView = try await SchedulerRun(.nothing, on: cib, runner: cluster.runner).view(from: home)
        return try await ResourceOrigins.away(from: home, view, cib, cluster)
    }

    /// - Returns: the resources that would move.
    private func check(_ unit: String, among away: Set<String>, in cib: CIBReading) async throws -> [String] {
        func refusal(_ reason: String) -> OperationsError {
            OperationsError("\(unit) is not moved back to \(home): \(reason)")
        }
        let status: StatusDocument = try await watch.client.status()
        let guests: [Alarm] = status.alarmDetails.filter { [.targetNotReady, .migrationUnsafe].contains($0.code) }
        if let obstacle: String = Protection(status).reasons.first?.message ?? guests.first?.message {
            throw refusal(obstacle)
        }
        guard status.recovering?.contains(home) != true else {
            throw refusal(
                "it has to stay healthy for a while after its repair. To end that wait, run forewarn clear there.")
        }
        guard !cib.constraints.ids.contains(Self.idPrefix + unit) else {
            throw refusal("\(Self.idPrefix)\(unit) was left from a manual move.")
        }
        let changed: XMLTree = preferring(unit, in: cib)
        let plan: SchedulerRun = try await SchedulerRun(.nothing, on: CIBReading(changed), runner: cluster.runner)
        let settled: CIBReading = try await CIBReading(SchedulerRun.settled(changed, runner: cluster.runner))
        let rest: SchedulerRun = try await SchedulerRun(
            .nothing, on: CIBReading(without(unit, in: settled)), runner: cluster.runner)
        let before: [String: String] = ResourceOrigins.places(in: try plan.view(from: home), cib)
        let after: [String: String] = ResourceOrigins.places(in: try rest.view(from: home), settled)
        let moving: [String] = before.filter { after[$0] != $1 }.keys.sorted()
        guard moving.contains(unit) else { throw refusal("the cluster's constraints keep it where it is.") }
        let strays: [String] = moving.filter { !away.contains($0) || after[$0] != home }
        guard strays.isEmpty, plan.fenced.isEmpty else {
            throw refusal("that would also move or stop \(strays.listed).")
        }
        guard Set(rest.before.filter(\.isWorkload)) == Set(rest.after.filter(\.isWorkload)) else {
            throw refusal("it would not stay there, because its stickiness is too low.")
        }
        return moving
    }

    private func move(_ unit: String, among away: Set<String>) async throws {
        // The question may have waited for long.
        let cib: CIBReading = try await cluster.read()
        let moving: [String] = try await check(unit, among: away, in: cib)
        try await cluster.change(from: cib, to: preferring(unit, in: cib))
        _ = try? await cluster.waitUntilIdle(seconds: 3600)
        try await cluster.deleteLocation(Self.idPrefix + unit)
        _ = try await cluster.waitUntilIdle(seconds: 60)
        let now: CIBReading = try await cluster.read()
        let view: ClusterView = try await SchedulerRun(.nothing, on: now, runner: cluster.runner).view(from: home)
        guard ResourceOrigins.places(in: view, now)[unit] == home else {
            throw OperationsError("\(unit) has not arrived on \(home). See forewarn status and crm_mon -1rf.")
        }
        console.say("Moved \(moving.listed) back to \(home).")
        // The primary that was demoted has to become a replica again before the next move is safe.
        _ = try? await watch.wait(.seconds(120), remedy: "") { status in
            Protection(status).reasons.isEmpty ? nil : Protection(status).summary
        }
    }

    private func preferring(_ unit: String, in cib: CIBReading) -> XMLTree {
        var location: XMLTree = XMLTree(
            "rsc_location", ["id": Self.idPrefix + unit, "rsc": unit, "node": home, "score": "INFINITY"])
        if cib.resources[unit]?.isPromotable == true { location["role"] = cib.promotedRole }
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "constraints"]) { $0.children.append(location) }
        return tree
    }

    private func without(_ unit: String, in cib: CIBReading) -> XMLTree {
        var tree: XMLTree = cib.stored
        tree.edit(["configuration", "constraints"]) { $0.children.removeAll { $0["id"] == Self.idPrefix + unit } }
        return tree
    }
}
