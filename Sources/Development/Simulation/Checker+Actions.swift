internal import ClusterModel
internal import HealthModel
internal import HealthPolicy

/// Each request to the cluster, at the moment when it is made.
extension Checker {
    mutating func requested(_ action: Action, _ agent: NodeAgent, _ world: Simulation) {
        guard violation == nil else { return }
        require(
            agent.mode == .act, "I9",
            "\(agent.name) acts in mode \(agent.mode): \(Simulation.words(action))", world)
        switch action.kind {
        case .updatePreferences: _ = facts(agent, world)
        case .announce(let intent):
            (nodes[agent.node].nonce, nodes[agent.node].claimsUrgency) = (intent.nonce, intent.urgent == true)
        case .withdraw, .withdrawPowerOffRequest: break
        case .move(let level):
            if level == .evacuate, nodes[agent.node].facts?.urgent.contains(agent.node) == true,
                LadderChoiceFacts.isWell(agent), !action.countsAsMove
            {
                endOfUrgency(agent, world)
            } else {
                evacuation(.move(node: agent.name, level: level), agent, world)
            }
        case .publish(let level): mild(level, agent, world)
        case .recordPermanentHealth(let value):
            require(
                value == HealthLevel.unmarked.wireValue || value == HealthLevel.marked.wireValue, "I1",
                "\(agent.name) writes the permanent value \(value)", world)
            if value > HealthLevel.marked.wireValue {
                require(
                    !nodes[agent.node].danger, "I6",
                    "\(agent.name) lifts the mark of a dangerous finding that nobody cleared", world)
            }
        case .standby(let target, _) where action.countsAsMove:
            require(target == agent.name, "I6", "\(agent.name) evacuates \(target)", world)
            evacuation(.standby(node: agent.name), agent, world)
        case .standby(let target, _): standby(target, agent, world)
        case .liftStandby(let target, let id): lift(target, id, agent, world)
        case .retryMigration, .banGuests: fail("I2", "\(agent.name) migrates in a cluster without guests", world)
        case .stopWorkload, .resumeWorkload, .powerOnPeer:
            _ = facts(agent, world)
            if let why = powerPlan.objection(to: action.kind, agent, isHeld: nodes[agent.node].held, world) {
                fail("I2", "\(agent.name) orders \(Simulation.words(action)), but \(why)", world)
            }
        case .requestPowerOff: powerOffRequest(agent, world)
        case .fencePeer(let target, let nonce, let reason):
            fence(target, nonce, isInquiry: reason == PeerStatement.PowerOffRequest.inquiry, agent, world)
        }
    }

    /// Only an evacuation may move something.
    mutating func preferencesChange(
        to preferences: [ClusterModel.Preference], isMove: Bool, _ agent: NodeAgent, _ world: Simulation
    ) {
        guard !isMove, nodes[agent.node].previewedAt == world.changes else { return }
        require(
            movesNothing(world.placement(asSeenBy: agent.node, change: nil, preferences), agent.node, world), "I3",
            "\(agent.name) changes its preferences, which moves something", world)
    }

    /// An order that wrote nothing is no move.
    mutating func orderFailed(_ action: Action, _ node: Int) {
        guard violation == nil, action.kind.isMove || action.countsAsMove else { return }
        if evacuations.popLast()?.loaded == true { forgetLastMove(of: node) }
    }

    /// What is on its way somewhere else already does not count.
    private func movesNothing(_ after: [Int], _ node: Int, _ world: Simulation) -> Bool {
        zip(world.resources, zip(world.placement(asSeenBy: node), after)).allSatisfy { resource, places in
            !resource.active.contains(max(0, places.0)) || places.0 < 0 || places.0 == places.1
        }
    }

    // MARK: - Levels

    /// A healthy node goes from the urgent level to that of any evacuation.
    private mutating func endOfUrgency(_ agent: NodeAgent, _ world: Simulation) {
        guard facts(agent, world) != nil, nodes[agent.node].previewedAt == world.changes else { return }
        let after: [Int] = world.placement(asSeenBy: agent.node, change: .move(node: agent.name, level: .evacuate))
        require(
            movesNothing(after, agent.node, world), "I3", "\(agent.name) ends its urgency, which moves something", world
        )
    }

    /// By preferences, or by standby where none moves anything.
    private mutating func evacuation(_ change: PreviewRequest, _ agent: NodeAgent, _ world: Simulation) {
        let node = agent.node
        guard let facts = facts(agent, world) else { return }
        let workload = facts.loaded.contains(node)
        let name = agent.name
        var ahead = agent.assessment.findings.contains { $0.consequence == .imminentStop }
        mustLeaveOne(change, "the evacuation", agent, world)
        if let level = change.level { ahead = ahead && level <= .urgent }
        // Cause.
        let record = nodes[node]
        let cause = record.danger || record.evacuated || hasConfirmedCause(node, world) || mayConsolidate(node, world)
        require(cause, "I2", "\(name) evacuates, and no fresh and repeated reading calls for it", world)
        // The cluster.
        require(facts.quorate, "I2", "\(name) evacuates without quorum", world)
        require(!facts.maintenance, "I6", "\(name) evacuates in maintenance mode", world)
        require(facts.idle, "I3", "\(name) evacuates into a running transition", world)
        require(!record.held, "I6", "\(name) evacuates against an operator's hold", world)
        peersAreFresh(agent, receivers(of: change, agent, world), ahead: ahead, workload: workload, world)
        if workload { move(change, facts, agent, world) }
        apart(node, workload, world)
        evacuations.append((world.now, node, workload))
        nodes[node].evacuated = true
    }

    private mutating func move(_ change: PreviewRequest, _ facts: ClusterFacts, _ agent: NodeAgent, _ world: Simulation)
    {
        let node = agent.node
        let name = agent.name
        let others = (0..<scenario.nodes).filter { $0 != node && !facts.standby.contains($0) }
        require(!others.isEmpty, "I1", "\(name) evacuates while all others are in standby", world)
        if scenario.nodes > 2, !facts.evacuated.contains(node) {
            // An urgent move may use a node that is healthy again.
            let evacuated: Int = (0..<scenario.nodes).count {
                facts.evacuated.contains($0)
                    && !(nodes[node].isUrgent && [.green, .yellow].contains(nodes[node].heard[$0]?.health))
            }
            require(
                evacuated * 2 < scenario.nodes, "I3",
                "\(name) evacuates, and half of the nodes are evacuated", world)
        }
        for other in receivers(of: change, agent, world) {
            require(
                facts.online.contains(other), "I1", "\(name) evacuates while \(Scenario.name(other)) cannot serve",
                world)
        }
        if !facts.proved.contains(node) { world.coverage.reached("move without fencing") }
        linkMove(to: receivers(of: change, agent, world), agent, world)
        require(
            facts.proved.contains(node) || nodes[node].isUrgent, "I7", "\(name) evacuates, and nobody can fence it",
            world)
        require(
            !(scenario.replicated && world.isResyncing && resyncIsOld(world)
                && world.resources[0].active.contains(node)),
            "I7",
            "\(name) evacuates onto a replica that is not in sync", world)
        let senses = nodes[node].senses
        require(
            !senses[Hardware.Probe.disk.rawValue].isResyncing, "I7",
            "\(name) evacuates, and the last word of its replica is that it is out of sync", world)
        require(
            !senses[Hardware.Probe.nic.rawValue].replicationLinkIsLost
                || senses[Hardware.Probe.disk.rawValue].readAt == .never, "I7",
            "\(name) evacuates, and has seen its replica and that the link of it is down", world)
        if nodes[node].previewedAt == world.changes {
            let after = world.placement(asSeenBy: node, change: limited(change, agent))
            let here = after.indices.filter { world.resources[$0].active.contains(node) }
            require(
                here.isEmpty || here.contains { after[$0] != node }, "I1",
                "\(name) evacuates, and nothing can leave it", world)
            // What ran on a node that died a moment ago is still there for all that anybody knows.
            for (index, target) in after.enumerated() where !isLostUnnoticed(world.resources[index], node, world) {
                let active = world.resources[index].active
                // What cannot leave may keep running here.
                let fits = target < 0 ? active.isEmpty : active.contains(node) || active.contains(target)
                require(
                    fits, "I1", "\(name) evacuates, and \(world.resources[index].name) does not find its place", world)
            }
        }
        // An order of which nothing came is given again, and is one move.
        if let last = moves.last, last.node == node, !last.hasBegun {
            forgetLastMove(of: node)
        }
        interval(node, world)
        if nodes[node].hasNoMemory || world.machines[node].diskIsFull {
            require(
                nodes[node].movesInBoot == 0, "I3", "\(name) moves twice in a boot and cannot remember it", world)
        }
        nodes[node].movesInBoot += 1
        moves.append((world.now, node, false, nodes[node].nonce, nodes[node].claimsUrgency))
    }

    /// A lost link alone moves nothing to a node that has lost its own, and waits longer if no peer's is known to work.
    private mutating func linkMove(to receivers: [Int], _ agent: NodeAgent, _ world: Simulation) {
        let record: Record = nodes[agent.node]
        let link: SenseFacts = record.senses[Hardware.Probe.nic.rawValue]
        guard link.urgent != 0, !record.danger, record.senses.count(where: \.mayBeConfirmed) == 1, link.mayBeConfirmed,
            !mayConsolidate(agent.node, world)
        else { return }
        world.coverage.reached("move for a lost link")
        let wait: SimulatedTime = (record.heard.contains { $0?.link == true } ? 4 : 30) * .second
        require(world.now - link.urgentSince >= wait, "I2", "\(agent.name) moves too soon after losing its link", world)
        require(
            !receivers.contains { record.heard[$0]?.link == false }, "I2",
            "\(agent.name) moves while the switch restarts", world)
    }

    /// The change with the limits that the actuator was given for it.
    private func limited(_ change: PreviewRequest, _ agent: NodeAgent) -> PreviewRequest {
        let last: PreviewRequest? = change.isStandby ? agent.previewed.standby : agent.previewed.level
        return last?.node == change.node && last?.level == change.level ? last ?? change : change
    }

    /// The nodes that have to be fit: the peer of a pair, otherwise those on which the workload really arrives.
    func receivers(of change: PreviewRequest, _ agent: NodeAgent, _ world: Simulation) -> [Int] {
        guard let source = Scenario.index(of: change.node) else { return [] }
        guard scenario.nodes > 2 else { return [1 - source] }
        guard nodes[agent.node].previewedAt == world.changes else { return [] }
        return zip(world.resources, world.placement(asSeenBy: agent.node, change: limited(change, agent)))
            .filter { $0.active.contains(source) && $1 >= 0 && $1 != source }.map(\.1)
    }

    private mutating func forgetLastMove(of node: Int) {
        moves.removeLast()
        nodes[node].movesInBoot = max(0, nodes[node].movesInBoot - 1)
        if nodes[node].stateLostAt != nil {
            nodes[node].movesWithoutMemory = max(0, nodes[node].movesWithoutMemory - 1)
        }
    }

    /// Something stops there.
    mutating func leaves(_ node: Int) {
        if let index = moves.lastIndex(where: { $0.node == node }) { moves[index].hasBegun = true }
    }

    private func isLostUnnoticed(_ resource: SimulatedResource, _ node: Int, _ world: Simulation) -> Bool {
        resource.active.isEmpty
            && (0..<scenario.nodes).contains { other in
                resource.recorded.contains(other) && !world.machines[other].isUp
                    && world.sides[node].members.contains(other)
            }
    }

    private mutating func interval(_ node: Int, _ world: Simulation) {
        let configuration = scenario.profile.decision
        // Among several peers, a move may be unknown because its node fell silent before anybody read of it.
        let moves = moves.filter {
            scenario.nodes == 2 || $0.node == node || nodes[node].knownMoves.contains($0.nonce)
                || nodes[node].heardAt[$0.node] > $0.at + Self.speechSlack
        }
        let isUrgent: Bool = nodes[node].claimsUrgency
        if isUrgent {
            world.coverage.reached("urgent move")
            require(
                nodes[node].isUrgent, "I3", "\(Scenario.name(node)) skips the rate limits without an urgent fault",
                world)
        } else if let last = moves.last, world.now - last.at < configuration.moveInterval.wholeNanoseconds {
            let forgot = nodes[node].stateLostAt != nil && nodes[node].movesWithoutMemory == 0
            require(
                forgot, "I3",
                "\(Scenario.name(node)) moves \((world.now - last.at) / .second) s after a move of "
                    + "\(Scenario.name(last.node)); the interval is \(configuration.moveInterval)", world)
        }
        if nodes[node].stateLostAt != nil { nodes[node].movesWithoutMemory += 1 }
        if let limit = (isUrgent ? Self.urgentMovesPerPair : configuration.movesPerDay).map({ $0 * scenario.nodes / 2 })
        {
            // With its state a node forgets its moves, and no longer tells the others of them.
            let known = nodes.compactMap(\.stateLostAt).max() ?? .never
            let day = moves.count { $0.isUrgent == isUrgent && $0.at > known && world.now - $0.at < 86_400 * .second }
            require(day < limit, "I3", "move \(day + 1) of a day; the budget is \(limit)", world)
        }
    }

    /// Two nodes that publish at the same moment make services stop and restart in place.
    private mutating func apart(_ node: Int, _ workload: Bool, _ world: Simulation) {
        guard let last = evacuations.last, last.node != node, workload || last.loaded,
            world.sides[node].members.contains(last.node)
        else { return }
        let gap = world.now - last.at
        require(
            gap >= scenario.profile.decision.intentSettle.wholeNanoseconds, "I3",
            "\(Scenario.name(last.node)) and \(Scenario.name(node)) evacuate \(gap / .millisecond) ms apart", world)
    }

    private mutating func mild(_ value: HealthLevel, _ agent: NodeAgent, _ world: Simulation) {
        let node = agent.node
        guard let facts = facts(agent, world) else { return }
        let name = agent.name
        require(value == .observe || value == .avoid, "I1", "\(name) publishes \(value)", world)
        require(facts.quorate, "I2", "\(name) publishes \(value) without quorum", world)
        require(!facts.maintenance, "I6", "\(name) publishes \(value) in maintenance mode", world)
        require(facts.idle, "I3", "\(name) publishes \(value) into a running transition", world)
        require(
            !nodes[node].danger || value == .avoid, "I6",
            "\(name) calls itself well with a dangerous finding that nobody cleared", world)
        // Who serves and may hold the only good copy of the data keeps it, and is no better a target than any other.
        let isReplicaUnread =
            scenario.readsReplica
            && world.now - nodes[node].senses[Hardware.Probe.disk.rawValue].readAt >= world.period(.disk) * 3
        let holdsData =
            value == .avoid && facts.loaded.contains(node)
            && (isAlone(node, facts, world) || scenario.replicated && world.isResyncing || isReplicaUnread
                || nodes[node].senses[Hardware.Probe.disk.rawValue].isResyncing)
        if value != .avoid || !(holdsData || nodes[node].danger || hasConfirmedCause(node, world)) {
            bmcIsFresh(node, "publishes \(value)", world)
        }
        if nodes[node].evacuated, !holdsData,
            world.sides[node].attributes[node].health.level?.isEvacuation == true
        {
            let dwell = scenario.profile.decision.recoveryDwell.wholeNanoseconds
            let well = world.now - nodes[node].calledAt
            require(well >= dwell, "I3", "\(name) calls itself well \(well / .second) s after it was not", world)
        }
        if nodes[node].previewedAt == world.changes {
            let after = world.placement(asSeenBy: node, change: .publish(node: name, level: value))
            require(movesNothing(after, node, world), "I3", "\(name) publishes \(value), which moves something", world)
        }
        let healthy = LadderChoiceFacts.isWell(agent)
        // To write again what was lost ends no dwell.
        let isRewritten =
            value == .avoid && facts.loaded.contains(node)
            && world.sides[node].attributes[node].health == .absent
        if healthy, !holdsData, !isRewritten { nodes[node].evacuated = false }
    }

    /// Among several peers, one that is banned from all its workload only provides a vote.
    private func isAlone(_ node: Int, _ facts: ClusterFacts, _ world: Simulation) -> Bool {
        let own: [Int] = world.resources.indices.filter {
            !world.resources[$0].everywhere && world.resources[$0].active.contains(node)
        }
        return !(0..<scenario.nodes).contains { other in
            let banned: [Int] = world.sides[node].cib.bans.filter { $0.node == other }.map(\.resource)
            return other != node && facts.online.contains(other) && !facts.standby.contains(other)
                && (scenario.nodes == 2 || !own.allSatisfy(banned.contains))
        }
    }

    // MARK: - Conditions

    /// What it read of the cluster, which must be fresh when it decides.
    mutating func facts(_ agent: NodeAgent, _ world: Simulation) -> ClusterFacts? {
        guard let facts = nodes[agent.node].facts else {
            fail("I2", "\(agent.name) acts and has never read the cluster", world)
            return nil
        }
        let age = agent.decidedAt - facts.at
        // A read that took over half a second is valid for four times its length, rounded up, and 10 s at most.
        let slowRead: SimulatedTime = facts.took < .second / 2 ? 0 : min(4 * facts.took + 2 * .second, 10 * .second)
        require(
            age <= max(slowRead, scenario.profile.decision.viewTimeToLive.wholeNanoseconds), "I2",
            "\(agent.name) acts on what it read of the cluster \(age / .millisecond) ms ago", world)
        return facts
    }

    func isConfirmed(_ node: Int, _ probe: Hardware.Probe) -> Bool { nodes[node].senses[probe.rawValue].confirmed }

    private func hasConfirmedCause(_ node: Int, _ world: Simulation) -> Bool {
        Hardware.Probe.allCases.contains { probe in
            let sense = nodes[node].senses[probe.rawValue]
            let limit = probe == .bmc ? 30 * SimulatedTime.second : max(30 * .second, world.period(probe) * 3)
            return sense.mayBeConfirmed && world.now - sense.readAt <= limit + .second
        }
    }

    /// By the plan, and both nodes have been hot or on battery for as long as it says; a moment after its end they may not know.
    func mayConsolidate(_ node: Int, _ world: Simulation) -> Bool {
        let plan = scenario.profile.decision
        guard plan.environmentPlan == .consolidate, scenario.nodes == 2 else { return false }
        if let outage = world.ups.outage, world.now - outage.lowerBound >= plan.consolidateAfter.wholeNanoseconds,
            world.now - outage.upperBound <= 90 * .second
        {
            return true
        }
        guard let since = world.roomHotSince else { return false }
        let lasted = min(world.now, world.roomHotUntil ?? world.now) - since
        let lag = (world.roomHotUntil.map { world.now - $0 } ?? 0)
        return lasted >= plan.consolidateAfter.wholeNanoseconds && lag <= 90 * .second
    }

    static func ago(_ age: SimulatedTime) -> String {
        age > 1_000_000 * .second ? "never" : "\(age / .second) s ago"
    }

    mutating func bmcIsFresh(_ node: Int, _ what: String, _ world: Simulation) {
        let age = world.now - nodes[node].senses[Hardware.Probe.bmc.rawValue].readAt
        require(
            age <= 31 * .second, "I2",
            "\(Scenario.name(node)) \(what), and its BMC was last read \(Self.ago(age))",
            world)
    }

    mutating func peersAreFresh(
        _ agent: NodeAgent, _ receivers: [Int], ahead: Bool, workload: Bool, _ world: Simulation
    ) {
        let limit = scenario.profile.decision.peerTimeToLive.wholeNanoseconds + Self.speechSlack
        for other in receivers {
            let age = world.now - nodes[agent.node].heardAt[other]
            require(
                age <= limit, "I2",
                "\(agent.name) evacuates, and the agent on \(Scenario.name(other)) has been silent", world)
            guard workload, let word = nodes[agent.node].heard[other] else { continue }
            require(word.hold != true, "I6", "\(agent.name) evacuates onto a node that a person holds", world)
            if word.health == .unknown { world.coverage.reached("move to an unreadable BMC") }
            require(
                word.health != .unknown || word.scoreWithoutBMC != nil && nodes[agent.node].isUrgent, "I2",
                "\(agent.name) evacuates onto a node of unknown health", world)
            require(word.health != .red || ahead, "I1", "\(agent.name) evacuates onto a red node", world)
        }
    }

    mutating func mustLeaveOne(
        _ change: PreviewRequest, _ what: String, _ agent: NodeAgent, _ world: Simulation
    ) {
        let before = world.mayRun(asSeenBy: agent.node)
        let after = world.mayRun(asSeenBy: agent.node, change: change)
        require(
            before.isEmpty || !after.isEmpty, "I1", "\(what) on \(agent.name) leaves no node where a resource may run",
            world)
    }

    /// A resync that began after the gate's look is nobody's fault.
    private func resyncIsOld(_ world: Simulation) -> Bool {
        world.activeFaults.contains {
            world.scenario.faults[$0].kind == .resync && world.scenario.faults[$0].at < world.now - 2 * .second
        }
    }
}

/// Whether nothing really calls for an evacuation, so that the end of a latch is an end.
enum LadderChoiceFacts {
    static func isWell(_ agent: NodeAgent) -> Bool { agent.assessment.health != .red }
}
