import HealthModel

/// What the gate needs from the engine's memory, as immutable copies.
struct GateFacts {
    let configuration: DecisionConfiguration
    let peers: PeerTracker
    let budget: MoveBudget
    let hold: DecisionState.OperatorHold?
    let held: Rung
    let heat: SharedEnvironment.Heat

    /// - Parameter isRepeated: an unconfirmed move is being ordered again, and does not count against itself.
    func keeper(_ input: DecisionInput, _ view: ClusterView, source: String, isRepeated: Bool = false) -> GateKeeper {
        let own = input.assessment
        let targets = view.nodes.map(\.name).filter { $0 != source }.map {
            $0 == view.localNode ? localTarget($0, input) : target($0, at: input.now)
        }
        var keeper = GateKeeper(
            view: view, now: input.now, boot: input.boot, configuration: configuration, source: source,
            targets: targets,
            moves: isRepeated ? budget.moves.filter(\.isSeen) : budget.moves, hold: hold, replicas: own.replicas)
        keeper.replicationLinks = own.replicationLinks
        keeper.cooledFor = heat.cooledFor(input)
        if source == view.localNode {
            // A suspicion counts, because the peer may be one reading ahead.
            keeper.environment = SharedCause.allCases.filter { !own.findings(of: $0).isEmpty }
            keeper.hasLostServiceLink = own.hasServiceLink == false
            keeper.isUrgent = own.findings.contains {
                $0.confidence == .confirmed && ($0.consequence != .none || $0.isSharedStop)
            }
        } else {
            keeper.environment = target(source, at: input.now).environment
        }
        if peers.anyReports({ $0.hold == true }) {
            keeper.heldPeers = view.peers.map(\.name).filter {
                peers.knowledge(of: $0, at: input.now).statement?.hold == true
            }
        }
        if own.stalls { keeper.stalled = [view.localNode] }
        if peers.anyReports({ $0.stalls == true }) {
            keeper.stalled += view.peers.filter(\.online).map(\.name).filter {
                peers.knowledge(of: $0, at: input.now).statement?.stalls == true
            }
        }
        keeper.stalled += view.nodes.filter { $0.online && $0.stall.map { $0.phase != .brief } == true }.map(\.name)
        return view.hasSeveralPeers ? TargetSelection(available: keeper).keeper : keeper
    }

    /// This node as its peers see it.
    private func localTarget(_ node: String, _ input: DecisionInput) -> GateKeeper.Target {
        let own = input.assessment
        let published = input.statements.first { $0.node == node }?.reading
        let cannotFence: [String] = if case .statement(let status) = published { status.cannotFence ?? [] } else { [] }
        return GateKeeper.Target(
            node: node, health: own.suspectsFailure ? .unknown : own.health,
            score: own.suspectsFailure ? nil : own.score?.points,
            evacuated: held.isEvacuation, silence: nil, ageMilliseconds: 0, environment: own.sharedCauses,
            cannotFence: cannotFence, corrupts: own.corruptsData, critical: own.criticalCauses,
            scoreWithoutBMC: own.scoreWithoutBMC)
    }

    private func target(_ node: String, at now: MonotonicInstant) -> GateKeeper.Target {
        func silent(_ evidence: String, _ age: Duration? = nil) -> GateKeeper.Target {
            GateKeeper.Target(
                node: node, health: .unknown, score: nil, evacuated: false, silence: evidence,
                ageMilliseconds: age?.wholeMilliseconds)
        }
        return switch peers.knowledge(of: node, at: now) {
        case .absent: silent("the agent on \(node) has published no status")
        case .malformed(let why): silent("the status of the agent on \(node) cannot be read: \(why)")
        case .unproven: silent("the agent on \(node) has sent no new heartbeat yet")
        case .stale(_, let age): silent("the agent on \(node) has been silent for \(age.wholeMilliseconds) ms", age)
        case .fresh(let status, let age):
            GateKeeper.Target(
                node: node, health: status.health, score: status.score, evacuated: status.rung.isEvacuation,
                silence: nil,
                ageMilliseconds: age.wholeMilliseconds,
                environment: (status.environment ?? []).compactMap(SharedCause.init(rawValue:)),
                cannotFence: status.cannotFence ?? [], corrupts: status.corrupts == true,
                critical: (status.critical ?? []).compactMap(SharedCause.init(rawValue:)),
                unaffected: status.unaffected ?? [], hasServiceLink: status.link,
                scoreWithoutBMC: status.health == .unknown ? status.scoreWithoutBMC : nil)
        }
    }
}
