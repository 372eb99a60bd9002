internal import HealthModel

/// Simulates the crash of each node on which a service depends, as doctor does.
struct CrashCheck: Sendable {
    /// What the result depends on. Monitor results and the agents' status are no part of it.
    struct Basis: Equatable, Sendable {
        let configuration: [String?]
        let attributes: [[String: String]]
        let serving: [String]
        let resources: [ResourceView]
        /// They can depend on the time.
        let constraints: [ConstraintView]
    }

    let cib: CIBReading
    let view: ClusterView

    var basis: Basis {
        Basis(
            configuration: [cib.tree["admin_epoch"], cib.tree["epoch"]],
            attributes: view.nodes.map { cib.transientAttributes(of: $0.name) }, serving: view.serving.map(\.name),
            resources: view.resources, constraints: view.constraints)
    }

    /// False where status already says why nothing would fail over.
    private var applies: Bool {
        view.quorate && view.serving.count > 1 && !view.maintenanceMode
            && !view.nodes.contains { $0.maintenance || $0.unclean }
            && !view.resources.contains { $0.isWorkload && $0.blocked }
    }

    private var neededNodes: [String] {
        let running: [ResourceView] = view.resources.filter { !$0.isFenceDevice && !$0.nodes.isEmpty }
        let instances: [String: [ResourceView]] = Dictionary(grouping: running, by: \.id)
        let needed: [String] = running.filter { $0.isWorkload || instances[$0.id]?.count == 1 }.flatMap(\.nodes)
        return view.serving.map(\.name).filter(needed.contains)
    }

    /// One for each node whose crash would leave a service down.
    func faults(runner: any CommandRunner) async throws(ClusterError) -> [Check] {
        var found: [Check] = []
        // Status names an unmanaged resource already. It must not hide the faults of the others.
        let hasUnmanaged: Bool = view.resources.contains { $0.isWorkload && !$0.managed && !$0.nodes.isEmpty }
        let cib: CIBReading = hasUnmanaged ? try CIBReading(PreviewEdit.managingEverything(in: cib.stored)) : cib
        for node in applies ? neededNodes : [] {
            let result: CrashOutcome = try await CrashOutcome(of: node, cib: cib, view: view, runner: runner)
            let (loss, stopping, lost): (ServiceLoss, [String], [String]) = (result.loss, result.stopping, result.lost)
            guard !lost.isEmpty else {
                if !stopping.isEmpty, !hasUnmanaged, let fault = try await evacuationFault(of: node, loss, runner) {
                    found.append(fault)
                }
                continue
            }
            let isElsewhere: Bool =
                !view.resources.contains { lost.contains($0.id) && $0.nodes.contains(node) }
                && view.resources.contains { lost.contains($0.id) }
            let (cause, commands): (String, [ShellCommand]) = loss.causes(of: lost, without: node, after: result.after)
            let names: String = loss.names(lost)
            found.append(
                Check(
                    .crash, subject: node, affects: .both,
                    isElsewhere
                        ? "a crash of \(node) would stop \(names)"
                        : "\(names) cannot fail over from \(node)",
                    detail: cause,
                    remedy: .doctor, commands: commands,
                    awaits: CopyNeeds(cib).awaited(by: lost, view)))
        }
        return found
    }

    /// A crash may stop an expendable service, but an evacuation stops none (I1), so such a service can hold back the others.
    private func evacuationFault(of node: String, _ loss: ServiceLoss, _ runner: any CommandRunner)
        async throws(ClusterError) -> Check?
    {
        guard view.resources.contains(where: { $0.isWorkload && $0.nodes.contains(node) && !loss.isExpendable($0.id) })
        else { return nil }
        let simulator: PlacementSimulator = PlacementSimulator(runner: runner) { view.observedAt }
        let preview: PlacementPreview = try await simulator.preview(
            .move(node: node, level: .evacuate), on: cib, at: view.observedAt)
        let stopped: [String] = loss.lost(after: preview.after).filter(loss.isExpendable)
        let held: [String] = loss.staying(on: node, in: preview).filter { !loss.isExpendable($0) }
        guard !stopped.isEmpty || !held.isEmpty else { return nil }
        return Check(
            .crash, subject: node, affects: .evacuation, "\(node) cannot be evacuated",
            detail: "that would also stop a resource that need not fail over, and an evacuation stops nothing",
            remedy: .doctor)
    }
}
