internal import AgentCore
internal import ClusterModel
internal import HealthModel
internal import HealthPolicy

/// What must not stay as it is.
extension Checker {
    mutating func conditions(_ node: Int, _ world: Simulation) {
        lostAttribute(node, world)
        alone(node, world)
        obsoletePreferences(node, world)
        if scenario.hasUPS, let agent = world.agents[node] {
            let mayAct: Bool = isFree(agent, world) && !nodes[node].held && agent.fencing == nil
            let isOverdue: Bool = powerPlan.isOverdue(agent, isFree: mayAct, world)
            require(!isOverdue, "progress", "\(agent.name) does not stop or restart the workload for its UPS", world)
        }
    }

    /// A node in service removes its preferences once that moves nothing.
    private mutating func obsoletePreferences(_ node: Int, _ world: Simulation) {
        var side: ClusterSide { world.sides[node] }
        guard world.sides[node].cib.preferences.contains(where: { $0.owner == world.name(node) }),
            side.attributes[node].health.level == .observe,
            !side.cib.permanent[node].isMark, side.cib.standby[node] == nil, let agent = world.agents[node],
            isFree(agent, world),
            agent.assessment.health == .green, !world.machines[node].previewFails,
            world.placement(asSeenBy: node)
                == world.placement(asSeenBy: node, change: nil, side.cib.preferences.filter { $0.owner != agent.name })
        else {
            nodes[node].litteredSince = nil
            return
        }
        let since: SimulatedTime = nodes[node].litteredSince ?? world.now
        nodes[node].litteredSince = since
        require(
            world.now - since <= scenario.profile.heartbeat * 4 + 10 * .second, "I5",
            "\(agent.name) has recovered, and leaves preferences in the cluster", world)
    }

    /// An attribute that got lost comes back, unless something is in the way.
    private mutating func lostAttribute(_ node: Int, _ world: Simulation) {
        var side: ClusterSide { world.sides[node] }
        guard case .absent = world.sides[node].attributes[node].health, let agent = world.agents[node],
            isFree(agent, world),
            !nodes[node].held, !world.machines[node].previewFails,
            nodes[node].senses[Hardware.Probe.bmc.rawValue].readAt > world.now - 30 * .second,
            agent.assessment.health == .green, !agent.machine.engine.state.held.isEvacuation,
            side.cib.permanent[node] == AttributeReading(.unmarked), side.cib.standby[node] == nil,
            world.placement(asSeenBy: node)
                == world.placement(asSeenBy: node, change: .publish(node: agent.name, level: .observe))
        else {
            nodes[node].absentSince = nil
            return
        }
        let since = nodes[node].absentSince ?? world.now
        nodes[node].absentSince = since
        require(
            world.now - since <= scenario.profile.heartbeat * 4 + 10 * .second, "I5",
            "the health attribute of \(agent.name) is lost, and its agent does not notice", world)
    }

    /// A node that its own agent holds in standby serves again when everybody else is gone, whatever a person's hold says.
    private mutating func alone(_ node: Int, _ world: Simulation) {
        var side: ClusterSide { world.sides[node] }
        guard world.sides[node].cib.standby[node]?.mark?.owner == DecisionEngine.markOwner,
            let agent = world.agents[node], isFree(agent, world), side.unclean.isEmpty,
            !(0..<scenario.nodes).contains(where: { other in
                other != node && side.members.contains(other) && side.cib.standby[other] == nil
            })
        else {
            nodes[node].aloneSince = nil
            return
        }
        let since = nodes[node].aloneSince ?? world.now
        nodes[node].aloneSince = since
        require(
            world.now - since <= scenario.profile.heartbeat * 2 + 10 * .second, "I1",
            "\(agent.name) is the last node, and its agent holds it in standby", world)
    }

    /// Nothing but a person's hold keeps the agent from acting.
    private func isFree(_ agent: NodeAgent, _ world: Simulation) -> Bool {
        let machine = world.machines[agent.node]
        let side = world.sides[agent.node]
        return agent.mode == .act && agent.hungUntil <= world.now && machine.isUp && machine.clusterAnswers
            && !machine.clusterIsSlow && side.quorate && !side.cib.maintenance
            && world.transition(asSeenBy: agent.node) == .idle
    }
}
