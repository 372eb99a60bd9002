internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// Starts and ends the nodes' daemons.
extension Simulation {
    func agentStarts(_ node: Int, _ boot: Int) -> Bool {
        guard machines[node].isUp, machines[node].boot == boot, agents[node] == nil else { return false }
        lives += 1
        var decision = scenario.profile.decision
        var assessing = AssessorConfiguration()
        if scenario.hasUPS { assessing.resumeCharge = 50 }
        decision.allowForReadings(validFor: assessing.readingTimeToLive)
        mutation?.configure(&decision, &assessing)
        var stored: StoredState = disks[node].map { .loaded(mutation?.remembered($0) ?? $0) } ?? .none
        if checker.stateWasLost(node), mutation != .forgetsThatItForgets {
            stored = .unreadable(error: "I/O error", damage: nil)
        }
        let machine: AgentStateMachine = AgentStateMachine(
            settings: AgentSettings(
                mode: scenario.mode, watchInterval: .nanoseconds(scenario.profile.watch),
                heartbeatInterval: .nanoseconds(scenario.profile.heartbeat), decision: decision),
            run: AgentRun(boot: "\(name(node))-\(boot)", release: "1", noncePrefix: "\(node).\(lives)."),
            stored: stored,
            assessor: Assessor(configuration: assessing, memory: stored.state.assessor),
            at: Moment(instant(node), wall: Double(wall(node))), hooks: hooks(node))
        let agent: NodeAgent = NodeAgent(node: node, life: lives, machine: machine, in: self)
        agents[node] = agent
        // Of a reader that is new everything is asked anew.
        machines[node].hardware.probeRestarted()
        checker.agentStarted(agent, self)
        note("the agent on \(name(node)) starts")
        agent.schedule(.heartbeat, after: 10 * .millisecond)
        agent.send(.started)
        agent.send(.wake)
        return true
    }

    func agentDies(_ node: Int) {
        guard agents[node] != nil else { return }
        let before = changes
        defer { checker.agentDied(node, changesBefore: before, self) }
        agents[node] = nil
        note("the agent on \(name(node)) dies")
        if mutation == .cleansUpOnExit {
            for other in 0..<nodeCount { sides[other].attributes[node].health = .absent }
            changed()
            wantsSchedule(sides[node].members.first ?? node)
        }
    }

    /// The agent that an event is for, unless it is another's, or it hangs: then the event waits.
    func agent(_ node: Int, life: Int, _ event: Event) -> NodeAgent? {
        guard let agent = agents[node], agent.life == life else { return nil }
        guard agent.hungUntil <= now else {
            queue.add(event, at: agent.hungUntil)
            return nil
        }
        return agent
    }

    func command(_ command: OperatorCommand, on node: Int) { agents[node]?.schedule(.command(command), after: 0) }

    func undrain(_ node: Int) {
        command(.cluster(.undrain(node: name(node), owner: "operator", isDryRun: false)), on: node)
    }

    func drain(_ target: Int, _ mark: StandbyMark, on node: Int) {
        command(.cluster(.drain(node: name(target), mark: mark, options: DrainOptions(), isDryRun: false)), on: node)
    }

    /// Plants the bug, or else makes every decision twice (I9).
    private func hooks(_ node: Int) -> AgentStateMachine.Hooks {
        var hooks: AgentStateMachine.Hooks = AgentStateMachine.Hooks()
        if let mutation, mutation != .undecided {
            (hooks.step, hooks.planInput) = (mutation.decide, mutation.opened)
            hooks.repairInput = mutation.repairInput
            return hooks
        }
        hooks.step = { [unowned self] engine, input in
            var twin: DecisionEngine = engine
            let decision: Decision = engine.step(input)
            checker.compare(twin.step(mutation?.stirred(input) ?? input), decision, node, self)
            return decision
        }
        return hooks
    }

    static func words(_ action: Action) -> String {
        "\(action.kind.word) \(action.kind.value)\(action.movesWorkload ? " (a move)" : "")"
    }
}
