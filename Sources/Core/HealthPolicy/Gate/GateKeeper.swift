package import HealthModel

/// Answers the gate's questions from one cluster view, one preview and what is known of the peers. Pure: every answer
/// carries its evidence, and what cannot be told is `unknown`, which counts as no.
package struct GateKeeper: Sendable {
    package var view: ClusterView
    package var now: MonotonicInstant
    package var boot: String
    package var configuration: DecisionConfiguration
    /// The node that the workload leaves.
    package var source: String
    /// Every other node: name, and what is known of its health.
    package var targets: [Target]
    /// The planned moves of all nodes.
    private let moves: [DecisionState.Stamp]
    private let hold: DecisionState.OperatorHold?
    /// Other nodes whose agent says that a person holds them, or last said so.
    package var heldPeers: [String] = []
    /// What this node's senses say of replicated devices.
    package var replicas: [ReplicaState]
    /// What they say of the links that carry replication.
    package var replicationLinks: [ReplicationLink] = []

    /// What the source sees of what both share.
    var environment: [SharedCause] = []
    /// The source is about to stop, or can corrupt data.
    var isUrgent: Bool = false
    /// The time since shared heat ended; zero while it lasts, nil if there was none lately.
    var cooledFor: Duration?

    package struct Target: Equatable, Sendable {
        package var node: String
        package var health: NodeHealth
        package var score: Int?
        /// It has evacuated itself, or is about to.
        package var evacuated: Bool
        /// nil if its agent's word is fresh, else a sentence that says why it is not.
        package var silence: String?
        package var ageMilliseconds: Int64?
        /// What it sees of what both share.
        package var environment: [SharedCause]
        /// Nodes that it says it could not switch off.
        package var cannotFence: [String]
        /// It says that it has a finding that can corrupt data.
        package var corrupts: Bool
        /// The causes in `environment` that are critical there.
        package var critical: [SharedCause]

        package init(
            node: String, health: NodeHealth, score: Int?, evacuated: Bool, silence: String?, ageMilliseconds: Int64?,
            environment: [SharedCause] = [], cannotFence: [String] = [], corrupts: Bool = false,
            critical: [SharedCause] = []
        ) {
            self.node = node
            self.health = health
            self.score = score
            self.evacuated = evacuated
            self.silence = silence
            self.ageMilliseconds = ageMilliseconds
            self.environment = environment
            self.cannotFence = cannotFence
            self.corrupts = corrupts
            self.critical = critical
        }
    }

    package init(
        view: ClusterView, now: MonotonicInstant, boot: String, configuration: DecisionConfiguration, source: String,
        targets: [Target], moves: [DecisionState.Stamp] = [], hold: DecisionState.OperatorHold? = nil,
        replicas: [ReplicaState] = []
    ) {
        self.view = view
        self.now = now
        self.boot = boot
        self.configuration = configuration
        self.source = source
        self.targets = targets
        self.moves = moves
        self.hold = hold
        self.replicas = replicas
    }

    var viewAge: Int64 { view.observedAt.age(at: now).wholeMilliseconds }

    /// Answers the questions of a rung in their order.
    /// - Parameter special: the answers that hang on more than the cluster, the peers and what is remembered.
    func answers(
        to questions: [GateQuestion], _ special: (GateQuestion) -> GateAnswer? = { _ in nil }
    ) -> [GateAnswer] {
        questions.map { question in
            special(question) ?? answer(question)
                ?? GateAnswer(question, .unknown, "no evidence is available")
        }
    }

    private func answer(_ question: GateQuestion) -> GateAnswer? {
        switch question {
        case .clusterReachable: clusterReachable()
        case .quorate: quorate()
        case .notInMaintenance: notInMaintenance()
        case .noTransition: noTransition()
        case .peerOnline: peerOnline()
        case .peerAgentFresh: peerAgentFresh()
        case .replicaInSync: replicaInSync()
        case .replicationLinkHealthy: replicationLinkHealthy()
        case .fencePathProved: fencePathProved(to: source)
        case .moveInterval: moveIntervalOver()
        case .budget: budgetLeft()
        case .noHold: noHold()
        case .peerBetter, .notEnvironment, .causeStands, .everythingMoves, .targetVacated, .selfGreen,
            .causeNotAnswered, .targetReady, .migrationSafe:
            nil
        }
    }

    /// What keeps a resource on the source regardless of health.
    func binding(of resource: String) -> ConstraintView? { view.constraints.first { $0.binds(resource, to: source) } }

    // MARK: - Cluster

    package func clusterReachable() -> GateAnswer {
        let age = view.observedAt.age(at: now)
        guard age <= view.timeToLive(atLeast: configuration.viewTimeToLive) else {
            return GateAnswer(
                .clusterReachable, .unknown, "the cluster was last read \(viewAge) ms ago", ageMilliseconds: viewAge)
        }
        guard view.node(named: source) != nil else {
            return GateAnswer(.clusterReachable, .no, "the cluster does not know node \(source)")
        }
        return GateAnswer(.clusterReachable, .yes, "Pacemaker answered", ageMilliseconds: viewAge)
    }

    package func quorate() -> GateAnswer {
        view.quorate
            ? GateAnswer(.quorate, .yes, "the partition has quorum", ageMilliseconds: viewAge)
            : GateAnswer(.quorate, .no, "the partition has no quorum", ageMilliseconds: viewAge)
    }

    /// Before a power-off: a cluster that loses its quorum by it stops everything (I1).
    package func quorate(without node: String) -> GateAnswer {
        guard view.quorate, let risk = view.quorumRisk(without: node) else { return quorate() }
        return GateAnswer(.quorate, .no, risk, ageMilliseconds: viewAge)
    }

    package func notInMaintenance() -> GateAnswer {
        if view.maintenanceMode {
            return GateAnswer(.notInMaintenance, .no, "the cluster is in maintenance mode", ageMilliseconds: viewAge)
        }
        if let node = view.nodes.first(where: { $0.maintenance }) {
            return GateAnswer(.notInMaintenance, .no, "node \(node.name) is in maintenance", ageMilliseconds: viewAge)
        }
        return GateAnswer(.notInMaintenance, .yes, "nothing is in maintenance", ageMilliseconds: viewAge)
    }

    package func noTransition() -> GateAnswer {
        switch view.transition {
        case .idle: GateAnswer(.noTransition, .yes, "the DC is idle", ageMilliseconds: viewAge)
        case .active: GateAnswer(.noTransition, .no, "a transition is running", ageMilliseconds: viewAge)
        case .unknown: GateAnswer(.noTransition, .unknown, "the DC did not report its state", ageMilliseconds: viewAge)
        }
    }

    // MARK: - Peer

    package func peerOnline() -> GateAnswer {
        guard !targets.isEmpty else { return GateAnswer(.peerOnline, .no, "the cluster has no other node") }
        for target in targets {
            guard let node = view.node(named: target.node) else {
                return GateAnswer(.peerOnline, .unknown, "the cluster does not list node \(target.node)")
            }
            let obstacle: String? =
                if node.unclean { "is unclean" } else if !node.online { "is offline" } else if node.pending {
                    "is still joining"
                } else if node.standby { "is in standby" } else if node.shutdown { "is shutting down" } else { nil }
            if let obstacle {
                return GateAnswer(.peerOnline, .no, "node \(target.node) \(obstacle)", ageMilliseconds: viewAge)
            }
        }
        let names = targets.map(\.node).joined(separator: ", ")
        return GateAnswer(.peerOnline, .yes, "\(names): online, not in standby", ageMilliseconds: viewAge)
    }

    package func peerAgentFresh() -> GateAnswer {
        guard !targets.isEmpty else { return GateAnswer(.peerAgentFresh, .unknown, "there is no peer") }
        for target in targets {
            if let silence = target.silence {
                return GateAnswer(.peerAgentFresh, .unknown, silence, ageMilliseconds: target.ageMilliseconds)
            }
        }
        let oldest = targets.compactMap(\.ageMilliseconds).max()
        return GateAnswer(.peerAgentFresh, .yes, "the peer's heartbeat is fresh", ageMilliseconds: oldest)
    }

    /// - Parameter ahead: the source is about to stop by itself, so that a sick peer is still better than none, unless it can
    ///   corrupt data.
    package func peerBetter(than own: Assessment, ahead: Bool) -> GateAnswer {
        guard let score = own.score?.points else {
            return GateAnswer(.peerBetter, .unknown, "the health of \(source) itself is unknown")
        }
        for target in targets {
            guard target.silence == nil, target.health != .unknown, let other = target.score else {
                return GateAnswer(.peerBetter, .unknown, "the health of \(target.node) is unknown")
            }
            let words = "\(target.node) is \(target.health.rawValue) with score \(other), \(source) has \(score)"
            if target.health == .red && !ahead {
                return GateAnswer(.peerBetter, .no, words, ageMilliseconds: target.ageMilliseconds)
            }
            if let refusal = oneSidedEnvironment(of: target) { return refusal }
            if ahead, let danger = danger(of: target.node),
                targets.allSatisfy({ $0.health == .red || evacuationStands(on: $0.node) })
            {
                return GateAnswer(.peerBetter, .no, danger, ageMilliseconds: viewAge)
            }
            let limit = ahead ? RungValue.evacuateAhead : RungValue.evacuate
            switch standing(on: target.node) {
            case .integer(let published) where published <= limit:
                return GateAnswer(
                    .peerBetter, .no, "\(target.node) is itself evacuated (\(published))", ageMilliseconds: viewAge)
            case .malformed(let text): return malformed(text, on: target.node)
            case .integer, .absent: break
            }
            if target.evacuated && !ahead {
                return GateAnswer(
                    .peerBetter, .no, "\(target.node) is itself evacuating",
                    ageMilliseconds: target.ageMilliseconds)
            }
            let worth = target.health == .red ? other : max(other, ScoreTable.leastUnlessRed)
            guard worth >= score + configuration.scoreMargin else {
                let counted = worth == other ? "" : " (\(target.node) counts as \(worth))"
                return GateAnswer(
                    .peerBetter, .no, "\(words)\(counted); the margin is \(configuration.scoreMargin)",
                    ageMilliseconds: target.ageMilliseconds)
            }
        }
        return GateAnswer(
            .peerBetter, targets.isEmpty ? .unknown : .yes,
            targets.map { "\($0.node) has score \($0.score ?? 0), \(source) has \(score)" }.joined(separator: "; "),
            ageMilliseconds: targets.compactMap(\.ageMilliseconds).max())
    }

    /// A sentence if the node can corrupt data: by its own word, or by the mark that outlives its agent's memory.
    func danger(of node: String) -> String? {
        let isDangerous =
            targets.contains { $0.node == node && $0.corrupts } || view.node(named: node)?.carriesMark == true
        return isDangerous ? "\(node) can corrupt data, so nothing is moved there until forewarn clear \(node)" : nil
    }

    /// A node is no target while it has a critical inlet temperature or UPS that the source does not share.
    private func oneSidedEnvironment(of target: Target) -> GateAnswer? {
        target.critical.first { !environment.contains($0) }.map {
            GateAnswer(
                .peerBetter, .no, "on \(target.node) the \($0.criticalWords)", ageMilliseconds: target.ageMilliseconds)
        }
    }

    func evacuationStands(on node: String) -> Bool {
        if case .integer(let value) = standing(on: node) { return value <= RungValue.evacuate }
        return false
    }

    private func malformed(_ text: String, on node: String) -> GateAnswer {
        GateAnswer(
            .peerBetter, .unknown,
            "#health-forewarn of \(node) is \(text.debugDescription), which Forewarn never writes",
            ageMilliseconds: viewAge)
    }

    /// What Pacemaker counts of our attribute: the transient value, and where there is none the permanent one.
    private func standing(on node: String) -> AttributeReading {
        let found = view.node(named: node)
        return [found?.transientHealth, found?.permanentHealth].compactMap { $0 }.first { $0 != .absent } ?? .absent
    }

    /// For a drain, a person's wish: the target must be well enough to carry the workload, not better.
    package func peerWell() -> GateAnswer {
        for target in targets {
            let age = target.ageMilliseconds
            if target.evacuated || evacuationStands(on: target.node) {
                return GateAnswer(
                    .peerBetter, .no, "\(target.node) is itself evacuated or in its recovery dwell",
                    ageMilliseconds: age)
            }
            if case .malformed(let text) = standing(on: target.node) { return malformed(text, on: target.node) }
            if let refusal = oneSidedEnvironment(of: target) { return refusal }
            switch target.health {
            case .green, .yellow: continue
            case .red: return GateAnswer(.peerBetter, .no, "\(target.node) is red", ageMilliseconds: age)
            case .unknown:
                return GateAnswer(
                    .peerBetter, .unknown, "the health of \(target.node) is unknown", ageMilliseconds: age)
            }
        }
        let words = targets.map { "\($0.node) is \($0.health.rawValue)" }.joined(separator: "; ")
        return GateAnswer(.peerBetter, targets.isEmpty ? .unknown : .yes, words)
    }

    /// By the plan: the one that stays is known, does not leave itself, and is not failing.
    func maySurvive() -> GateAnswer {
        for target in targets {
            guard target.silence == nil, target.health != .unknown else {
                return GateAnswer(.peerBetter, .unknown, "the health of \(target.node) is unknown")
            }
            let words = "\(target.node) is \(target.health.rawValue)"
            guard target.health != .red, !target.evacuated, !evacuationStands(on: target.node) else {
                return GateAnswer(
                    .peerBetter, .no, "\(words)\(target.evacuated ? " and is itself evacuating" : "")",
                    ageMilliseconds: target.ageMilliseconds)
            }
        }
        return GateAnswer(
            .peerBetter, targets.isEmpty ? .unknown : .yes,
            "the plan is to stay on \(targets.map(\.node).joined(separator: ", "))",
            ageMilliseconds: targets.compactMap(\.ageMilliseconds).max())
    }

    // MARK: - Data, fencing, budget

    package func fencePathProved(to node: String) -> GateAnswer {
        guard view.stonithEnabled else {
            let option = FencingOption.enabled.name(renamed: view.renamedFencingOptions)
            return GateAnswer(.fencePathProved, .no, "\(option) is false", ageMilliseconds: viewAge)
        }
        // The device's monitor may have run anywhere. Who would have to do it has tried it from where it stands.
        if node == source, !targets.isEmpty, targets.allSatisfy({ $0.cannotFence.contains(node) }) {
            let names = targets.map(\.node).joined(separator: ", ")
            return GateAnswer(
                .fencePathProved, .no,
                "\(names) failed its latest fencing test of \(node); see forewarn status there",
                ageMilliseconds: targets.compactMap(\.ageMilliseconds).max())
        }
        let verdict: FencingVerdict = FencingVerdict(of: node, paths: view.fencePaths)
        return GateAnswer(
            .fencePathProved, verdict.state == .verified ? .yes : verdict.state == .impossible ? .no : .unknown,
            verdict.evidence, ageMilliseconds: viewAge)
    }

    package func moveIntervalOver() -> GateAnswer {
        let ages = moves.map { (move: $0, age: $0.age(at: now, boot: boot)) }
        guard let (last, age) = ages.min(by: { $0.age < $1.age }) else {
            return GateAnswer(.moveInterval, .yes, "no planned move is on record")
        }
        let evidence = "the last planned move was from \(last.node), \(age.wholeMilliseconds / 1000) s ago"
        return GateAnswer(
            .moveInterval, age >= configuration.moveInterval ? .yes : .no,
            "\(evidence); the interval is \(configuration.moveInterval.wholeMilliseconds / 1000) s",
            ageMilliseconds: age.wholeMilliseconds)
    }

    package func budgetLeft() -> GateAnswer {
        guard let limit = configuration.movesPerDay else {
            return GateAnswer(.budget, .yes, "the configuration sets no daily limit")
        }
        let recent = moves.map { $0.age(at: now, boot: boot) }.filter { $0 < .seconds(86400) }
        // The age is that of the move which leaves the count next.
        return GateAnswer(
            .budget, recent.count < limit ? .yes : .no, "\(recent.count) of \(limit) moves in 24 hours are used",
            ageMilliseconds: recent.max()?.wholeMilliseconds)
    }

    package func noHold() -> GateAnswer {
        if let hold {
            return GateAnswer(
                .noHold, .no, "\(hold.owner) holds this node: \(hold.reason); forewarn unhold lifts it",
                ageMilliseconds: hold.since.age(at: now, boot: boot).wholeMilliseconds)
        }
        if let peer = heldPeers.first {
            return GateAnswer(.noHold, .no, "an operator holds \(peer); forewarn unhold on \(peer) lifts it")
        }
        return GateAnswer(.noHold, .yes, "no hold is set")
    }
}
