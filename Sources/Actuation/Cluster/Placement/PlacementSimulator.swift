package import HealthModel

/// Asks Pacemaker's scheduler what would run where after a change, without touching the cluster.
///
/// The live CIB is read, changed in memory and given to crm_simulate(8) on its standard input: no copy of the CIB, which
/// may hold the fence devices' passwords, reaches a disk. attrd_updater is never used here: it ignores CIB_file.
package struct PlacementSimulator: Sendable {
    private let runner: any CommandRunner
    private let now: @Sendable () -> MonotonicInstant
    private let preferences: PreferenceWriter
    private let memory: @Sendable (_ source: String) async -> GuestMemory

    package init(runner: any CommandRunner, now: @escaping @Sendable () -> MonotonicInstant) {
        self.init(runner: runner, now: now, preferences: PreferenceWriter(runner: runner))
    }

    init(
        runner: any CommandRunner, now: @escaping @Sendable () -> MonotonicInstant, preferences: PreferenceWriter,
        memory: @escaping @Sendable (String) async -> GuestMemory = { _ in GuestMemory() }
    ) {
        self.runner = runner
        self.now = now
        self.memory = memory
        self.preferences = preferences
    }

    package func preview(_ request: PreviewRequest) async throws(ClusterError) -> PlacementPreview {
        let observedAt = now()
        let live = try CIBReading(try await runner.document(CIBReading.command))
        return try await preview(request, on: live, at: observedAt)
    }

    package func preview(
        _ request: PreviewRequest, on cib: CIBReading, at observedAt: MonotonicInstant
    ) async throws(ClusterError) -> PlacementPreview {
        let trial: PlacementTrial = PlacementTrial(cib, node: request.node) { tree throws(ClusterError) in
            try await result(of: tree, request, cib, at: observedAt)
        }
        if let source = request.source { trial.memory = await memory(source) }
        var preview: PlacementPreview
        switch request {
        case .move, .publish, .preferences, .limitedStandby:
            preview = try await preferences.plan(for: request, on: cib, at: observedAt) { () throws(ClusterError) in
                try await Self.plan(request, trial)
            }.preview
            preview.observedAt = observedAt
        case .standby, .unstandby:
            preview = try await trial.run(PreviewEdit.apply(request, to: cib))
            if request.isStandby {
                preferences.forgetStandby(of: request.node)
                preview.guestsFirst = try await Self.guestsFirst(before: preview, in: cib.stored, trial)
            }
        }
        if let source = request.source, !request.isStandby {
            preview.hazard = trial.units.hazard(of: preview, source: source)
        }
        if request.source != nil {
            preview.hazard =
                trial.needs.unmet(in: preview).values.min() ?? preview.hazard ?? trial.memory.shortage(in: preview)
        }
        return preview
    }

    private static func guestsFirst(before standby: PlacementPreview, in tree: XMLTree, _ trial: PlacementTrial)
        async throws(ClusterError) -> [String]?
    {
        let guests: [String] = GuestBan.candidates(on: trial.node, standby, trial.cib)
        guard !guests.isEmpty else { return nil }
        return try await trial.run(GuestBan.applying(to: tree, guests: guests, node: trial.node)).migrations?.filter(
            guests.contains)
    }

    private static func plan(_ request: PreviewRequest, _ trial: PlacementTrial) async throws(ClusterError)
        -> PlacementPlan
    {
        guard trial.cib.nodeNames.contains(request.node) else { throw PreviewEdit.unknown(request.node) }
        if case .limitedStandby(_, let limits) = request {
            // The limits say whether an evacuated node is acceptable.
            var planner: EvacuationPlanner = try await EvacuationPlanner(trial, level: .urgent, limits: limits)
            var (plan, tree): (PlacementPlan, XMLTree) = try await planner.planStandby()
            plan.preview.guestsFirst = try await guestsFirst(before: plan.preview, in: tree, trial)
            return plan
        }
        guard case .move(_, let level, let limits) = request else {
            // A level that attrd has just lost must not release an evacuated node's workload.
            guard let level = request.level ?? trial.cib.level(of: request.node).level else {
                return PlacementPlan(preview: try await trial.run(trial.cib.stored))
            }
            return try await UpkeepPlanner(trial: trial).plan(for: level)
        }
        var planner: EvacuationPlanner = try await EvacuationPlanner(trial, level: level, limits: limits)
        return try await planner.plan()
    }

    private func result(
        of changed: XMLTree, _ request: PreviewRequest, _ live: CIBReading, at observedAt: MonotonicInstant
    ) async throws(ClusterError) -> PlacementPreview {
        var result: XMLTree
        var scheduled: [Placement]?
        do {
            let isSmall: Bool = live.primitives.count <= ScheduledActions.smallCluster
            result = try await simulate(changed, executes: isSmall)
            if !isSmall, let status = result.child("cluster_status") {
                scheduled = ScheduledActions.outcome(
                    of: result, from: try Self.placements(in: status, of: live), in: live)
                if scheduled == nil { result = try await simulate(changed) }
            }
        } catch {
            guard error.code == .commandFailed || error.code == .unreadableAnswer else { throw error }
            throw ClusterError(
                .simulationRefused,
                "The preview could not be made, so what would move is unknown: \(error.message) Run `crm_verify -L -V`."
            )
        }
        if let revised = result.child("revised_cluster_status") {
            scheduled = try Self.placements(in: revised, of: live)
        }
        guard let before = result.child("cluster_status"), let after = scheduled else {
            throw ClusterError(
                .simulationRefused, "crm_simulate printed no state before and after, so what would move is unknown.")
        }
        func resources(_ action: String, in result: XMLTree) -> [String]? {
            let ids = (result.child("actions")?.children("rsc_action") ?? [])
                .filter { $0["action"] == action }.compactMap { $0["resource"] }
            return ids.isEmpty ? nil : ids
        }
        var preview = PlacementPreview(
            request: request, observedAt: observedAt, before: try PlacementSimulator.placements(in: before, of: live),
            after: after, restarts: resources("restart", in: result))
        preview.migrations = resources("migrate", in: result)
        return preview
    }

    /// More than half of crm_simulate's time goes into holding the CIB against its schema, which the cluster has done at every
    /// change. That is left out where it was tried and no upgrade of the schema hangs on it: Pacemaker 2.1.5, schema 3.
    func simulate(_ cib: XMLTree, options: [String] = [], executes: Bool = true) async throws(ClusterError) -> XMLTree {
        func command(_ cib: XMLTree) -> PacemakerCommand {
            PacemakerCommand(
                .crmSimulate, ["--xml-pipe", executes ? "--simulate" : "--run", "--output-as=xml"] + options,
                input: cib.document)
        }
        if cib["crm_feature_set"]?.hasPrefix("3.16.") == true, cib["validate-with"]?.hasPrefix("pacemaker-3.") == true {
            var unchecked = cib
            unchecked["validate-with"] = "none"
            do {
                return try await runner.document(command(unchecked))
            } catch {
                // Its first words would be about the missing schema: the reason is asked for with it.
                guard error.code == .commandFailed else { throw error }
            }
        }
        return try await runner.document(command(cib))
    }

    /// Every primitive instance with its role and node, in a stable order.
    static func placements(in status: XMLTree, of live: CIBReading) throws(ClusterError) -> [Placement] {
        guard let resources = status.child("resources") else {
            // The section is left out where there is no resource at all.
            if live.primitives.isEmpty { return [] }
            throw ClusterError(.simulationRefused, "crm_simulate printed a state without resources.")
        }
        var found: [Placement] = []
        collect(resources, clone: nil, reach: CloneReach(live), into: &found)
        let hosts = BundleReading.hosts(in: resources)
        for index in found.indices { found[index].node = found[index].node.map { hosts[$0] ?? $0 } }
        let followers: Set<String> = live.units.replicaFollowerPrimitives
        for index in found.indices where followers.contains(found[index].resource) {
            found[index].followsReplica = true
        }
        return found.sorted { ($0.resource, $0.role, $0.node ?? "") < ($1.resource, $1.role, $1.node ?? "") }
    }

    private static func collect(
        _ parent: XMLTree, clone: String?, reach: CloneReach, into found: inout [Placement]
    ) {
        for element in parent.children {
            switch element.name {
            case "resource":
                guard let id = element["id"] else { continue }
                let place = { (node: String?) in
                    var placement = Placement(
                        resource: id, role: element["role"] ?? "unknown", node: node,
                        isFenceDevice: element["resource_agent"]?.hasPrefix("stonith:") ?? false,
                        isCloneInstance: clone != nil, runsEverywhere: clone.map(reach.runsEverywhere) ?? true)
                    placement.promotesEverywhere = clone.flatMap { reach.promotesEverywhere($0) ? true : nil }
                    return placement
                }
                let nodes = element.children("node").compactMap { $0["name"] }
                found += nodes.isEmpty ? [place(nil)] : nodes.map(place)
            // Without an id it is no clone that we know, so none that runs everywhere.
            case "clone", "bundle": collect(element, clone: element["id"] ?? "", reach: reach, into: &found)
            case "group", "replica": collect(element, clone: clone, reach: reach, into: &found)
            default: continue
            }
        }
    }
}
