import HealthModel

/// Answers the gate questions that depend on a simulated change: where each workload goes, and whether guests can go there.
struct PlacementCheck: Sendable {
    /// What may happen to a workload that does not move.
    enum Tolerance: Sendable {
        case nothing
        /// It keeps running where it is, provided that something else moves.
        case stays
        /// It stops, because an operator accepted that.
        case stops
    }

    let plan: WorkloadPlan
    private let keeper: GateKeeper
    private let pins: PinnedWorkload
    private let age: Int64
    private let preview: PlacementPreview
    private let refusals: [String: [String: String]]
    private let replicas: ReplicaTargets

    init(_ preview: PlacementPreview, _ keeper: GateKeeper) {
        plan = WorkloadPlan(preview, source: keeper.source)
        (self.keeper, self.preview) = (keeper, preview)
        refusals = preview.request.limits == nil ? [:] : GuestCheck.refusals(keeper)
        replicas = ReplicaTargets(keeper)
        pins = PinnedWorkload(on: keeper.source, in: keeper.view)
        age = preview.observedAt.age(at: keeper.now).wholeMilliseconds
    }

    /// `everything-moves` and, once that is yes, the questions about guests.
    func answers(tolerating tolerance: Tolerance = .nothing) -> [GateAnswer] {
        if let obstacle = obstacle(tolerance) {
            return [GateAnswer(.everythingMoves, .no, "crm_simulate: \(obstacle)", ageMilliseconds: age)]
        }
        let rest: [DrainMove] = (plan.own + plan.others).filter { $0.method == .stays || $0.method == .stops }
        let parts: [String] =
            destinations + rest.map(explanation)
        let evidence: String = parts.isEmpty ? "nothing runs here" : parts.joined(separator: "; ")
        let outside: GateAnswer? = OutsideWorkload(view: keeper.view).objection(
            to: preview, on: keeper.source, isUrgent: keeper.isUrgent)
        return [GateAnswer(.everythingMoves, .yes, "crm_simulate: \(evidence)", ageMilliseconds: age)]
            + GuestCheck(moves: plan.moving, in: keeper.view).answers(isUrgent: keeper.isUrgent)
            + [outside].compactMap(\.self)
    }

    /// A sentence for each workload that would stay.
    var reasonsToStay: [String] { plan.staying.map(explanation) }

    /// The same, with each cause once.
    var groupedReasonsToStay: [String] {
        plan.staying.compactMap { move in
            guard let why: String = cause(move) else { return explanation(move) }
            let alike: [String] = plan.staying.filter { cause($0) == why }.map(\.resource)
            guard alike.count > 1 else { return explanation(move) }
            return alike[0] == move.resource ? "\(alike.commaList) stay on \(move.from), because \(why)" : nil
        }
    }

    private var destinations: [String] {
        Dictionary(grouping: plan.moving) { keeper.view.hasSeveralPeers ? $0.to : "a peer" }
            .sorted { $0.key < $1.key }.map { "\($1.summary) would run on \($0)" }
    }

    private func obstacle(_ tolerance: Tolerance) -> String? {
        if let other = plan.others.first(where: { tolerance != .stops || $0.method != .stops }) {
            return "\(other.resource) would leave \(other.from) as well"
        }
        let mayStay: Bool = tolerance == .stays && !plan.moving.isEmpty
        let stuck: DrainMove? = plan.own.first { move in
            move.method == .stops && tolerance != .stops
                || move.method == .stays && (!mayStay || plan.restartedInPlace.contains(move))
        }
        if let stuck {
            // The first may only be tied to the one that has a cause.
            if !mayStay, stuck.method == .stays, preview.causes != nil {
                return reasonsToStay.prefix(5).joined(separator: "; ")
            }
            return mayStay && stuck.method == .stays
                ? "moving the rest would restart \(stuck.resource), and \(explanation(stuck))" : explanation(stuck)
        }
        if let hazard = preview.hazard { return ([hazard] + reasonsToStay.prefix(1)).joined(separator: "; ") }
        // Pacemaker chooses among several peers. A single one was checked by `peerBetter`, and for a whole move by `replicaInSync`.
        let isChoice: Bool = keeper.others.count > 1
        guard isChoice || preview.request.limits != nil else { return nil }
        for move in plan.moving {
            let unfit: String? = isChoice ? keeper.excluded[move.to] ?? keeper.danger(of: move.to) : nil
            if let why = unfit ?? replicas.objections(to: move.resource)[move.to] {
                return "\(move.resource) would move to \(move.to), but \(why)"
            }
        }
        return nil
    }

    private func explanation(_ move: DrainMove) -> String {
        let outcome: String = "\(move.resource) \(move.method == .stays ? "stays on \(move.from)" : "would stop")"
        if let why = cause(move) { return "\(outcome), because \(why)" }
        // --cleanup can restart a guest that has migrated before.
        let reset: String =
            keeper.view.guests?.contains { $0.resource == move.resource } == true ? "--refresh" : "--cleanup"
        return
            "\(outcome); it may have failed on the peer (crm_mon -rf; crm_resource \(reset) -r \(move.resource)), or a "
            + "rule or a score keeps it away from there (crm_simulate -Ls)"
    }

    private func cause(_ move: DrainMove) -> String? {
        if let pin = pins.reason(for: move.resource) { return pin }
        if keeper.view.resources.contains(where: { $0.id == move.resource && !$0.managed }) {
            return "it is unmanaged or blocked (crm_mon -rf)"
        }
        if let refusal = refusals[move.resource]?.min(by: <) { return refusal.value }
        if case let reasons = replicas.objections(to: move.resource), reasons.count == keeper.targets.count,
            let reason = reasons.min(by: <)
        {
            return "of \(reason.value)"
        }
        if let cause = preview.causes?[move.resource] { return cause }
        // One that is bound holds the rest of its group.
        return ([move] + plan.staying).lazy.compactMap {
            keeper.binding(of: $0.resource)?.explanation(for: $0.resource)
        }.first
    }
}
