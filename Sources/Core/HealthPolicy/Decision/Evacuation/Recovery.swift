import HealthModel

/// When an evacuated node may return to service: once an operator has cleared it or, unless configured otherwise, after a
/// healthy dwell that grows with each recent evacuation.
struct Recovery: Equatable, Sendable {
    private let configuration: DecisionConfiguration
    private var healthy: ConditionTimer
    private var evacuations: [Stamp]
    private var isCleared: Bool

    init(_ record: EngineCheckpoint, _ configuration: DecisionConfiguration) {
        self.configuration = configuration
        healthy = ConditionTimer(since: record.wellSince)
        (evacuations, isCleared) = (record.state.evacuations ?? [], record.state.mayRecover == true)
    }

    func save(to record: inout EngineCheckpoint) {
        record.wellSince = healthy.since
        (record.state.evacuations, record.state.mayRecover) = (evacuations.nilIfEmpty, isCleared ? true : nil)
    }

    var hasStamps: Bool { !evacuations.isEmpty }

    private func dwell(_ input: DecisionInput) -> Duration {
        configuration.recoveryDwell(
            afterEvacuations: evacuations.count { input.age(of: $0) < DecisionConfiguration.relapseWindow })
    }

    /// nil if the node is not healthy, or waits for an operator.
    func remainingDwell(_ input: DecisionInput) -> Duration? {
        guard let age: Duration = healthy.age(at: input.now), isCleared || configuration.recoversByItself else {
            return nil
        }
        return isCleared ? .zero : max(.zero, dwell(input) - age)
    }

    func isOver(_ input: DecisionInput) -> Bool {
        healthy.age(at: input.now).map { isCleared || configuration.recoversByItself && $0 >= dwell(input) } == true
    }

    /// A healthy node gives up the urgent level at once, so that a peer with an urgent fault can go below it.
    func endUrgency(_ context: DecisionContext) -> Proposal? {
        guard context.held == .evacuate, context.local.transientHealth.level == .urgent, context.workload.isEmpty,
            healthy.since != nil, context.keeper.answers(to: LadderStep.of(.avoid).gate).isOpen
        else { return nil }
        return switch context.preview(.level(.evacuate, on: context.node)) {
        case .needed(let request): Proposal(step: .preview(request))
        case .ready(let preview) where preview.changesNothing:
            context.attempt(.publish(.evacuate), because: "\(context.node) is healthy again, and accepts urgent moves")
        case .ready, .failed: nil
        }
    }

    /// Gives a waiting proposal the reason why the node stays evacuated.
    func explain(_ proposal: Proposal, _ context: DecisionContext) -> Proposal {
        let start = "The node has been healthy for \((healthy.age(at: context.now) ?? .zero).inSeconds)"
        let dwell = dwell(context.input)
        return proposal.then(
            !configuration.recoversByItself && !isCleared
                ? .wait("\(start) and stays evacuated until forewarn clear \(context.node)")
                : .wait(
                    "\(start) of its recovery dwell of \(dwell.inSeconds); it stays evacuated until then, or until forewarn clear \(context.node)",
                    until: healthy.since?.advanced(by: dwell)))
    }

    mutating func observe(_ input: DecisionInput) {
        if input.assessment.health == .red { return relapse() }
        healthy.update(input.assessment.health != .unknown && input.assessment.complete, at: input.now)
    }

    mutating func restartDwell() { healthy.reset() }

    /// A clear does not cover a fault that outlasts or follows it.
    mutating func relapse() {
        healthy.reset()
        isCleared = false
    }

    mutating func cleared() { (isCleared, evacuations) = (true, []) }

    mutating func evacuated(at stamp: Stamp, forOwnFault: Bool) {
        if forOwnFault { evacuations = evacuations.suffix(7) + [stamp] }
        isCleared = false
    }

    mutating func redate(_ earlier: Stamp, to stamp: Stamp) {
        evacuations = evacuations.map { $0.at == earlier.at && $0.boot == earlier.boot ? stamp : $0 }
    }

    mutating func carry(across reboot: UptimeLog.Reboot) { evacuations = evacuations.map(reboot.carry) }
}
