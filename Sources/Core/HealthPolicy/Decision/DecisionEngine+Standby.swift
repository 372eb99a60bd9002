import HealthModel

/// The rung between an evacuation and a power-off. A health value moves nothing that has stickiness INFINITY, or that a
/// location of INFINITY (what `crm_resource --move` leaves behind) binds to this node: standby does. It passes the same gate,
/// announcement and budget, and the health value follows it, so that the standby ends as soon as nothing would come back.
extension DecisionEngine {
    /// In standby for what no health value moves, and the value does not stand yet.
    private func standsAside(_ local: NodeView) -> Bool {
        guard state.held == .standby, local.standby, let mark = local.standbyMark else { return false }
        return mark.owner == Self.markOwner && mark.id == state.aside
    }

    /// What was here is on its way. If nobody else serves any more, it is not.
    private func isStillLeaving(_ local: NodeView, _ view: ClusterView) -> Bool {
        standsAside(local) && Self.isServed(without: view.localNode, in: view)
            && (view.transition != .idle || !Self.workload(on: view.localNode, in: view).isEmpty)
    }

    /// Whether our standby has a cause as long as something else serves: a power-off that was asked for, or a workload that
    /// would come back before the health value stands.
    func needsStandby(_ local: NodeView, _ view: ClusterView) -> Bool {
        local.standbyMark?.id == state.powerOff?.nonce || isStillLeaving(local, view)
    }

    /// The value comes before the end of the standby, unless something is stopped that would run here.
    func keepsStandby(_ local: NodeView, _ view: ClusterView) -> Bool {
        standsAside(local) && Self.isServed(without: view.localNode, in: view)
    }

    /// What brings a resource back here whatever our health is.
    func binding(_ resource: String, _ view: ClusterView) -> ConstraintView? {
        view.constraints.first {
            $0.kind == .prefer && $0.node == view.localNode && $0.resources.contains(resource)
        }
    }

    /// - Returns: whether there is nothing to do but wait until all has left.
    mutating func waitsAside(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, _ decision: inout Decision
    ) -> Bool {
        guard isStillLeaving(local, view) else { return false }
        decision.held = state.held
        let names = Self.workload(on: view.localNode, in: view).map(\.id).joined(separator: ", ")
        decision.reason =
            names.isEmpty
            ? "In standby; what ran here has yet to find its place" : "In standby; still here: \(names)"
        let age = state.evacuatedAt?.age(at: input.now, boot: input.boot) ?? .zero
        if isLate(.standby, after: age - view.migrationAllowance) {
            // An intent that stands for ever would have both agents look at the cluster every second.
            announced = nil
            decision.alarms.append(
                "\(view.localNode) went into standby \(age.wholeMilliseconds / 1000) s ago to be evacuated, and the cluster has "
                    + "not come to rest\(names.isEmpty ? "" : "; still here: \(names)"); look at crm_mon -rf")
        }
        return true
    }

    /// The gate is shut because a health value would leave something here: if everything would run elsewhere with this
    /// node in standby, the last answers are those for the standby.
    /// - Returns: the gate for the standby, or nil if it is no way out; a preview that is needed is the step.
    mutating func gateForStandby(
        _ keeper: GateKeeper, _ left: PreviewAnswer, _ input: DecisionInput, _ decision: inout Decision
    ) -> [GateAnswer]? {
        guard decision.gate.closed.map(\.question) == [.everythingMoves], case .ready(let left) = left,
            let why = keeper.whatBinds(left)
        else { return nil }
        // A standby for a location of INFINITY lasts until somebody removes that, and all the while the other node would hold the
        // only copy of the data: the gate names the constraint instead.
        guard keeper.view.replicated.isEmpty || !keeper.isBoundByLocation(left) else { return nil }
        switch preview(.standby(node: keeper.source), input) {
        case .failed: return nil
        case .needed(let request):
            decision.step = .preview(request)
            decision.reason = "Where everything would go from a standby has to be simulated first"
            return nil
        case .ready(let preview):
            var answers = PlacementCheck(preview, keeper).answers()
            guard answers[0].verdict == .yes else { return nil }
            if let guest = preview.guestsFirst?.first, !keeper.isUrgent {
                answers.removeAll { $0.question == .migrationSafe }
                answers.append(
                    GateAnswer(
                        .migrationSafe, .no,
                        "a standby could stop a clone that \(guest) depends on before it has left; forewarn drain \(keeper.source) moves it first (\(why))"
                    ))
            }
            // A guest that cannot leave does not hold back what the health value moves.
            guard answers.isOpen || WorkloadPlan(left, source: keeper.source).moving.isEmpty else { return nil }
            answers[0].evidence += " with \(keeper.source) in standby; \(why)"
            return decision.gate.filter { $0.question != .everythingMoves } + answers
        }
    }

    /// What came here while nobody else served, and is bound to stay: the value that stands moves it no more than any other
    /// would, and standby does. It is a move like the first one.
    /// - Returns: whether that is the step, or nothing is to be done about it.
    mutating func movesWhatCameBack(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, _ choice: LadderChoice,
        _ decision: inout Decision
    ) -> Bool {
        let workload = Self.workload(on: view.localNode, in: view)
        guard choice.rung.isEvacuation, choice.consolidatesOn == nil, !local.standby, view.transition == .idle else {
            return false
        }
        let keeper = gateKeeper(input, view, source: view.localNode)
        guard workload.contains(where: { keeper.binding(of: $0.id) != nil }) else { return false }
        // An intent that was followed already is not this one.
        if announced?.published == true { announced = nil }
        let value = state.evacuateValue
        let left = preview(.health(node: view.localNode, value: value), input)
        var gate = evacuationGate(
            keeper, input, workload: workload, choice, ahead: value <= RungValue.evacuateAhead, begins: true,
            preview: left)
        if gate.isOpen {
            // With the value as it stands everything goes after all.
            guard case .needed(let request) = left else { return false }
            decision.step = .preview(request)
            decision.reason += "; whether it goes by itself has to be simulated first"
            return true
        }
        decision.gate = gate
        if let open = gateForStandby(keeper, left, input, &decision) {
            gate = open
        } else if case .preview = decision.step {
            return true
        }
        decision.gate = gate
        guard gate.isOpen else {
            guard let announced, !announced.published else { return gate.isReceding }
            decision.reason = "The announced move is taken back: \(gate.closedInWords)"
            decision.step = .act(Action(.withdraw, reason: decision.reason))
            return true
        }
        if decision.wanted == .evacuate { decision.wanted = .standby }
        announceOrPublish(
            input, view, value: value, moves: true, aside: choice.causes.first?.rule ?? "evacuation", &decision)
        return true
    }

    /// The standby was written, or may have been.
    mutating func stoodAside(
        _ mark: StandbyMark, _ outcome: ActionOutcome, _ stamp: DecisionState.Stamp, _ input: DecisionInput
    ) {
        guard outcome.succeeded || outcome.status == .unconfirmed else {
            announced = nil
            return
        }
        recordMove(stamp, outcome, input)
        beginEvacuation(stamp, input)
        state.evacuatedAt = stamp
        state.held = .standby
        state.aside = mark.id
        state.evacuateValue = announced?.intent.value ?? RungValue.evacuate
        announced?.published = true
    }
}

extension GateKeeper {
    /// Whether anything that `preview` leaves on the source is bound to it by a location.
    func isBoundByLocation(_ preview: PlacementPreview) -> Bool {
        preview.after.contains { placement in
            placement.isWorkload && placement.node == source
                && view.constraints.contains {
                    $0.kind == .prefer && $0.node == source && $0.resources.contains(placement.resource)
                }
        }
    }

    /// What keeps a resource on the source whatever the health of nodes is.
    func binding(of resource: String) -> ConstraintView? {
        view.constraints.first { $0.binds(resource, to: source) }
    }

    /// What binds something of what `preview` leaves on the source, in the words of the first constraint; nil if a standby would
    /// not help. What hangs on the bound one, as its group, stays for its sake: that it goes along is for the next preview.
    func whatBinds(_ preview: PlacementPreview) -> String? {
        for placement in preview.after where placement.isWorkload && placement.node == source {
            guard let constraint = binding(of: placement.resource) else { continue }
            return constraint.kind == .stickiness
                ? "\(constraint.id) has stickiness INFINITY, so that no health value moves it"
                : "\(constraint.id) binds \(placement.resource) to \(source), so that no health value moves it"
        }
        // Colocation scores add up to INFINITY, and the health of a host does not reach a role inside a bundle.
        let staying = WorkloadPlan(preview, source: source).staying.map(\.resource)
        let pins = PinnedWorkload(on: source, in: view)
        guard let first = staying.first, staying.allSatisfy({ pins.reason(for: $0) == nil }) else { return nil }
        return "no health value outweighs the scores of \(first)"
    }
}
