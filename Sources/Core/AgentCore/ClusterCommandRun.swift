internal import HealthModel
internal import HealthPolicy

/// Takes a drain or undrain through read, preview, plan and actions. No evaluation runs meanwhile.
struct ClusterCommandRun: Sendable {
    enum Progress {
        case continues
        case waits
        /// The caller updates the engine and calls `plan`.
        case needsPlan
        case ended(CommandAnswer)
    }

    private enum Phase {
        case queued
        case reading
        case previewing(PreviewRequest)
        case acting(RequestID, Action, then: ArraySlice<Action>, since: MonotonicInstant)
        case finished
    }

    let id: CommandID
    private let command: ClusterCommand
    private let receivedAt: MonotonicInstant
    private var phase: Phase = .queued
    private var preview: PreviewKnowledge?
    private var outcome: ActionOutcome?

    init(_ id: CommandID, _ command: ClusterCommand, at now: MonotonicInstant) {
        self.id = id
        self.command = command
        receivedAt = now
    }

    var pendingID: RequestID? { if case .acting(let id, _, _, _) = phase { id } else { nil } }

    var wait: ActuatorWait? {
        guard case .acting(_, let action, _, let since) = phase else { return nil }
        return ActuatorWait(task: "to run \(action.kind.word)", since: since)
    }

    /// Call while `cluster` has no query in flight.
    mutating func advance(
        _ cluster: inout ClusterTracker, _ engine: DecisionEngine, _ input: DecisionInput, _ out: inout Outbox
    ) -> Progress {
        let now: MonotonicInstant = input.now
        switch phase {
        case .queued:
            // A read that failed while the command was queued is not repeated.
            if !cluster.hasFailed(since: receivedAt) { cluster.read(at: now, &out) }
            phase = if case .read = command { .finished } else { .reading }
        case .reading:
            guard let request = cluster.view.flatMap({ previewRequest(in: $0, engine, input) }) else {
                return .needsPlan
            }
            cluster.preview(request, renewsFailure: false, at: now, &out)
            phase = .previewing(request)
        case .previewing(let request):
            preview = cluster.previews.last { $0.request == request }
            let changed: String = "the cluster changed during the preview. Run the command again."
            return preview == nil ? .ended(.unplanned(cluster.alarm?.message ?? changed)) : .needsPlan
        case .acting: return .waits
        case .finished: return .ended(.finished(outcome))
        }
        out.add(.answer(id, .working))
        return .continues
    }

    /// A dry run makes the same plan (I9).
    mutating func plan(_ engine: DecisionEngine, _ input: DecisionInput, isFencing: Bool, _ out: inout Outbox) {
        phase = .finished
        let plan: DrainPlan
        let isDryRun: Bool
        switch command {
        case .read: return
        case .drain(let node, let mark, let options, let isDry):
            plan = engine.planDrain(of: node, mark: mark, input, preview: preview, options: options)
            isDryRun = isDry
        case .undrain(let node, let owner, let isDry):
            plan = engine.planUndrain(of: node, by: owner, input, preview: preview)
            isDryRun = isDry
        }
        out.add(.answer(id, .planned(plan)))
        guard plan.allowed, !isDryRun, case .view(let view) = input.cluster else { return }
        let actions: [Action] = [plan.action, plan.cleanup(in: view)].compactMap(\.self)
        if isFencing, !actions.isEmpty {
            outcome = ActionOutcome(
                status: .refused, message: "Another action is under way; try again when it has ended",
                finishedAt: input.now)
        } else {
            perform(actions[...], at: input.now, &out)
        }
    }

    /// The reply to `pendingID`.
    mutating func received(
        _ reply: Reply, _ cluster: inout ClusterTracker, at now: MonotonicInstant, _ out: inout Outbox
    ) {
        guard case .acting(_, let action, let rest, _) = phase else { return }
        let result: ActionOutcome = reply.outcome(at: now)
        out.record(.operatorActed(action, result))
        out.add(.answer(id, .working))
        if outcome == nil || !result.succeeded { outcome = result }
        if result.succeeded, !rest.isEmpty { return perform(rest, at: now, &out) }
        phase = .finished
        cluster.invalidate(at: now, &out)
        cluster.read(at: now, &out)
        out.add(.wakeSoon)
    }

    private mutating func perform(_ actions: ArraySlice<Action>, at now: MonotonicInstant, _ out: inout Outbox) {
        guard let first = actions.first else { return }
        phase = .acting(out.request(.perform(first, byOperator: true)), first, then: actions.dropFirst(), since: now)
    }

    private func previewRequest(in view: ClusterView, _ engine: DecisionEngine, _ input: DecisionInput)
        -> PreviewRequest?
    {
        switch command {
        case .drain(let node, _, let options, _): engine.drainRequest(of: node, options: options, input)
        case .undrain(let node, _, _): view.node(named: node)?.standbyMark == nil ? nil : .unstandby(node: node)
        case .read: nil
        }
    }
}
