package import HealthModel

extension DecisionEngine {
    /// From "the workload must leave" to the next step: gate, announcement, publication, and what follows it.
    mutating func evacuate(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, _ choice: LadderChoice, value: Int,
        _ decision: inout Decision
    ) {
        if case .integer(let published) = local.transientHealth, published <= value {
            if !state.held.isEvacuation {
                // Published by an earlier life of this agent: take it over.
                state.held = .evacuate
                state.evacuateValue = published
                state.evacuatedAt = DecisionState.Stamp(boot: input.boot, at: input.now, node: view.localNode)
            }
            decision.held = state.held
            settleEvacuated(input, view, local, choice, &decision)
            return
        }
        if waitsAside(input, view, local, &decision) { return }
        guard !staysInUse(choice, view) else {
            _ = rewritesLostValue(input, view, local, &decision)
            return
        }
        let workload = Self.workload(on: view.localNode, in: view)
        let keeper = gateKeeper(input, view, source: view.localNode)
        let preview = preview(.health(node: view.localNode, value: value), input)
        let ahead = value <= RungValue.evacuateAhead
        decision.gate = evacuationGate(
            keeper, input, workload: workload, choice, ahead: ahead,
            begins: !state.held.isEvacuation || !workload.isEmpty, preview: preview)
        if decision.gate.isOpen, case .needed(let request) = preview {
            decision.step = .preview(request)
            decision.reason = "Where everything would go has to be simulated first"
            return
        }
        var aside: String?
        if !decision.gate.isOpen, choice.rung.isEvacuation, choice.consolidatesOn == nil {
            if let gate = gateForStandby(keeper, preview, input, &decision) {
                decision.gate = gate
                aside = choice.causes.first?.rule ?? "evacuation"
                if decision.wanted == .evacuate { decision.wanted = .standby }
            } else if case .preview = decision.step {
                return
            } else if decision.gate.closed.map(\.question) == [.everythingMoves], case .ready(let preview) = preview {
                // Not everything can leave: the value moves the rest.
                let partial = PlacementCheck(preview, keeper).answers(tolerating: .stays)
                decision.gate = decision.gate.filter { $0.question != .everythingMoves } + partial
            }
        }
        guard decision.gate.isOpen else {
            closed(input, view, local, choice, workload: workload, &decision)
            return
        }
        announceOrPublish(input, view, value: value, moves: !workload.isEmpty, aside: aside, &decision)
    }

    /// A node that carries nothing may be marked without a target for its workload; a node that does must pass it all.
    ///
    /// - Parameter begins: a move would begin, which nothing that is getting better may cause.
    func evacuationGate(
        _ keeper: GateKeeper, _ input: DecisionInput, workload: [ResourceView], _ choice: LadderChoice, ahead: Bool,
        begins: Bool, preview: PreviewAnswer
    ) -> [GateAnswer] {
        var keeper = keeper
        let isOrderedAgain = choice.rung.isEvacuation && state.unseenMove != nil
        if isOrderedAgain { keeper.state.moves.removeAll { !$0.isSeen } }
        let step = choice.consolidatesOn == nil ? LadderStep.of(.evacuate) : LadderStep.consolidation
        // What both nodes suffer from ends no evacuation: a value that a boot took away is written again.
        let ofEmpty = step.gateOfEmpty.filter { $0 != .notEnvironment || !state.held.isEvacuation }
        var answers = keeper.answers(to: workload.isEmpty ? ofEmpty : step.gate) { question in
            switch question {
            case .peerBetter where choice.consolidatesOn != nil: keeper.maySurvive()
            // The environment costs few points, so the scores say nothing about it.
            case .peerBetter where choice.isForEnvironment: keeper.peerWell()
            case .peerBetter: keeper.peerBetter(than: input.assessment, ahead: ahead)
            case .notEnvironment: keeper.notEnvironment(choice.causes, own: input.assessment)
            default: nil
            }
        }
        if begins || isOrderedAgain, choice.rung.isEvacuation,
            let cause = choice.causes.first, choice.causes.allSatisfy({ $0.isReceding == true })
        {
            answers.append(
                GateAnswer(
                    .causeStands, .no, "the newest reading of \(cause.component.name) was a good one",
                    ageMilliseconds: cause.lastSeen.age(at: input.now).wholeMilliseconds))
        }
        // Not simulated while another answer is no: it would cost a scheduler run and change nothing.
        guard answers.isOpen else { return answers }
        switch preview {
        case .needed: break
        case .failed(let message): answers.append(GateAnswer(.everythingMoves, .unknown, message))
        case .ready(let preview): answers += PlacementCheck(preview, keeper).answers()
        }
        return answers
    }

    /// The gate is shut: say why, take back an announcement, and at least keep new resources away.
    private mutating func closed(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, _ choice: LadderChoice,
        workload: [ResourceView], _ decision: inout Decision
    ) {
        let shut = decision.gate.closedInWords
        if let announced, !announced.published {
            decision.reason = "The announced move is taken back: \(shut)"
            decision.step = .act(Action(.withdraw, reason: decision.reason))
            return
        }
        // What was published does not stand any more, and what is to follow is announced anew.
        announced = nil
        let names = workload.map(\.id).joined(separator: ", ")
        let causes = choice.causes.map(\.id).joined(separator: ", ")
        decision.reason =
            names.isEmpty ? "Not marked as evacuated: \(shut)" : "\(names) cannot be moved away now: \(shut)"
        // Without workload too, where a power-off is to follow: no other alarm speaks of what keeps it from being asked for.
        if (!workload.isEmpty || !choice.dangerous.isEmpty) && choice.rung.isEvacuation && !decision.gate.isReceding {
            let isPacedOnly = decision.gate.closed.allSatisfy { [.moveInterval, .budget].contains($0.question) }
            let remedy =
                isPacedOnly && !choice.dangerous.isEmpty
                ? "; it can corrupt data meanwhile, and forewarn drain \(view.localNode) does not wait" : ""
            decision.alarms.append(
                "\(view.localNode) is sick (\(causes)) and "
                    + (names.isEmpty ? "is not marked as evacuated: \(shut)" : decision.reason) + remedy)
        }
        if givesWay(input, view, local, &decision) || rewritesLostValue(input, view, local, &decision) { return }
        if !state.held.isEvacuation, local.transientHealth != .integer(RungValue.avoid) {
            publishMild(.avoid, input, view, local, &decision)
        }
    }

    /// Two nodes that publish within 0.1 s of each other make services stop and restart in place. So an intent is
    /// announced in a private attribute first and read back with the peer's. attrd applies a write when it comes back in
    /// the cluster's one order of messages, so of two intents at least the later writer sees both.
    ///
    /// - Parameter aside: standby is what moves it, for this reason; nil: the value itself.
    mutating func announceOrPublish(
        _ input: DecisionInput, _ view: ClusterView, value: Int, moves: Bool, aside: String?,
        _ decision: inout Decision
    ) {
        func publication(_ nonce: String) -> Action.Kind {
            guard let aside else { return .publishHealth(value: value) }
            let mark = StandbyMark(owner: Self.markOwner, reason: aside, since: input.wall, until: nil, id: nonce)
            return .standby(node: view.localNode, mark: mark)
        }
        // The peer does not count the same move twice.
        let nonce = state.unseenMove?.nonce ?? input.nonce
        let rivals = view.peers.compactMap { node -> (String, PeerStatement)? in
            guard let word = peerKnowledge(of: node.name, at: input.now).fresh, word.intent != nil else { return nil }
            return (node.name, word)
        }
        guard let standing = announced, standing.intent.value == value else {
            if let backOffUntil, input.now < backOffUntil {
                decision.reason = "The peer goes first"
                decision.recheckAt = backOffUntil
                return
            }
            // One that has published does not take its intent back: ours would be announced and withdrawn for as long as it stands.
            if let (name, _) = rivals.first(where: { $0.1.rung.isEvacuation && $0.1.intent?.nonce == yieldedTo }) {
                decision.reason = "The evacuation of \(name) is still under way"
                if decision.wanted == .powerOff {
                    decision.alarms.append(
                        "\(view.localNode) is to be switched off, and is not marked as evacuated until that of \(name) has ended; "
                            + "crm_mon -rfj shows what hangs")
                }
                return
            }
            decision.reason = "Everything that runs here is to move to the peer"
            let publication = publication(nonce)
            guard !isPutOff(publication, at: input.now) else {
                // Nothing is announced that may not follow yet: this says only when it is due.
                act(publication, because: decision.reason, counts: moves, input, &decision)
                return
            }
            let intent = PeerStatement.Intent(nonce: nonce, value: value, moves: moves)
            act(.announce(intent), because: decision.reason, input, &decision)
            return
        }
        guard !rivals.isEmpty else {
            let causes =
                decision.causes.isEmpty ? "what it is recovering from" : decision.causes.joined(separator: ", ")
            decision.reason =
                moves
                ? "Evacuating\(aside == nil ? "" : " by standby") because of \(causes)"
                : "Marked as evacuated because of \(causes)"
            act(publication(standing.intent.nonce), because: decision.reason, counts: moves, input, &decision)
            return
        }
        let own = (input.assessment.score?.points ?? 0, view.localNode)
        let first = rivals.allSatisfy { own < ($0.1.score ?? 0, $0.0) }
        guard first, standing.rounds < 3 else {
            decision.reason = "\(rivals.map(\.0).joined(separator: ", ")) announced a move at the same time"
            yieldedTo = rivals.first?.1.intent?.nonce
            decision.step = .act(Action(.withdraw, reason: decision.reason))
            return
        }
        decision.reason = "Waiting for \(rivals.map(\.0).joined(separator: ", ")) to take its intent back"
        let due = standing.at.advanced(by: configuration.intentSettle)
        if input.now < due {
            decision.recheckAt = due
        } else {
            act(.announce(standing.intent), because: decision.reason, input, &decision)
        }
    }

    /// The workload that is active on a node.
    package static func workload(on node: String, in view: ClusterView) -> [ResourceView] {
        view.resources.filter { $0.isWorkload && $0.nodes.contains(node) }
    }

    // MARK: - After the publication

    /// A peer that announces now would publish at almost the same moment: our intent stands for as long as that.
    private mutating func endAnnouncement(_ input: DecisionInput, _ decision: inout Decision) {
        if let due = announced?.publishedAt?.advanced(by: configuration.intentSettle), input.now < due {
            decision.recheckAt = due
        } else {
            announced = nil
        }
    }

    private mutating func settleEvacuated(
        _ input: DecisionInput, _ view: ClusterView, _ local: NodeView, _ choice: LadderChoice,
        _ decision: inout Decision
    ) {
        let remaining = Self.workload(on: view.localNode, in: view).map(\.id)
        let dangerous = choice.dangerous
        if remaining.isEmpty {
            endAnnouncement(input, &decision)
            // Where it took a standby although the value stood: nothing comes back any more when that ends.
            if state.held == .standby, view.transition == .idle { state.held = .evacuate }
            decision.held = state.held
            decision.reason = "Evacuated; nothing but fence devices and clone instances runs here"
        } else {
            let names = remaining.joined(separator: ", ")
            decision.reason = "Evacuated; still here: \(names)"
            let pins = PinnedWorkload(on: view.localNode, in: view)
            let pinned = remaining.compactMap { name in pins.reason(for: name).map { "\(name), because \($0)" } }
            if !pinned.isEmpty, choice.rung.isEvacuation {
                decision.alarms.append(
                    "\(view.localNode) is only partly evacuated and keeps running \(pinned.joined(separator: "; ")). "
                        + (dangerous.isEmpty ? "" : "It can corrupt data and is not powered off meanwhile. ")
                        + "To stop what is pinned: forewarn drain \(view.localNode) --allow-stop")
            }
            if !Self.isServed(without: view.localNode, in: view) {
                announced = nil
                decision.alarms.append(
                    "\(view.localNode) should be empty and runs \(names), because no other node can serve; bring one back"
                )
            } else if pinned.count == remaining.count {
                decision.reason = "Partly evacuated; pinned here: \(names)"
                endAnnouncement(input, &decision)
            } else if movesWhatCameBack(input, view, local, choice, &decision) {
                return
            } else if choice.rung.isEvacuation, isLate(.evacuate, after: evacuationAge(input) - view.migrationAllowance)
            {
                // A node that is well again and waits out its dwell has nothing that must leave.
                announced = nil
                decision.alarms.append(overdueAlarm(names, behind: decision.gate, input, view))
            }
        }
        let permanent =
            dangerous.isEmpty && !isMarked(local) ? RungValue.permanentAtRest : RungValue.permanentDangerous
        if local.permanentHealth != .integer(permanent) {
            let why = dangerous.isEmpty ? "no dangerous finding is latched" : "\(dangerous[0].id) must outlive a reboot"
            act(.recordPermanentHealth(value: permanent), because: why, input, &decision)
            return
        }
        guard remaining.isEmpty else {
            // It serves after all: a reboot is no answer to what was not asked.
            state.putOff = nil
            _ = givesWay(input, view, local, alsoWithoutReplica: dangerous.isEmpty && !isMarked(local), &decision)
            return
        }
        let calling = dangerous + (choice.consolidatesOn == nil ? [] : choice.causes)
        if let cause = calling.first(where: { !state.answeredCauses.contains($0.id) }) {
            prepareForPowerOff(cause, input, view, local, &decision)
            state.powerOff?.answers(calling)
            state.putOff?.answers(calling)
        } else if let own = state.powerOff {
            act(
                .withdrawPowerOffRequest, because: "\(own.cause) no longer calls for a power-off", input, &decision)
        } else {
            if let cause = dangerous.first {
                decision.alarms.append(
                    "\(view.localNode) was to be switched off for \(cause.id), has been started since, and runs with it; nothing is "
                        + "moved there until it was repaired and forewarn clear \(view.localNode) was run")
            }
            _ = liftOwnStandby(local, input, view, &decision)
        }
    }
}
