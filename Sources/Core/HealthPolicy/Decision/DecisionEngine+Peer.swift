import HealthModel

extension DecisionEngine {
    /// What we owe the peers: to switch one off that asked for it, and to lift the standby of one that is off.
    /// - Returns: whether that is the step.
    mutating func serve(_ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision) -> Bool {
        liftAfterFencing(input, view, &decision) || switchOff(input, view, &decision)
    }

    /// The standby outlives the power-off (it is in the nodes section). It is deleted while the node is off, so that
    /// the node can still serve when this one dies.
    private mutating func liftAfterFencing(
        _ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision
    ) -> Bool {
        // It is lifted only with the mark of this request. That a node has left the cluster does not say that it is off:
        // a stopped Pacemaker looks the same.
        for index in state.fenced.indices where !state.fenced[index].standbyLifted {
            let fenced = state.fenced[index]
            guard let node = view.node(named: fenced.node) else {
                // A person has taken it out of the cluster.
                state.fenced[index].standbyLifted = true
                continue
            }
            guard node.standby || node.standbyMark != nil, node.standbyMark?.id == fenced.nonce else {
                state.fenced[index].standbyLifted = true
                continue
            }
            guard !node.online, !node.unclean else { continue }
            guard fenced.succeeded else { continue }
            // What a location of INFINITY binds to it would come back at its boot, whatever its mark says: the standby is left to
            // its own agent, which lifts it when that is gone or nobody else serves.
            let devices = Set(view.resources.filter(\.isFenceDevice).map(\.id))
            let binds = view.constraints.contains {
                $0.kind == .prefer && $0.node == node.name && !devices.isSuperset(of: $0.resources)
            }
            if binds {
                state.fenced[index].standbyLifted = true
                continue
            }
            decision.reason = "\(node.name) is off; its standby is lifted so that it can serve if this node dies"
            act(.liftStandby(node: node.name, markID: fenced.nonce), because: decision.reason, input, &decision)
            if case .act = decision.step { return true }
        }
        return false
    }

    /// What was not seen to succeed is asked of the actuator's record, by the same nonce, and ordered by no such question.
    /// Only where nothing of this node's own is to be done.
    func inquire(_ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision) {
        guard case .wait = decision.step else { return }
        for fenced in state.fenced where !fenced.standbyLifted && !fenced.succeeded {
            guard let node = view.node(named: fenced.node), !node.online, !node.unclean else { continue }
            let kind = Action.Kind.fencePeer(
                node: node.name, nonce: fenced.nonce, reason: PeerStatement.PowerOffRequest.inquiry)
            if let until = retryAfter[Self.retryKey(kind)], input.now < until {
                decision.recheckAt = min(decision.recheckAt ?? until, until)
                continue
            }
            let reason =
                "\(node.name) has left the cluster, and that it is off is not proved; the actuator's record is asked"
            decision.step = .act(Action(kind, reason: reason))
            return
        }
    }

    private mutating func switchOff(
        _ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision
    ) -> Bool {
        guard refusedSince?.isEmpty == false || anyPeerSays({ $0.powerOff != nil }) else { return false }
        for node in view.peers {
            guard let word = peerKnowledge(of: node.name, at: input.now).fresh, let request = word.powerOff else {
                refusedSince?[node.name] = nil
                if node.online, let last = peerKnowledge(of: node.name, at: input.now).statement?.powerOff {
                    decision.alarms.append(
                        "\(node.name) asked to be switched off (\(last.reason)), and its agent is not heard to go on "
                            + "speaking; look at \(node.name), and switch it off by hand if need be: stonith_admin --fence "
                            + node.name)
                }
                continue
            }
            let earlier = state.fenced.last { $0.nonce == request.nonce }
            guard earlier.map(\.mayBeAskedAgain) ?? true else {
                if earlier?.succeeded == false {
                    decision.reason =
                        "\(node.name) asks to be switched off; its one power-off was tried and did not succeed"
                }
                continue
            }
            let keeper = gateKeeper(input, view, source: view.localNode)
            var gate = keeper.answers(to: LadderStep.of(.powerOff).gate) { question in
                switch question {
                case .quorate: keeper.quorate(without: node.name)
                case .selfGreen: stopsBefore(node.name, saying: word, input) ?? selfGreen(input, view)
                case .targetVacated: targetVacated(node, view, request, mode: word.mode)
                case .fencePathProved: gateKeeper(input, view, source: node.name).fencePathProved(to: node.name)
                case .causeNotAnswered: causeNotAnswered(node.name, request.nonce, input)
                default: nil
                }
            }
            if let over = planIsOver(for: request, saying: word, input) { gate.append(over) }
            if gate.isOpen {
                switch stranded(on: node.name, input, view) {
                case .nothing: break
                case .needed(let request):
                    decision.gate = gate
                    decision.step = .preview(request)
                    decision.reason = "Whether anything would run on \(node.name) has to be simulated first"
                    return true
                case .unknown(let message): gate.append(GateAnswer(.targetVacated, .unknown, message))
                case .resources(let names):
                    gate.append(
                        GateAnswer(.targetVacated, .no, "\(names) is stopped, and would run on \(node.name) alone"))
                }
            }
            guard gate.isOpen else {
                let sentence =
                    "\(node.name) asks to be switched off (\(request.reason)); refused: \(gate.closedInWords)"
                (decision.gate, decision.reason) = (gate, sentence)
                decision.basis = .powerOffRequest(node: node.name)
                if refusalIsAnAlarm(gate, node.name, input.now) { decision.alarms.append(sentence) }
                continue
            }
            refusedSince?[node.name] = nil
            decision.gate = gate
            decision.reason = "\(node.name) asked to be switched off: \(request.reason)"
            act(
                .fencePeer(node: node.name, nonce: request.nonce, reason: request.reason), because: decision.reason,
                input, &decision)
            if case .act = decision.step { return true }
        }
        return false
    }

    /// How long a refusal may stand that passes by itself.
    package static let refusalPatience = Duration.seconds(30)

    /// A transition that has yet to end is no reason for an alarm at once: it is asked again in a moment. What stands for
    /// longer is one, whatever the question.
    private mutating func refusalIsAnAlarm(
        _ gate: [GateAnswer], _ node: String, _ now: MonotonicInstant
    ) -> Bool {
        let passing: [GateQuestion] = [.clusterReachable, .noTransition, .targetVacated, .causeStands]
        // By node, not by request: ever new words do not begin anew.
        let since = refusedSince?[node] ?? now
        refusedSince = (refusedSince ?? [:]).merging([node: since]) { first, _ in first }
        // Whether a node is sick that suspects it, its next reading tells.
        let isToLast = gate.closed.contains { answer in
            !passing.contains(answer.question) && !(answer.question == .selfGreen && answer.verdict == .unknown)
        }
        return isToLast || since.age(at: now) > Self.refusalPatience
    }

    /// A sick or unknown node switches nobody off: two sick nodes cannot shoot each other.
    /// Nor does one in standby, which could not serve in the other's place.
    /// - Parameter excused: rules whose findings the node in standby explains: it has stopped its replica, and has this one
    ///   without a peer for as long as it waits for its power-off.
    func selfGreen(
        _ input: DecisionInput, _ view: ClusterView, excusing excused: Set<String> = [ReplicaRules.disconnected]
    ) -> GateAnswer {
        let health = input.assessment.health
        if view.local?.standby == true {
            return GateAnswer(.selfGreen, .no, "this node is itself in standby")
        }
        if input.assessment.suspectsFailure {
            return GateAnswer(.selfGreen, .unknown, "this node suspects that something of its own is failing")
        }
        if staysByThePlan(input, excusing: excused) {
            return GateAnswer(.selfGreen, .yes, "the plan is to stay here, and nothing else speaks against this node")
        }
        let others = input.assessment.findings.filter {
            $0.confidence == .confirmed && $0.severity > .advisory && !excused.contains($0.rule)
        }
        if health == .yellow, input.assessment.complete, others.isEmpty {
            return GateAnswer(.selfGreen, .yes, "this node misses nothing but the replica of the node in standby")
        }
        return GateAnswer(
            .selfGreen, health == .green && input.assessment.complete ? .yes : .no,
            "this node is \(health.rawValue)")
    }

    private func targetVacated(
        _ node: NodeView, _ view: ClusterView, _ request: PeerStatement.PowerOffRequest, mode: String
    ) -> GateAnswer {
        let running = view.resources.filter { !$0.isFenceDevice && $0.nodes.contains(node.name) }.map(\.id)
        guard node.online, !node.unclean else {
            return GateAnswer(.targetVacated, .no, "\(node.name) is not online: fencing it is Pacemaker's own affair")
        }
        // What stands there is of an earlier life.
        guard mode == "act" else {
            return GateAnswer(.targetVacated, .no, "\(node.name) is in mode \(mode), and asks for nothing in it")
        }
        guard node.standby, node.standbyMark?.owner == Self.markOwner, node.standbyMark?.id == request.nonce else {
            return GateAnswer(.targetVacated, .no, "\(node.name) is not in standby with the mark of its request")
        }
        guard running.isEmpty else {
            return GateAnswer(.targetVacated, .no, "\(node.name) still runs \(running.joined(separator: ", "))")
        }
        return GateAnswer(.targetVacated, .yes, "\(node.name) runs nothing and is in standby with its own mark")
    }

    /// Asking again with the same nonce is no second power-off: the actuator's record holds each nonce for one.
    private func causeNotAnswered(_ node: String, _ nonce: String, _ input: DecisionInput) -> GateAnswer {
        let recent = state.fenced.filter {
            $0.node == node && $0.nonce != nonce && $0.at.age(at: input.now, boot: input.boot) < .seconds(3600)
        }
        return GateAnswer(
            .causeNotAnswered, recent.isEmpty ? .yes : .no,
            recent.isEmpty
                ? "no power-off of \(node) in the last hour"
                : "\(node) was switched off at our hand less than an hour ago")
    }
}
