import HealthModel

/// Powers off a peer at its own request or because its storage hangs, once per nonce, and lifts its standby afterwards.
struct PeerPowerOff: Equatable, Sendable {
    private struct Attempt: Equatable {
        enum Phase {
            /// Whether the fencer was called is unknown. Asking again is safe: the actuator executes each nonce once.
            case unconfirmed
            case failed
            case off
        }

        let node: String
        let nonce: String
        var at: Stamp
        let phase: Phase
        /// The peer's standby is no longer this node's concern.
        var isClosed: Bool = false
    }

    private var attempts: [Attempt]
    /// By node rather than by request, so that new nonces do not restart the grace period.
    private var refusedSince: [String: MonotonicInstant] = [:]

    /// By the ID of a hang: why its last power-off did not succeed.
    private var setbacks: [String: String] = [:]

    init(_ state: DecisionState) {
        attempts = state.fenced.filter { $0.nonce.utf8.count <= DecisionState.longestNonce }.map {
            Attempt(
                node: $0.node, nonce: $0.nonce, at: $0.at,
                phase: $0.succeeded ? .off : $0.isOpen == true ? .unconfirmed : .failed,
                isClosed: $0.standbyLifted)
        }
    }

    func save(to state: inout DecisionState) {
        state.fenced = attempts.map {
            .init(
                node: $0.node, nonce: $0.nonce, at: $0.at, succeeded: $0.phase == .off, standbyLifted: $0.isClosed,
                isOpen: $0.phase == .unconfirmed ? true : nil)
        }
    }

    var hasStamps: Bool { !attempts.isEmpty }

    mutating func evaluate(_ context: DecisionContext) -> Proposal {
        var proposal = Proposal()
        for index in attempts.indices where proposal.isWaiting && !attempts[index].isClosed {
            proposal = proposal.then(Self.liftStandby(after: &attempts[index], context))
        }
        for peer in context.view.nodes where proposal.isWaiting && peer.stall != nil && peer.name != context.node {
            proposal = proposal.then(peer.stall.flatMap { answer(HangGate(context: context, peer: peer, stall: $0)) })
        }
        guard !refusedSince.isEmpty || context.facts.peers.anyReports({ $0.powerOff != nil }) else { return proposal }
        for peer in context.view.peers where proposal.isWaiting {
            var answer = answer(peer, context)
            answer?.basis = .powerOffRequest(node: peer.name)
            proposal = proposal.then(answer)
        }
        return proposal
    }

    /// A standby survives the power-off. It is removed while the peer is off, so that the peer can serve if this node dies.
    private static func liftStandby(after attempt: inout Attempt, _ context: DecisionContext) -> Proposal? {
        guard let peer = context.view.node(named: attempt.node), peer.standbyMark?.id == attempt.nonce else {
            attempt.isClosed = true
            return nil
        }
        // Leaving the cluster does not prove a power-off: a stopped Pacemaker looks the same.
        guard peer.hasLeftCleanly, attempt.phase == .off else { return nil }
        // What a location of INFINITY binds to the peer would return at its boot. That standby is left to its own agent.
        let devices = Set(context.view.resources.filter(\.isFenceDevice).map(\.id))
        attempt.isClosed = context.view.constraints.contains {
            $0.kind == .prefer && $0.node == peer.name && !devices.isSuperset(of: $0.resources)
        }
        guard !attempt.isClosed else { return nil }
        return context.act(
            .liftStandby(node: peer.name, markID: attempt.nonce),
            "\(peer.name) is off; its standby is lifted so that it can serve if this node fails")
    }

    private mutating func answer(_ peer: NodeView, _ context: DecisionContext) -> Proposal? {
        let name = peer.name
        let knowledge = context.facts.peers.knowledge(of: name, at: context.now)
        guard let status = knowledge.fresh, let request = status.powerOff else {
            refusedSince[name] = nil
            guard peer.online, let stale = knowledge.statement?.powerOff else { return nil }
            return Proposal().raising(
                .peerPowerOffRefused, subject: name,
                "\(name) asked to be powered off (\(stale.reason)), but its heartbeats have stopped; check "
                    + "\(name), and power it off manually if necessary: stonith_admin --fence \(name)")
        }
        guard request.peer ?? context.node == context.node else {
            refusedSince[name] = nil
            return nil
        }
        switch attempts.last(where: { $0.nonce == request.nonce })?.phase {
        case .off: return nil
        case .failed: return .wait("\(name) asks to be powered off; the attempt failed and is not repeated")
        case .unconfirmed, nil: break
        }
        let isRepeat: Bool = wasFencedRecently(name, besides: request.nonce, context)
        let checked = PowerOffGate(context).check(request, of: peer, status, wasFencedRecently: isRepeat)
        guard checked.isWaiting else { return checked }
        if checked.gate.isOpen {
            refusedSince[name] = nil
            let fence = Action.Kind.fencePeer(node: name, nonce: request.nonce, reason: request.reason)
            return checked.then(context.act(fence, "\(name) asked to be powered off: \(request.reason)"))
        }
        let since = refusedSince[name] ?? context.now
        refusedSince[name] = since
        let isLasting =
            !checked.gate.closed.allSatisfy(PowerOffGate.isTransient)
            || since.age(at: context.now) > PowerOffGate.gracePeriod
        let reason = "\(name) asks to be powered off (\(request.reason)); refused: \(checked.gate.obstacles)"
        return checked.then(.wait(reason)).raising(.peerPowerOffRefused, subject: name, if: isLasting, reason)
    }

    private func answer(_ hang: HangGate) -> Proposal? {
        let (name, nonce, context): (String, String, DecisionContext) = (hang.peer.name, hang.stall.id, hang.context)
        let phase: Attempt.Phase? = attempts.last { $0.nonce == nonce }?.phase
        guard hang.isCalledFor, phase != .off else { return nil }
        let gate: [GateAnswer] = hang.answers(wasFencedRecently: wasFencedRecently(name, besides: nonce, context))
        let cause: String = "\(hang.stall.device) of \(name) hangs"
        let isLossy: Bool = gate.closed.contains { [.replicaInSync, .everythingMoves].contains($0.question) }
        let obstacle: String? =
            gate.isOpen
            ? setbacks[nonce] ?? (phase == .failed ? "The attempt has failed." : nil)
            : "Reason: \(gate.obstacles)\(gate.obstacles.hasSuffix(".") ? "" : ".")"
        let purpose: String =
            isLossy
            ? "Repair the drive if you can. Otherwise you can fail over by hand, at that cost"
            : "You can fail over by hand"
        let proposal: Proposal = Proposal(reason: "\(cause), and it is not powered off", gate: gate).raising(
            .peerHung, subject: name, if: obstacle != nil, remedy: "stonith_admin --fence \(name.shellWord)",
            "\(cause), and \(name) is not powered off. \(obstacle ?? "") \(purpose)")
        guard gate.isOpen, phase != .failed else { return proposal }
        return proposal.then(
            context.act(
                .fencePeer(node: name, nonce: nonce, reason: StallView.reason),
                "\(cause), so \(name) cannot stop its services"))
    }

    private func wasFencedRecently(_ node: String, besides nonce: String, _ context: DecisionContext) -> Bool {
        attempts.contains { $0.node == node && $0.nonce != nonce && context.input.age(of: $0.at) < .seconds(3600) }
    }

    /// Asks the actuator what became of a power-off that was not seen to succeed. An inquiry never fences.
    func inquiry(_ context: DecisionContext, recheckingBy limit: MonotonicInstant?) -> Proposal {
        var recheckAt = limit
        for attempt in attempts where !attempt.isClosed && attempt.phase != .off {
            guard context.view.node(named: attempt.node)?.hasLeftCleanly == true else { continue }
            let kind = Action.Kind.fencePeer(
                node: attempt.node, nonce: attempt.nonce, reason: PeerStatement.PowerOffRequest.inquiry)
            guard let due = context.retries.nextAttempt(of: kind, at: context.now) else {
                let reason =
                    "\(attempt.node) has left the cluster, but its power-off is unconfirmed; checking the actuator's record"
                return Proposal(step: .act(Action(kind, reason: reason)), recheckAt: recheckAt)
            }
            recheckAt = min(recheckAt ?? due, due)
        }
        return Proposal(recheckAt: recheckAt)
    }

    // MARK: - Events

    mutating func finished(_ result: ActionResult) {
        let outcome = result.outcome
        if case .fencePeer(_, let nonce, StallView.reason) = result.action.kind {
            setbacks = outcome.succeeded ? [:] : [nonce: outcome.message]
        }
        switch result.action.kind {
        // A refusal has changed nothing, and does not use up the attempt.
        case .fencePeer(let node, let nonce, _)
        where outcome.status != .refused && nonce.utf8.count <= DecisionState.longestNonce:
            let phase: Attempt.Phase =
                outcome.succeeded ? .off : outcome.status == .unconfirmed ? .unconfirmed : .failed
            attempts.removeAll { $0.node == node && $0.nonce == nonce }
            attempts = attempts.suffix(15) + [Attempt(node: node, nonce: nonce, at: result.stamp, phase: phase)]
        case .liftStandby(let node, let id) where outcome.succeeded:
            if let index = attempts.firstIndex(where: { $0.node == node && $0.nonce == id }) {
                attempts[index].isClosed = true
            }
        default: break
        }
    }

    /// Asking again about a power-off that may have been executed is not urgent.
    func retryPause(after result: ActionResult) -> Duration? {
        if case .fencePeer(_, _, StallView.reason) = result.action.kind { return .seconds(10) }
        guard case .fencePeer(_, let nonce, _) = result.action.kind, attempts.contains(where: { $0.nonce == nonce })
        else { return nil }
        return .seconds(result.outcome.status == .refused ? 60 : 10)
    }

    mutating func carry(across reboot: UptimeLog.Reboot) {
        for index in attempts.indices { attempts[index].at = reboot.carry(attempts[index].at) }
    }
}
