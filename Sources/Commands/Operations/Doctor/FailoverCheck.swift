internal import Cluster
internal import HealthModel
internal import HealthPolicy

/// Simulates the crash and the evacuation of a node.
struct FailoverCheck: Sendable {
    let cib: CIBReading
    let view: ClusterView
    let loss: ServiceLoss
    let runner: any CommandRunner
    /// Reports a scheduler that fails.
    let onError: @Sendable (ClusterError) -> Check
    /// Nothing evacuates these nodes.
    var agentless: Set<String> = []
    /// The agents would move nothing to these nodes now.
    var excluded: Set<String> = []
    /// Pacemaker recovers nothing from these nodes, whatever else is wrong or right.
    var unfenceable: [String] = []

    private var capacity: CapacityCheck { CapacityCheck(cib: cib, loss: loss, runner: runner) }

    func diagnoses() async -> [Check] {
        let nodes: [String] = view.nodes.filter(\.online).map(\.name)
        // The simulations take most of doctor's time, so a larger cluster is checked in two halves at once.
        let half: Int = cib.isLarge ? nodes.count / 2 : 0
        async let first = diagnoses(of: nodes[..<half])
        async let second = diagnoses(of: nodes[half...])
        let found: [Check] = await first + second
        return found + capacity.summary(after: found)
    }

    private func diagnoses(of nodes: ArraySlice<String>) async -> [Check] {
        var found: [Check] = []
        for node in nodes {
            async let crash = attempt(node, self.crash)
            async let evacuation = attempt(node) { name throws(ClusterError) in [try await self.evacuation(name)] }
            let rows: [Check] = await crash
            // A lack of room also stops the evacuation, and is reported once.
            let isShort: Bool = rows.contains { $0.code == .capacity }
            found += await rows + evacuation.filter { $0.isGood || !isShort }
        }
        return found
    }

    private func attempt(_ node: String, _ body: @Sendable (String) async throws(ClusterError) -> [Check]) async
        -> [Check]
    {
        do {
            return try await body(node)
        } catch {
            return [onError(error)]
        }
    }

    private func crash(_ node: String) async throws(ClusterError) -> [Check] {
        guard !unfenceable.contains(node) else {
            let text: String = "If \(node) crashes, nothing fails over, because it cannot be fenced."
            return [Check(.skip, .crash, node, text, affects: .crashRecovery)]
        }
        let result: CrashOutcome = try await CrashOutcome(of: node, cib: cib, view: view, loss: loss, runner: runner)
        let (stopping, lost): ([String], [String]) = (result.stopping, result.lost)
        if lost.isEmpty, !view.stonithEnabled, !view.workloadNames(on: node).isEmpty {
            let text: String =
                "If \(node) is lost, \(view.workloadNames(on: node).listed) would start elsewhere at once and may run twice, because \(FencingOption.enabled.name(in: cib.options)) is false."
            return [Check(.fail, .crash, node, text, affects: .crashRecovery)]
        }
        guard !lost.isEmpty else {
            guard view.stonithEnabled else { return [] }
            let text: String = "If \(node) crashes, \(outcome("fail over", node, except: stopping))."
            return [Check(.ok, .crash, node, text, affects: .crashRecovery)]
        }
        let misfits: [String] = try await capacity.misfits(among: lost, without: node)
        let rows: [Check] = misfits.isEmpty ? [] : [capacity.shortage(of: misfits, without: node)]
        let blocked: [String] = lost.filter { !misfits.contains($0) }
        guard !blocked.isEmpty else { return rows }
        return rows + [
            failure(
                .crash, node: node, lost: blocked, after: result.after,
                text: "If \(node) crashes, \(loss.names(blocked)) would run nowhere")
        ]
    }

    /// By the planner and the gate that the agent uses.
    private func evacuation(_ node: String) async throws(ClusterError) -> Check {
        let event: String = "If \(node) becomes unhealthy"
        let held: [String] = ReplicationCheck(view: view).heldBack(on: node)
        func ok(_ text: String) -> Check {
            guard !held.isEmpty else {
                return Check(.ok, .evacuation, node, "\(event), \(text).", affects: .evacuation)
            }
            let rest: [String] = view.workloadNames(on: node).filter { !held.contains($0) && !loss.isExpendable($0) }
            return Check(
                .skip, .evacuation, node,
                "\(event), \(held.listed) would stay until a replica is in sync\(rest.isEmpty ? "" : "; \(rest.listed) would move").",
                affects: .evacuation)
        }
        guard !agentless.contains(node) else {
            return Check(
                view.workloadNames(on: node).isEmpty ? .skip : .fail, .evacuation, node,
                "Forewarn does not run on \(node), so nothing is evacuated from it or to it.", affects: .evacuation)
        }
        if view.workloadNames(on: node).isEmpty { return ok(outcome("move", node)) }
        guard !unfenceable.contains(node) || cib.primitives.contains(where: { $0.agent.isFenceDevice }) else {
            return Check(
                .fail, .evacuation, node,
                "\(event), nothing moves: Pacemaker starts nothing while the cluster has no fence device.",
                affects: .evacuation, run: ["forewarn setup"])
        }
        let simulator: PlacementSimulator = PlacementSimulator(runner: runner) { view.observedAt }
        let limits: MoveLimits = MoveLimits(excluded: excluded.union(agentless).subtracting([node]).sorted())
        let direct: PlacementPreview = try await simulator.preview(
            .move(node: node, level: .evacuate, limits: limits), on: cib, at: view.observedAt)
        func refusal(_ preview: PlacementPreview) -> Check? {
            let strays: [Placement] = preview.arriving.filter {
                $0.isWorkload && limits.excluded?.contains($0.node ?? "") == true
            }
            guard !strays.isEmpty else { return nil }
            return Check(
                .fail, .evacuation, node,
                "\(event), \(strays.map(\.resource).listed) would stay: Pacemaker would choose \(Set(strays.compactMap(\.node)).sorted().listed), "
                    + "where nothing is moved now.", affects: .evacuation,
                run: [ShellCommand("forewarn explain", on: node)])
        }
        if EvacuationOutlook(of: node, in: view, byLevel: direct, standby: nil).route == .direct {
            return refusal(direct) ?? ok(outcome("move", node))
        }
        let standby: PlacementPreview = try await simulator.preview(
            limits.excluded == nil ? .standby(node: node) : .limitedStandby(node: node, limits: limits), on: cib,
            at: view.observedAt)
        if let refused = refusal(standby) { return refused }
        let outlook: EvacuationOutlook = EvacuationOutlook(of: node, in: view, byLevel: direct, standby: standby)
        if outlook.route == .standby { return ok(outcome("move", node) + " by a standby") }
        let (staying, stranded): ([String], [String]) = (
            loss.staying(on: node, in: direct), loss.staying(on: node, in: standby)
        )
        if outlook.route == .partial || direct.changesNothing, !staying.isEmpty, staying.allSatisfy(loss.isExpendable) {
            return ok(outcome("move", node, except: staying))
        }
        if !staying.isEmpty, !stranded.isEmpty {
            return failure(
                .evacuation, node: node, lost: stranded, after: standby.after,
                text: "\(event), \(loss.names(stranded)) could not leave it")
        }
        let lost: [String] = loss.lost(after: direct.after)
        guard lost.isEmpty else {
            return failure(
                .evacuation, node: node, lost: lost, after: direct.after,
                text: "\(event), it is not evacuated, because \(loss.names(lost)) would stop")
        }
        // Only instances of clones that also run elsewhere would remain.
        if staying.isEmpty, outlook.route == .partial || direct.changesNothing {
            return ok("no service depends on it alone")
        }
        return Check(
            view.workloadNames(on: node).allSatisfy(loss.isExpendable) ? .warn : .fail, .evacuation, node,
            "\(event), it is \(outlook.route == .partial ? "only partly" : "not") evacuated. \(outlook.evidence).",
            affects: .evacuation,
            run: ["crm_simulate --live-check --show-scores"])
    }

    /// - Parameter after: the placements once `node` is out.
    private func failure(_ check: CheckCode, node: String, lost: [String], after: [Placement], text: String)
        -> Check
    {
        let (cause, commands): (String, [ShellCommand]) = loss.causes(of: lost, without: node, after: after)
        return Check(
            .fail, check, node, "\(text): \(cause)", affects: check == .crash ? .crashRecovery : .evacuation,
            run: commands)
    }

    /// - Parameter expendable: services that are not meant to leave the node.
    private func outcome(_ verb: String, _ node: String, except expendable: [String] = []) -> String {
        let names: [String] = view.workloadNames(on: node).filter { !expendable.contains($0) }
        return (names.isEmpty ? "it has no workload to \(verb)" : "\(names.listed) would \(verb)")
            + (expendable.isEmpty ? "" : "; \(expendable.listed) is configured not to \(verb)")
    }
}

extension ClusterView {
    func workloadNames(on node: String) -> [String] { DecisionEngine.workload(on: node, in: self).map(\.id).sorted() }

    var busiestNode: String? {
        let places = resources.filter(\.isWorkload).flatMap(\.nodes)
        return Set(places).sorted().max { left, right in places.count { $0 == left } < places.count { $0 == right } }
    }
}
