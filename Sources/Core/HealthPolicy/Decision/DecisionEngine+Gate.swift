package import HealthModel

extension DecisionEngine {
    /// The nodes whose word counts for a move from `source`.
    func asked(beside source: String, _ input: DecisionInput, _ view: ClusterView) -> [NodeView] {
        // One in standby takes nothing, as a node for the quorum alone; where it is the only other one it is asked all the same.
        // One that is off or silent is asked too, unless a person set it aside: it may have moved unheard (I3).
        let others = view.nodes.filter { $0.name != source }
        let able = others.filter { node in
            !node.standby
                || node.standbyMark?.owner == Self.markOwner && node.name != view.localNode
                    && (!node.online || peerKnowledge(of: node.name, at: input.now).fresh == nil)
        }
        return able.isEmpty ? others : able
    }

    /// The gate for moving what runs on `source`, with every other node as a target.
    package func gateKeeper(_ input: DecisionInput, _ view: ClusterView, source: String) -> GateKeeper {
        // As it tells its peer: a node that suspects something failing is no target until it knows.
        let doubts = input.assessment.suspectsFailure
        let own = input.statements.first { $0.node == view.localNode }?.reading
        let unreached: [String] = if case .statement(let word) = own { word.cannotFence ?? [] } else { [] }
        let targets = asked(beside: source, input, view).map { node in
            node.name == view.localNode
                ? GateKeeper.Target(
                    node: node.name, health: doubts ? .unknown : input.assessment.health,
                    score: doubts ? nil : input.assessment.score?.points,
                    evacuated: state.held.isEvacuation, silence: nil, ageMilliseconds: 0,
                    environment: input.assessment.sharedCauses, cannotFence: unreached,
                    corrupts: input.assessment.corruptsData, critical: input.assessment.criticalCauses)
                : target(node.name, at: input.now)
        }
        var keeper = GateKeeper(
            view: view, now: input.now, boot: input.boot, configuration: configuration, source: source,
            targets: targets, state: state, replicas: input.assessment.replicas)
        keeper.replicationLinks = input.assessment.replicationLinks
        if source == view.localNode {
            // A suspicion counts: the peer may be one reading ahead.
            keeper.environment = SharedCause.allCases.filter { !input.assessment.findings(of: $0).isEmpty }
            keeper.isUrgent = input.assessment.findings.contains {
                $0.confidence == .confirmed && ($0.consequence != .none || $0.isSharedStop)
            }
        } else {
            keeper.environment = target(source, at: input.now).environment
        }
        guard anyPeerSays({ $0.hold == true }) else { return keeper }
        keeper.heldPeers = view.peers.map(\.name).filter {
            peerKnowledge(of: $0, at: input.now).statement?.hold == true
        }
        return keeper
    }

    private func target(_ node: String, at now: MonotonicInstant) -> GateKeeper.Target {
        func silent(_ sentence: String, _ age: Duration? = nil) -> GateKeeper.Target {
            GateKeeper.Target(
                node: node, health: .unknown, score: nil, evacuated: false, silence: sentence,
                ageMilliseconds: age?.wholeMilliseconds)
        }
        switch peerKnowledge(of: node, at: now) {
        case .absent: return silent("the agent on \(node) has said nothing")
        case .malformed(let why): return silent("what the agent on \(node) says cannot be read: \(why)")
        case .unproven:
            return silent("the agent on \(node) has not been heard to go on speaking since this agent looked")
        case .stale(_, let age):
            return silent("the agent on \(node) has been silent for \(age.wholeMilliseconds) ms", age)
        case .fresh(let statement, let age):
            return GateKeeper.Target(
                node: node, health: statement.health, score: statement.score,
                evacuated: statement.rung.isEvacuation, silence: nil, ageMilliseconds: age.wholeMilliseconds,
                environment: (statement.environment ?? []).compactMap(SharedCause.init(rawValue:)),
                cannotFence: statement.cannotFence ?? [], corrupts: statement.corrupts == true,
                critical: (statement.critical ?? []).compactMap(SharedCause.init(rawValue:)))
        }
    }
}
