import HealthModel

/// Gets this node powered off once it is vacated: first a standby, so that clone instances stop cleanly, then a request to the
/// peer. Each cause leads to at most one power-off.
struct SelfPowerOff: Equatable, Sendable {
    private struct Request: Equatable {
        enum Phase {
            /// The standby is being set, or resources are stopping.
            case preparing
            /// It has been in this node's statement, so the peer may have acted on it.
            case sent
        }

        let nonce: String
        var cause: String
        /// Further findings that the same power-off answers.
        var otherCauses: [String] = []
        let rule: String
        let since: Stamp
        var phase: Phase = .preparing

        var causes: [String] { [cause] + otherCauses }

        /// nil if none of its causes is among `ids`.
        func keeping(_ ids: [String]) -> Request? {
            let left = causes.filter(ids.contains)
            return left.first.map {
                Request(
                    nonce: nonce, cause: $0, otherCauses: Array(left.dropFirst()), rule: rule, since: since,
                    phase: phase)
            }
        }

        mutating func cover(_ findings: [Finding]) {
            otherCauses = Array(findings.map(\.id).filter { $0 != cause }.prefix(16))
        }
    }

    private var current: Request?
    /// A request that no peer would grant. The operator is asked instead, so a reboot answers it too.
    private var postponed: Request?
    /// The last request that was sent and withdrawn while its cause lasts. Its nonce is used again.
    private var withdrawn: Request?
    /// The findings for which this node has been powered off.
    private var answered: [String]
    private var obstructed: ConditionTimer = ConditionTimer()
    /// The one of several peers that is asked.
    private var askedPeer: String?
    /// The latest evaluation found only guests outside the cluster in the way.
    private(set) var awaitsGuests: Bool = false

    init(_ state: DecisionState) {
        func load(_ saved: DecisionState.OwnPowerOff) -> Request {
            Request(
                nonce: saved.nonce, cause: saved.cause, otherCauses: saved.also ?? [], rule: saved.reason,
                since: saved.since,
                phase: saved.requested ? .sent : .preparing)
        }
        current = state.powerOff.map(load)
        postponed = state.putOff.map(load)
        withdrawn = state.withdrawn.map(load)
        answered = state.answeredCauses
        askedPeer = state.askedPeer
    }

    func save(to state: inout DecisionState) {
        func store(_ request: Request) -> DecisionState.OwnPowerOff {
            .init(
                nonce: request.nonce, cause: request.cause, also: request.otherCauses.nilIfEmpty, reason: request.rule,
                since: request.since, requested: request.phase == .sent)
        }
        state.powerOff = current.map(store)
        state.putOff = postponed.map(store)
        state.withdrawn = withdrawn.map(store)
        state.answeredCauses = answered
        state.askedPeer = current == nil ? nil : askedPeer
    }

    /// Of the power-off under way, and the ID of its standby.
    var nonce: String? { current?.nonce }
    var request: PeerStatement.PowerOffRequest? {
        current.flatMap { $0.phase == .sent ? .init(nonce: $0.nonce, reason: $0.rule, peer: askedPeer) : nil }
    }
    var answeredSharedCauses: [SharedCause] { answered.compactMap(SharedCause.init(id:)) }

    private func unanswered(_ findings: [Finding]) -> [String] { findings.map(\.id).filter { !answered.contains($0) } }

    // MARK: - Towards the request

    /// For a vacated node; nil if there is no power-off to pursue or withdraw.
    /// - Parameter standbyID: a standby that is set already and can serve the power-off.
    mutating func evaluate(_ choice: LadderChoice, standbyID: String?, _ context: DecisionContext) -> Proposal? {
        let causes = choice.powerOffCauses
        guard let cause = causes.first(where: { !answered.contains($0.id) }) else {
            return current.map { context.attempt(.withdrawPowerOffRequest, because: Self.obsolete($0)) }
        }
        choosePeer(context)
        let request = current ?? newRequest(for: cause, standbyID: standbyID, context)
        let proposal =
            reasonToStayOn(cause.id, context) ?? postponement(request, context) ?? advance(request, cause, context)
        current?.cover(causes)
        postponed?.cover(causes)
        return Proposal(wanted: .powerOff).then(proposal)
    }

    /// The choice stands while that peer would comply, because it may be fencing already.
    private mutating func choosePeer(_ context: DecisionContext) {
        guard context.view.hasSeveralPeers else { return askedPeer = nil }
        let willing: [String] = PowerOffObstacle.willingPeers(context)
        if current == nil || askedPeer.map(willing.contains) != true { askedPeer = willing.first ?? askedPeer }
    }

    private func newRequest(for cause: Finding, standbyID: String?, _ context: DecisionContext) -> Request {
        let open = unanswered(context.assessment.findings)
        let earlier = [withdrawn, postponed].compactMap { $0?.keeping(open) }.first { $0.phase == .sent }
        return Request(
            nonce: standbyID ?? earlier?.nonce ?? context.input.nonce, cause: cause.id, rule: cause.rule,
            since: Stamp(boot: context.input.boot, at: context.now, node: context.node))
    }

    /// A hold, or workload that is not safely running elsewhere (I1).
    private func reasonToStayOn(_ cause: String, _ context: DecisionContext) -> Proposal? {
        if let hold = context.facts.hold {
            return .wait("The power-off is suspended: \(hold.owner) holds this node (\(hold.reason))")
                .blocking(cause, context, "but \(hold.owner) holds it: \(hold.reason); forewarn unhold lifts the hold")
        }
        guard context.view.hasServingPeer else { return stayOnAlone(cause, context) }
        guard context.view.transition == .idle else {
            // In standby the request may go ahead: the peer checks the placement again once the DC is idle.
            if context.local.standby, current != nil || withdrawn == nil { return nil }
            return .wait("Waiting until the workload of \(context.node) runs elsewhere (the DC is not idle)").blocking(
                cause, context,
                if: !context.view.isRunningActions && context.isLate(.powerOff, after: context.transitionAge),
                "but the DC has been busy for \(context.transitionAge.inMinutes); see crm_mon -rf")
        }
        let stranded = PowerOffGate(context).stranded(on: context.node)
        guard case .unknown(let message) = stranded else { return stayOn(for: stranded, cause, context) }
        return checkingDeadline(.wait("Stopped resources may need this node: \(message)"), context)
    }

    /// A node asks only if a peer would comply: waiting in standby leaves the peer with the only copy of the data. A request
    /// that was sent has until its deadline.
    private mutating func postponement(_ request: Request, _ context: DecisionContext) -> Proposal? {
        let node = context.node
        let isAwaitingPeer =
            request.phase == .sent && context.local.standby
            && !context.isLate(.powerOff, after: context.input.age(of: request.since))
        let obstacle = isAwaitingPeer ? nil : PowerOffObstacle(context)
        obstructed.update(obstacle != nil, at: context.now)
        guard let obstacle, let age = obstructed.age(at: context.now) else { return nil }
        // An unsent request has a new nonce at every step, which is not worth a write of the state file.
        if postponed?.cause != request.cause || request.phase == .sent { postponed = request }

        let hasLasted = age >= PowerOffGate.gracePeriod
        let reason = "\(node) does not ask to be powered off: \(obstacle.evidence)"
        let proposal = current != nil && hasLasted ? context.act(.withdrawPowerOffRequest, reason) : .wait(reason)
        if obstacle.kind == .onlyGoodCopy {
            return proposal.blocking(
                request.cause, context, as: .onlyGoodCopy, if: hasLasted,
                "but stays on because it may have the only good copy of the data: \(obstacle.evidence); bring the replica in "
                    + "sync before you power it off")
        }
        let remedy =
            context.view.quorumRisk(without: node) == nil
            ? "it is powered off as soon as that is repaired, or you can"
            : "only if corosync-quorumtool -s shows more total votes than the quorum,"
        let byHand: String =
            [context.keeper.fencePathProved(to: node)].closed.isEmpty
            ? "stonith_admin --fence \(node)" : "run systemctl poweroff on \(node)"
        let evidence: Substring = obstacle.evidence.dropLast(obstacle.evidence.hasSuffix(".") ? 1 : 0)
        return proposal.blocking(
            request.cause, context, if: hasLasted || obstacle.kind == .lasting,
            "but no peer would do it: \(evidence); \(remedy) power it off manually: \(byHand)"
        )
    }

    private mutating func advance(_ request: Request, _ cause: Finding, _ context: DecisionContext) -> Proposal {
        (current, postponed) = (request, nil)
        let (node, local) = (context.node, context.local)
        let standby = context.standby(reason: cause.rule, id: request.nonce)
        // Before the standby: Pacemaker would fence a node that cannot stop the storage under such a guest.
        if let guests = local.outsideGuests?.nilIfEmpty, !local.standby || local.agentStandbyID != nil {
            awaitsGuests = true
            return checkingDeadline(
                .wait("Shutting down the guests outside the cluster before the power-off: \(guests.listed)"), context)
        }
        guard local.standby else { return enter(standby, context) }
        if let earlier = local.agentStandbyID, earlier != request.nonce {
            return checkingDeadline(context.act(standby, "Reusing the existing standby for this power-off"), context)
        }
        guard local.standbyMark?.id == request.nonce else {
            return .wait("An operator or another tool put this node in standby; it is not powered off").blocking(
                cause.id, context,
                "but the agent did not set its standby; power it off manually: stonith_admin --fence \(node)")
        }
        let running = context.view.running(on: node).map(\.id)
        guard running.isEmpty else {
            return checkingDeadline(.wait("Waiting for \(running.commaList) to stop"), context)
        }
        switch request.phase {
        case .preparing:
            return context.act(
                .requestPowerOff(.init(nonce: request.nonce, reason: request.rule, peer: askedPeer)),
                "Asking \(askedPeer ?? "the peer") to power this node off: \(request.rule)")
        case .sent:
            let age = context.input.age(of: request.since)
            return .wait("\(askedPeer ?? "The peer") was asked to power this node off").raising(
                .powerOffOverdue, if: !context.view.isRunningActions && context.isLate(.powerOff, after: age),
                "\(node) asked to be powered off \(age.inSeconds) ago (\(request.rule)) and is still on; run forewarn explain on \(askedPeer ?? "the peer")"
            )
        }
    }

    private func enter(_ standby: Action.Kind, _ context: DecisionContext) -> Proposal {
        let obstacle: String?
        switch context.preview(.standby(node: context.node)) {
        case .needed(let request): return .preview(request, "Simulating the standby before the power-off")
        case .failed(let message): obstacle = message
        case .ready(let preview):
            obstacle = preview.leaving.first { $0.isWorkload || $0.node != context.node }.map {
                "it would stop or move \($0.resource)"
            }
        }
        return checkingDeadline(
            obstacle.map { .wait("No standby before the power-off: \($0)") }
                ?? context.act(standby, "Standby before the power-off, so that clone instances stop cleanly"), context)
    }

    private func checkingDeadline(_ proposal: Proposal, _ context: DecisionContext) -> Proposal {
        guard let current else { return proposal }
        let age = context.input.age(of: current.since)
        return proposal.raising(
            .powerOffOverdue, if: !context.view.isRunningActions && context.isLate(.powerOff, after: age),
            "\(context.node) should be powered off (\(current.rule)) and has waited for \(age.inMinutes). \(proposal.explanation); fix that "
                + "(crm_mon -rn shows what is unmanaged or failed), or power it off manually: stonith_admin --fence \(context.node)"
        )
    }

    // MARK: - Staying on

    /// Withdraws the request if the workload needs this node, which frees it from its standby. Neither a hold nor unknown
    /// health prevents that (I1).
    func cancelIfNeededInService(_ context: DecisionContext) -> Proposal? {
        guard let current, context.local.agentStandbyID == current.nonce else { return nil }
        guard context.view.hasServingPeer else {
            return context.view.hasUncleanPeer ? nil : stayOnAlone(current.cause, context)
        }
        guard context.view.transition == .idle else { return nil }
        return stayOn(for: PowerOffGate(context).stranded(on: context.node), current.cause, context)
    }

    private func stayOnAlone(_ cause: String, _ context: DecisionContext) -> Proposal {
        stayOn("no other node would serve", withdraws: !context.view.hasUncleanPeer, cause, context)
    }

    private func stayOn(for stranded: PowerOffGate.Stranded, _ cause: String, _ context: DecisionContext) -> Proposal? {
        switch stranded {
        case .nothing, .unknown: nil
        case .needed(let request): .preview(request, "Simulating where stopped resources would run")
        case .resources(let names):
            stayOn(
                "\(names) would run nowhere else",
                remedy: "; find out why it does not run on another node: crm_mon -rf", cause, context)
        }
    }

    private func stayOn(
        _ why: String, remedy: String = "", withdraws: Bool = true, _ cause: String, _ context: DecisionContext
    ) -> Proposal {
        let reason = "\(context.node) is not powered off: \(why)"
        let proposal = current != nil && withdraws ? context.act(.withdrawPowerOffRequest, reason) : .wait(reason)
        return proposal.blocking(cause, context, "but \(why)\(remedy)")
    }

    func withdrawalAfterRecovery() -> Proposal? {
        current.map {
            Proposal(
                step: .act(Action(.withdrawPowerOffRequest, reason: Self.obsolete($0))),
                reason: "The request to be powered off is withdrawn")
        }
    }

    private static func obsolete(_ request: Request) -> String {
        "\(Finding.label(ofID: request.cause)) no longer requires a power-off"
    }

    /// The alarm for a node that was started again with the fault for which it was powered off.
    static func restartedWithFault(_ choice: LadderChoice, _ context: DecisionContext) -> Proposal {
        guard let cause = choice.dangerous.first else { return Proposal() }
        return Proposal().raising(
            .restartedWithFault,
            "\(context.node) was restarted with a fault that required a power-off (\(cause.label)), so nothing is "
                + "moved there; repair it, then run forewarn clear \(context.node)")
    }

    // MARK: - Events

    mutating func observe(_ input: DecisionInput, _ peers: PeerTracker) {
        if let request = current ?? postponed ?? withdrawn, request.since.boot != input.boot {
            // The node has been down since, whoever did it.
            answer(request.causes)
            (current, postponed, withdrawn) = (nil, nil, nil)
        }
        let shared = answeredSharedCauses
        guard !shared.isEmpty else { return }
        // Heat that grows or eases is the same episode. Suspicions count, since the first pass after a boot has only those.
        let active = input.assessment.findings.filter {
            $0.severity > .advisory && SharedCause(id: $0.id).map(shared.contains) == true
        }
        answer(active.map(\.id))
        guard input.assessment.complete, active.isEmpty, let view = input.view else { return }
        // A cool minute on one node does not end the episode: every peer has to agree.
        let isOver = view.peers.allSatisfy {
            peers.fresh($0.name, at: input.now).map { !shared.contains(where: $0.reports) } == true
        }
        if isOver { answered.removeAll(where: SharedCause.isOne) }
    }

    private mutating func answer(_ causes: [String]) {
        for cause in causes where !answered.contains(cause) { answered = answered.suffix(31) + [cause] }
    }

    mutating func finished(_ result: ActionResult) {
        switch result.action.kind {
        case .requestPowerOff where result.outcome.succeeded: current?.phase = .sent
        case .withdrawPowerOffRequest:
            if current?.phase == .sent { withdrawn = current }
            current = nil
        default: break
        }
    }

    mutating func evaluationBegan() { awaitsGuests = false }

    mutating func causesEnded() {
        (postponed, withdrawn) = (nil, nil)
        obstructed.reset()
    }

    /// Nobody is asked to power off a node that serves, so a reboot answers nothing.
    mutating func nodeServes() { postponed = nil }

    /// A finding that outlasts a clear keeps the power-off that answered it.
    mutating func cleared(keeping active: [Finding]) {
        answered.removeAll { cause in !active.contains { $0.id == cause } }
        let open = unanswered(active)
        (postponed, withdrawn) = (postponed?.keeping(open), withdrawn?.keeping(open))
    }
}

extension Proposal {
    fileprivate func blocking(
        _ cause: String, _ context: DecisionContext, as code: Alarm.Code = .powerOffBlocked, if condition: Bool = true,
        _ obstacle: String
    ) -> Proposal {
        let label: String = context.assessment.findings.first { $0.id == cause }?.label ?? Finding.label(ofID: cause)
        return raising(
            code, if: condition, brief: "\(context.node) should be powered off, \(obstacle)",
            "\(context.node) should be powered off (\(label)), \(obstacle)")
    }
}
