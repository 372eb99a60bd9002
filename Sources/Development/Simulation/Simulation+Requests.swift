internal import AgentCore
internal import ClusterModel
internal import HealthModel
internal import HealthPolicy

/// What the actuator does for an agent: read, preview, write and read back, and refuse what needs no judgement.
extension Simulation {
    private static let timeout: Reply = .failed(RequestFailure(code: "timeout", message: "no answer"))

    func begin(_ request: Request, _ id: RequestID, _ agent: NodeAgent) {
        let node: Int = agent.node
        let answers: Bool = machines[node].clusterAnswers
        switch request {
        case .observe where answers:
            let (view, facts) = look(from: node)
            agent.schedule(.view(id, view, facts), after: delay(20...90, node))
        case .revision where answers: agent.schedule(.reply(id, .revision(revision)), after: delay(5...20, node))
        case .observe, .revision:
            agent.schedule(.reply(id, mutation?.oldView(of: agent) ?? Self.timeout), after: 5 * .second)
        case .preview(let wish):
            let preview: PlacementPreview? = answers && !machines[node].previewFails ? simulate(wish, on: node) : nil
            // Maintenance or a loss of quorum that began since the view hides every move, as a change after the preview does.
            checker.nodes[node].previewedAt = sides[node].cib.maintenance || !sides[node].quorate ? -1 : changes
            let reply: Reply = preview.map { .preview(mutation?.preview($0, agent, self) ?? $0) } ?? Self.timeout
            agent.schedule(.reply(id, reply), after: delay(60...140, node))
        case .repair(let decision):
            checker.requested(decision.repair, agent, self)
            agent.schedule(.completed(id, request), after: delay(30...180, node))
        case .upkeep:
            agent.schedule(
                .reply(id, .outcome(ActionOutcome(status: .confirmed, message: "", finishedAt: instant(node)))),
                after: .millisecond)
        case .save: agent.schedule(.completed(id, request), after: random.milliseconds(1...10))
        case .state(let written, let action):
            if let action { checker.requested(action, agent, self) }
            let statement: PeerStatement = mutation?.statement(written) ?? written
            checker.said(statement, agent, self)
            let takes: SimulatedTime = random.milliseconds(machines[node].clusterIsSlow ? 300...2000 : 8...60)
            if answers { write(.statement(statement), node, after: takes) }
            agent.schedule(.completed(id, request), after: answers ? takes + random.milliseconds(8...40) : 5 * .second)
        case .perform(let action, let byOperator):
            if byOperator {
                checker.requestedByPerson(action, agent, self)
            } else {
                checker.requested(action, agent, self)
            }
            if case .fencePeer(let target, let nonce, let reason) = action.kind {
                agent.fencing = (id, action)
                if SharedCause.isOne(reason) { shedRequests.insert(nonce) }
                return requestFencing(
                    of: target, nonce: nonce, isInquiry: reason == PeerStatement.PowerOffRequest.inquiry, agent)
            }
            let takes: SimulatedTime = delay(30...180, node)
            if answers, !writePreferences(for: action, agent) {
                let outcome = ActionOutcome(status: .failed, message: "planned again", finishedAt: instant(node))
                checker.orderFailed(action, node)
                return agent.schedule(.reply(id, .outcome(outcome)), after: takes)
            }
            // A level is on its way to the attribute manager before its read-back.
            if let value = action.kind.publishedLevel?.wireValue, answers, machines[node].attributeManagerRuns {
                write(.health(value), node, after: takes / 2)
            }
            agent.schedule(.completed(id, request), after: takes)
        }
    }

    func result(of request: Request, _ agent: NodeAgent) -> Reply {
        let node: Int = agent.node
        switch request {
        case .save(let state):
            checker.nodes[node].isUnsaved = machines[node].diskIsFull && disks[node]?.decision != state.decision
            guard !machines[node].diskIsFull else { return .failed(RequestFailure(code: "full", message: "no space")) }
            disks[node] = state
            return .saved
        case .state(let statement, let action):
            guard machines[node].clusterAnswers, case .said(let own, _) = sides[node].attributes[node].statement,
                own.seq == statement.seq, own.boot == agent.boot
            else { return Self.timeout }
            if mutation == .announcesBlindly, action != nil { return .statements(Mutation.knownStatements(agent)) }
            // All statements at one point of the attribute manager's order.
            let texts: [ClusterSide.StatementText] = sides[node].attributes.map(\.statement)
            checker.heard(texts, node)
            return .statements(received(texts, by: agent))
        case .perform(let action, _): return .outcome(outcome(of: action, agent))
        case .repair(let decision): return .outcome(perform(decision.repair, on: node))
        case .observe, .revision, .preview, .upkeep: return Self.timeout
        }
    }

    func received(_ texts: [ClusterSide.StatementText], by agent: NodeAgent) -> [ReceivedStatement] {
        texts.enumerated().map { other, text in
            ReceivedStatement(
                node: name(other), reading: mutation?.reading(other, agent, self, text.reading) ?? text.reading)
        }
    }

    private func delay(_ range: ClosedRange<Int>, _ node: Int) -> SimulatedTime {
        guard machines[node].clusterAnswers else { return 5 * .second }
        return random.milliseconds(range) + (machines[node].clusterIsSlow ? random.milliseconds(500...3000) : 0)
    }

    private func write(_ content: AttributeMessage.Content, _ node: Int, after delay: SimulatedTime) {
        send(AttributeMessage(node: node, content: content, saidAt: now, boot: machines[node].boot), after: delay)
    }

    // MARK: - Writing

    /// - Returns: false if the action needs a plan, and the configuration has changed since that was made.
    private func writePreferences(for action: Action, _ agent: NodeAgent) -> Bool {
        if case .standby = action.kind, let plan = agent.standbyPlan.take(), let preferences = plan.preferences {
            guard plan.epoch == sides[agent.node].cib.epoch else { return false }
            changeCIB(on: agent.node) { $0.preferences = preferences }
        }
        let level: HealthLevel? = action.kind.publishedLevel
        guard level != nil || action.kind == .updatePreferences else { return true }
        guard let plan = agent.plans.removeValue(forKey: level) else { return level?.isEvacuation == false }
        let isDropped: Bool = mutation == .dropsNeededPreferences && level?.isEvacuation == false
        guard let preferences = isDropped ? [] : plan.preferences else { return true }
        guard plan.epoch == sides[agent.node].cib.epoch else { return false }
        if mutation == .keepsPreferences, level?.isEvacuation != true { return true }
        checker.preferencesChange(to: preferences, isMove: action.kind.isMove, agent, self)
        changeCIB(on: agent.node) { $0.preferences = preferences }
        return true
    }

    private func outcome(of action: Action, _ agent: NodeAgent) -> ActionOutcome {
        let node = agent.node
        let instant = instant(node)
        func ended(_ status: ActionOutcome.Status, _ message: String = "") -> ActionOutcome {
            ActionOutcome(status: status, message: message, finishedAt: instant)
        }
        guard machines[node].clusterAnswers, machines[node].isUp else { return ended(.unconfirmed, "no answer") }
        switch action.kind {
        case .move(let level), .publish(let level):
            let value: Int = level.wireValue
            let stands = sides[node].attributes[node].health == .integer(value)
            if stands { agent.publishedValue = value }
            return stands ? ended(.confirmed) : ended(.unconfirmed, "not read back")
        case .updatePreferences: return ended(.confirmed)
        case .recordPermanentHealth(let value):
            if mutation != .dropsPermanentMark || value == HealthLevel.unmarked.wireValue {
                changeCIB(on: node) { $0.permanent[node] = .integer(value) }
            }
            return ended(.confirmed)
        case .standby(let target, let mark):
            guard let target = Scenario.index(of: target) else { return ended(.refused) }
            if let standing = sides[node].cib.standby[target],
                standing.mark?.owner != StandbyMark.agentOwner || mark.owner != StandbyMark.agentOwner
            {
                return ended(.refused, "in standby already")
            }
            let side = sides[node]
            let others = (0..<nodeCount).contains { other in
                other != target && side.members.contains(other) && !side.unclean.contains(other)
                    && side.cib.standby[other] == nil
            }
            guard others || mutation == .standbyWithoutOthers else {
                return ended(.refused, "no other node would serve")
            }
            changeCIB(on: node) { $0.standby[target] = .marked(mark) }
            checker.standbyWritten(target, by: node, self)
            return ended(.confirmed)
        case .liftStandby(let target, let id):
            guard let target = Scenario.index(of: target) else { return ended(.refused) }
            guard let standing = sides[node].cib.standby[target] else { return ended(.already) }
            guard standing.mark?.id == id || mutation == .liftsForeignStandby else {
                return ended(.refused, "another's standby")
            }
            checker.standbyLifted(target, standing, agent, self)
            let kept: [ClusterModel.Preference] = model(asSeenBy: node).applying(.unstandby(node: name(target)))
                .preferences
            changeCIB(on: node) { ($0.standby[target], $0.preferences) = (nil, kept) }
            return ended(.confirmed)
        case .stopWorkload(let mark):
            changeCIB(on: node) { cib in
                cib.standby = cib.standby.map {
                    $0 == nil || $0?.mark?.owner == StandbyMark.agentOwner ? .marked(mark) : $0
                }
            }
            return ended(.confirmed)
        case .resumeWorkload:
            changeCIB(on: node) { $0.standby = $0.standby.map { $0?.mark?.owner == StandbyMark.upsOwner ? nil : $0 } }
            return ended(.confirmed)
        case .powerOnPeer(let target, _):
            guard let target = Scenario.index(of: target), machines[target].device == .works else {
                return ended(.failed)
            }
            return ended(powerOn(target, machines[target].token) ? .confirmed : .already)
        case .announce, .withdraw, .requestPowerOff, .withdrawPowerOffRequest, .fencePeer, .retryMigration, .banGuests:
            return ended(.refused)
        }
    }

    /// The actuator's own check on its own reading, its record, then the fencer.
    func requestFencing(of target: String, nonce: String, isInquiry: Bool, _ agent: NodeAgent) {
        guard let target = Scenario.index(of: target) else { return }
        let side = sides[agent.node]
        // For a cause that had its power-off only what became of it.
        if let asked = ledgers[agent.node][nonce], mutation?.switchesOffActuatorChecks != true {
            let slot = fences.lastIndex { $0.target == target && $0.result == .success && $0.startedAt >= asked }
            let isGone = !side.members.contains(target)
            queue.add(
                .fenced(node: agent.node, life: agent.life, slot: isGone ? slot ?? -1 : -1), at: now + 50 * .millisecond
            )
            return
        }
        // An inquiry orders nothing.
        guard !isInquiry || mutation?.switchesOffActuatorChecks == true else {
            queue.add(.fenced(node: agent.node, life: agent.life, slot: -1), at: now + 50 * .millisecond)
            return
        }
        let workload = resources.contains { !$0.everywhere && $0.active.contains(target) }
        let permitted =
            mutation?.switchesOffActuatorChecks == true
            || side.quorate && side.members.contains(target) && !side.cib.maintenance
                && side.cib.standby[target]?.mark?.id == nonce && !workload
                && ledgers[agent.node][nonce] == nil && machines[agent.node].clusterAnswers
        guard permitted else {
            queue.add(.fenced(node: agent.node, life: agent.life, slot: -1), at: now + 50 * .millisecond)
            return
        }
        ledgers[agent.node][nonce] = now
        startFence(of: target, by: agent.node, requester: agent.node)
    }

    func fencingEnded(_ node: Int, _ life: Int, _ slot: Int) -> Bool {
        guard let agent = agent(node, life: life, .fenced(node: node, life: life, slot: slot)),
            let (id, action) = agent.fencing
        else { return false }
        var status: ActionOutcome.Status =
            slot < 0 ? .refused : fences[slot].result == .success ? .confirmed : .failed
        agent.fencing = nil
        if case .fencePeer(let target, let nonce, _) = action.kind {
            if mutation == .departureCountsAsOff, status == .refused, let target = Scenario.index(of: target),
                !sides[node].members.contains(target)
            {
                status = .already
            }
            checker.fenceAnswered(nonce, status, node, granted: ledgers[node][nonce] != nil)
        }
        agent.send(.reply(id, .outcome(ActionOutcome(status: status, message: "", finishedAt: instant(node)))))
        return true
    }
}
