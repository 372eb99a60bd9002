import HealthModel

/// Publishes observe and avoid, and only when `crm_simulate` shows that nothing moves.
///
/// Two simultaneous changes can move what neither would alone. So the agent announces a change, reads the statements back
/// and simulates again: a peer's change is then in its statement, or in the simulated CIB, or comes later and sees this one.
/// Changes have their own budget, so that a flapping warning cannot use up that of evacuations.
struct Avoidance: Equatable, Sendable {
    enum Stage {
        case pending(Proposal)
        case published(Rung, Proposal)
    }

    /// After this many changes in 24 hours a node stays on avoid.
    static let changesPerDay: Int = 24

    private var changes: [Stamp]

    init(_ state: DecisionState) { changes = state.mildChanges ?? [] }

    func save(to state: inout DecisionState) { state.mildChanges = changes.nilIfEmpty }

    var hasStamps: Bool { !changes.isEmpty }

    /// - Parameter earlier: a blocked evacuation, whose reason and gate are kept where possible.
    func evaluate(_ rung: Rung, causes: [Finding], after earlier: Proposal, _ context: DecisionContext) -> Stage {
        let node = context.node
        let level: HealthLevel = rung == .avoid ? .avoid : .observe
        let causeList = causes.nilIfEmpty?.map(\.label).commaList
        if context.local.transientHealth.level == level {
            let reason = causeList.map { "\(rung.rawValue) because of \($0)" } ?? "This node needs no action"
            return .published(rung, Proposal.wait(reason).then(earlier))
        }
        if rung == .observe, let wait = budgetWait(context) {
            let reason =
                "\(node) is healthy but stays avoided for \((wait + .seconds(60)).inMinutes), or until forewarn "
                + "clear \(node): its health value has changed \(Self.changesPerDay) times in 24 hours"
            return evaluate(.avoid, causes: causes, after: .wait(reason), context)
        }
        let reason = "\(rung.rawValue): \(causeList ?? "nothing is wrong")"
        let base = Proposal(reason: reason, gate: context.keeper.answers(to: LadderStep.of(rung).gate)).then(earlier)
        let refusal = "\(rung.rawValue) (\(level)) is not published"
        let blocking = base.gate.closed.filter { [.quorate, .notInMaintenance, .noTransition].contains($0.question) }
        guard blocking.isEmpty else { return .pending(base.then(.wait("\(refusal): \(blocking.closedInWords)"))) }
        let next: Proposal
        switch context.preview(.publish(node: node, level: level)) {
        case .needed(let request): next = .preview(request, "Simulating health value \(level)")
        case .failed(let message):
            next = .wait("\(refusal): \(message)").raisingSimulationFailure(
                "The health value of \(node) is not set to \(level)", message)
        case .ready(let preview) where preview.changesNothing:
            next = context.attempt(.publish(level), because: reason)
        case .ready(let preview):
            let moved = preview.leaving.map(\.resource).commaList
            next = .wait("\(refusal), because it would move \(moved)").raising(
                .recoveryBlocked, if: context.held.isEvacuation,
                "\(node) has recovered but stays evacuated, so nothing is moved there automatically: ending "
                    + "that would move \(moved); raise resource-stickiness, or change its location constraints")
        }
        return .pending(base.then(next))
    }

    /// How long until the budget allows a change; nil if it does now.
    private func budgetWait(_ context: DecisionContext) -> Duration? {
        let ages = changes.map(context.input.age).filter { $0 < MoveBudget.window }
        guard context.configuration.movesPerDay != nil, ages.count >= Self.changesPerDay else { return nil }
        return ages.max().map { MoveBudget.window - $0 }
    }

    // MARK: - After the announcement

    /// The new value, if `action` changes one to observe or avoid. Writing an absent value is not a change.
    static func change(by action: Action, _ input: DecisionInput) -> HealthLevel? {
        guard let level = action.kind.publishedLevel, !level.isEvacuation,
            let current = input.view?.local?.transientHealth.level, current != level
        else { return nil }
        return level
    }

    static func objection(decidedAt health: NodeHealth, _ context: DecisionContext) -> String? {
        if context.assessment.health == .red, health != .red { return "this node has turned red" }
        let rival = context.view.peers.first { context.status(of: $0.name)?.nextValue != nil }
        return rival.map { "\($0.name) announced a change of its health value at the same time" }
    }

    static func objection(toPublishing level: HealthLevel, _ context: DecisionContext) -> String? {
        switch context.preview(.publish(node: context.node, level: level)) {
        case .ready(let preview):
            preview.changesNothing ? nil : "it would now move \(preview.leaving.map(\.resource).commaList)"
        case .failed(let message): context.view.isAlone ? nil : message
        case .needed: "crm_simulate took too long to show whether it would move anything"
        }
    }

    // MARK: - Events

    mutating func observe(_ input: DecisionInput) {
        if let last = changes.last, input.age(of: last) >= MoveBudget.window { changes = [] }
    }

    /// An unconfirmed change is retried until it succeeds, and counts then.
    mutating func finished(_ result: ActionResult) {
        guard result.outcome.succeeded, Self.change(by: result.action, result.input) != nil else { return }
        changes = changes.suffix(Self.changesPerDay - 1) + [result.stamp]
    }

    mutating func cleared() { changes = [] }

    mutating func carry(across reboot: UptimeLog.Reboot) { changes = changes.map(reboot.carry) }
}
