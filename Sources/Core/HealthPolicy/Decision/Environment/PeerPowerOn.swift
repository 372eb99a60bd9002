import HealthModel

/// Powers the peer on again after a consolidation, once its cause has ended.
///
/// Only this node's own confirmed power-off for heat or mains power counts, and only until the peer rejoins. So a node that
/// was fenced, or stopped for a fault or by a person, is never powered on.
struct PeerPowerOn: Equatable, Sendable {
    /// Time for a server to boot and join.
    private static let bootTime: Duration = .seconds(900)

    private var shed: DecisionState.ShedPeer?
    private var normal: ConditionTimer = ConditionTimer()

    init(_ state: DecisionState) { shed = state.shed }

    func save(to state: inout DecisionState) { state.shed = shed }

    mutating func observe(_ input: DecisionInput) {
        guard let known = shed else { return normal.reset() }
        normal.update(Self.hasEnded(known.cause, input.assessment), at: input.now)
        guard let view = input.view, known.at.boot != input.boot || view.observedAt > known.at.at else { return }
        guard let peer = view.node(named: known.node) else { return shed = nil }
        if peer.online, known.phase != .unconfirmed || peer.agentStandbyID != known.nonce { shed = nil }
    }

    /// By current readings. Missing ones end nothing.
    private static func hasEnded(_ cause: SharedCause, _ own: Assessment) -> Bool {
        guard SharedCause.allCases.allSatisfy({ own.findings(of: $0).isEmpty }), own.ups ?? .charged == .charged else {
            return false
        }
        return switch cause {
        case .heat: own.monitoredEnvironment?.contains(cause.rawValue) == true
        case .mains: own.ups != nil || own.complete
        }
    }

    /// Quorum is not needed: after a restart of its own, a node of a pair has none until its peer is back.
    func evaluate(_ context: DecisionContext) -> Proposal? {
        guard let shed, shed.phase != .unconfirmed, let peer = context.view.node(named: shed.node), !peer.online else {
            return nil
        }
        func report(_ outlook: String, _ severity: Alarm.Severity = .warning) -> Proposal {
            let cause: String = shed.cause == .heat ? "reduce the heat" : "save the battery"
            return Proposal().raising(
                .peerShed, subject: peer.name, severity: severity, "\(peer.name) was powered off to \(cause)\(outlook)")
        }
        guard shed.phase == .off else {
            return context.input.age(of: shed.at) < Self.bootTime
                ? report(" and has been powered on again; waiting for it to rejoin")
                : report(
                    " and powered on again, but has not rejoined; check its console and start Pacemaker there",
                    .critical)
        }
        if let obstacle = Self.obstacle(to: peer, context) { return report(" and stays off, because \(obstacle)") }
        let delay: Duration = context.configuration.consolidateAfter
        let readings: String =
            context.assessment.ups == nil
            ? "inlet temperature and mains power" : "inlet temperature, mains power and UPS charge"
        let waiting: Proposal = report(
            ". It is powered on again once \(readings) have been normal for \(delay.inSeconds)")
        guard normal.age(at: context.now) ?? .zero >= delay else { return waiting }
        return waiting.then(
            context.act(
                .powerOnPeer(node: peer.name, nonce: shed.nonce),
                "Powering \(peer.name) on again after the consolidation"))
    }

    private static func obstacle(to peer: NodeView, _ context: DecisionContext) -> String? {
        if context.configuration.environmentPlan != .consolidate {
            return "environment_plan is no longer \"consolidate\""
        }
        if peer.carriesMark { return "it has a fault that can corrupt data" }
        if peer.standby, peer.agentStandbyID == nil, !peer.isStoppedForUPS {
            return "an operator has put it in standby"
        }
        if peer.unclean, context.view.quorate { return "Pacemaker is about to fence it" }
        return context.keeper.answers(to: [.notInMaintenance, .noHold]).closed.first?.evidence
    }

    mutating func finished(_ result: ActionResult) {
        switch result.action.kind {
        case .fencePeer(let node, let nonce, let reason)
        where result.mayHaveTakenEffect && nonce.utf8.count <= DecisionState.longestNonce:
            let earlier: SharedCause? = shed?.nonce == nonce ? shed?.cause : nil
            shed = (earlier ?? SharedCause(id: reason)).map {
                .init(
                    node: node, nonce: nonce, cause: $0, at: result.stamp,
                    phase: result.outcome.succeeded ? .off : .unconfirmed)
            }
        case .powerOnPeer where result.outcome.succeeded:
            shed?.phase = .poweredOn
            shed?.at = result.stamp
        default: break
        }
    }
}
