internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// A red node with an eligible target and budget is evacuated, whatever state the remaining nodes are in.
struct ProgressCheck {
    /// By node: since when nothing has been in the way.
    private var dueSince: [Int: SimulatedTime] = [:]

    mutating func overdueNode(
        _ world: Simulation, moves: some BidirectionalCollection<(at: SimulatedTime, isUrgent: Bool)>,
        records: [Checker.Record]
    ) -> Int? {
        let profile: Scenario.Profile = world.scenario.profile
        for node in 0..<world.nodeCount {
            guard let agent = world.agents[node], agent.assessment.health == .red,
                Self.hasBudget(agent, moves, records, world), Self.mayLeave(agent, world),
                world.fencePathIsProved(node) || records[node].danger,
                (0..<world.nodeCount).contains(where: { Self.isTarget($0, of: node, records, world) })
            else {
                if !dueSince.isEmpty { dueSince[node] = nil }
                continue
            }
            let since: SimulatedTime = dueSince[node] ?? world.now
            dueSince[node] = since
            if world.now - since > profile.decision.peerTimeToLive.wholeNanoseconds + profile.heartbeat * 2 + 10
                * .second
            {
                return node
            }
        }
        return nil
    }

    /// A reboot makes a move look more recent than it is.
    private static func hasBudget(
        _ agent: NodeAgent, _ moves: some BidirectionalCollection<(at: SimulatedTime, isUrgent: Bool)>,
        _ records: [Checker.Record],
        _ world: Simulation
    ) -> Bool {
        let policy: DecisionConfiguration = world.scenario.profile.decision
        guard !records[agent.node].held, records[agent.node].stateLostAt == nil, !world.machines[agent.node].diskIsFull
        else { return false }
        guard let last = moves.last?.at else { return true }
        if records[agent.node].danger, moves.count(where: \.isUrgent) < Checker.urgentMovesPerPair * world.nodeCount / 2
        {
            return true
        }
        return world.now - max(last, records.map(\.agentStartedAt).max() ?? last) > policy.moveInterval.wholeNanoseconds
            && policy.movesPerDay.map { moves.count < $0 * world.nodeCount / 2 } ?? true
    }

    private static func mayLeave(_ agent: NodeAgent, _ world: Simulation) -> Bool {
        let node: Int = agent.node
        guard world.resources.contains(where: { !$0.everywhere && $0.active.contains(node) }), agent.mode == .act,
            works(agent, world)
        else { return false }
        let side: ClusterSide = world.sides[node]
        let evacuated: Int = (0..<world.nodeCount).count {
            $0 != node
                && (side.attributes[$0].health.level?.isEvacuation == true || side.cib.permanent[$0].isMark
                    || side.cib.standby[$0]?.mark?.owner == StandbyMark.agentOwner)
        }
        return evacuated * 2 < world.nodeCount
            && side.quorate && side.unclean.isEmpty && !side.cib.maintenance && side.cib.bans.isEmpty
            && side.cib.binds.isEmpty
            && world.transition(asSeenBy: node) == .idle
            && !world.machines[node].previewFails
            && !world.isResyncing && !world.scenario.readsReplica && world.roomHotSince == nil
            && world.ups.outage == nil
            && agent.assessment.findings.contains {
                $0.severity >= .failing && $0.confidence == .confirmed && $0.isReceding != true
            }
    }

    private static func isTarget(_ other: Int, of node: Int, _ records: [Checker.Record], _ world: Simulation) -> Bool {
        let side: ClusterSide = world.sides[node]
        guard other != node, side.members.contains(other), let agent = world.agents[other], works(agent, world),
            case .said(let status, _) = side.attributes[other].statement
        else { return false }
        let isWell: Bool = status.health == .green || records[node].danger && status.scoreWithoutBMC == 100
        let level: HealthLevel? = side.attributes[other].health.level
        let isInService: Bool = status.rung == .observe && level == .observe
        // A node that can corrupt data does not wait for a dwell.
        let isInDwell: Bool = status.health == .green && status.rung == .evacuate && level == .evacuate
        return isWell && status.link != false && (isInService || records[node].danger && isInDwell)
            && !records[other].held
            && side.cib.standby[other] == nil && !side.cib.permanent[other].isMark
            && side.cib.otherHealth[other] == 0
    }

    private static func works(_ agent: NodeAgent, _ world: Simulation) -> Bool {
        let node: Int = agent.node
        return agent.hungUntil <= world.now && world.machines[node].isUp && world.machines[node].clusterAnswers
            && !world.machines[node].clusterIsSlow && world.machines[node].attributeManagerRuns
    }
}
