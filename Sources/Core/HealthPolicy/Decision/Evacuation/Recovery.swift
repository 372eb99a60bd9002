import HealthModel

/// When an evacuated node may return to service: after a healthy dwell that grows with each recent evacuation and, if so
/// configured, after an operator has cleared it.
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

    private var needsClear: Bool { !configuration.recoversByItself && !isCleared }

    private func dwell(_ input: DecisionInput) -> Duration {
        configuration.recoveryDwell(
            afterEvacuations: evacuations.count { input.age(of: $0) < DecisionConfiguration.relapseWindow })
    }

    func isOver(_ input: DecisionInput) -> Bool {
        !needsClear && healthy.age(at: input.now).map { $0 >= dwell(input) } == true
    }

    /// Gives a waiting proposal the reason why the node stays evacuated.
    func explain(_ proposal: Proposal, _ context: DecisionContext) -> Proposal {
        let start = "The node has been healthy for \((healthy.age(at: context.now) ?? .zero).inSeconds)"
        let dwell = dwell(context.input)
        return proposal.then(
            needsClear
                ? .wait("\(start) and stays evacuated until forewarn clear \(context.node)")
                : .wait(
                    "\(start) of its recovery dwell of \(dwell.inSeconds); it stays evacuated until then",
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
