internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// Judges the stop and restart of the workload, and the power-on of a peer, by the UPS readings that each agent really got.
struct PowerPlanCheck {
    private struct Readings {
        let life: Int
        let state: UPSState
        let since: SimulatedTime
        var newest: SimulatedTime
        /// Since when its agent has been free to take a step that is due.
        var dueSince: SimulatedTime?
    }

    private var readings: [Int: Readings] = [:]

    mutating func delivered(_ state: UPSState, to agent: NodeAgent, at now: SimulatedTime) {
        if readings[agent.node]?.state != state || readings[agent.node]?.life != agent.life {
            readings[agent.node] = Readings(life: agent.life, state: state, since: now, newest: now)
        }
        readings[agent.node]?.newest = now
    }

    /// For how long the agent has read this state; nil if its newest reading is another, or stale.
    private func duration(of state: UPSState, _ agent: NodeAgent, _ world: Simulation) -> SimulatedTime? {
        guard let seen = readings[agent.node], seen.life == agent.life, seen.state == state,
            agent.decidedAt - seen.newest <= 30 * .second
        else { return nil }
        return world.now - seen.since
    }

    /// What is wrong with the action; nil if nothing is.
    func objection(to kind: Action.Kind, _ agent: NodeAgent, isHeld: Bool, _ world: Simulation) -> String? {
        let policy: DecisionConfiguration = world.scenario.profile.decision
        // A reading that arrived after the decision could not be known.
        if let seen = readings[agent.node], seen.since > agent.decidedAt { return nil }
        let isCharged: Bool = duration(of: .charged, agent, world) ?? -1 >= policy.consolidateAfter.wholeNanoseconds
        if kind == .resumeWorkload { return isCharged ? nil : "the UPS has not been charged for long enough" }
        guard policy.environmentPlan == .consolidate, !isHeld else { return "it has no such plan, or is on hold" }
        guard case .powerOnPeer(let name, let nonce) = kind, let peer = Scenario.index(of: name) else {
            return duration(of: .low, agent, world) == nil ? "no current reading shows a low battery" : nil
        }
        guard world.shedRequests.contains(nonce), !world.sides[agent.node].cib.permanent[peer].isMark else {
            return "that node was not stopped by the plan alone"
        }
        if let since = world.roomHotSince, world.roomHotUntil == nil, world.now - since > 45 * .second,
            agent.assessment.complete
        {
            return "the room is hot"
        }
        return isCharged || !world.scenario.hasUPS ? nil : "the UPS has not been charged for long enough"
    }

    /// Whether an agent that is free to act has left a stop or a restart undone for too long.
    mutating func isOverdue(_ agent: NodeAgent, isFree: Bool, _ world: Simulation) -> Bool {
        let (side, profile): (ClusterSide, Scenario.Profile) = (world.sides[agent.node], world.scenario.profile)
        let standby: SimulatedCIB.Standby? = side.cib.standby[agent.node]
        let mustStop: Bool = standby == nil && side.members.count == 1 && duration(of: .low, agent, world) != nil
        let mustResume: Bool =
            standby?.mark?.owner == StandbyMark.upsOwner && duration(of: .charged, agent, world) != nil
        let isDue: Bool = isFree && profile.decision.environmentPlan == .consolidate && (mustStop || mustResume)
        let since: SimulatedTime = readings[agent.node]?.dueSince ?? world.now
        readings[agent.node]?.dueSince = isDue ? since : nil
        let wait: SimulatedTime = mustResume ? profile.decision.consolidateAfter.wholeNanoseconds : 0
        return isDue && world.now - since > wait + profile.heartbeat * 2 + 10 * .second
    }
}
