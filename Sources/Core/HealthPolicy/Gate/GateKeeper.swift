package import HealthModel

/// Answers the gate's questions from one cluster view, one preview and what is known of the peers. Pure: every answer
/// carries its evidence, and what cannot be told is `unknown`, which counts as no.
package struct GateKeeper: Sendable {
    package let view: ClusterView
    package var now: MonotonicInstant
    package var boot: String
    package var configuration: DecisionConfiguration
    /// The node that the workload leaves.
    package var source: String
    /// The nodes that the checks apply to: the peer of a pair, or those that `TargetSelection` has kept.
    package var targets: [Target] { didSet { targetSet = TargetSet(targets, in: view) } }
    private var targetSet: TargetSet
    /// By node: why it gets no workload. Always empty in a pair.
    var excluded: [String: String] = [:]
    /// Every other node, target or not.
    let others: [Target]
    /// Every target has good readings for the heat or loss of mains power that the source suffers from.
    var areTargetsUnaffected: Bool = false
    /// The planned moves of all nodes.
    private let moves: [DecisionState.Stamp]
    private let hold: DecisionState.OperatorHold?
    /// Other nodes whose agent says that a person holds them, or last said so.
    package var heldPeers: [String] = []
    /// The nodes with a stalled drive, by their last word.
    var stalled: [String] = []
    /// What this node's senses say of replicated devices.
    package var replicas: [ReplicaState]
    /// What they say of the links that carry replication.
    package var replicationLinks: [ReplicationLink] = []

    /// What the source sees of what both share.
    var environment: [SharedCause] = []
    /// The source is about to stop, or can corrupt data.
    var isUrgent: Bool = false
    var hasLostServiceLink: Bool = false
    /// An operator's drain goes ahead without knowing whether a replica is in sync.
    var acceptsUnknownReplicas: Bool = false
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
        /// The shared causes that it has good readings for.
        var unaffected: [String]
        /// `PeerStatement.link`.
        var hasServiceLink: Bool?
        /// Set if its health is unknown only because its BMC is unreadable.
        var scoreWithoutBMC: Int?

        package init(
            node: String, health: NodeHealth, score: Int?, evacuated: Bool, silence: String?, ageMilliseconds: Int64?,
            environment: [SharedCause] = [], cannotFence: [String] = [], corrupts: Bool = false,
            critical: [SharedCause] = [], unaffected: [String] = [], hasServiceLink: Bool? = nil,
            scoreWithoutBMC: Int? = nil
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
            self.unaffected = unaffected
            (self.hasServiceLink, self.scoreWithoutBMC) = (hasServiceLink, scoreWithoutBMC)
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
        others = targets
        targetSet = TargetSet(targets, in: view)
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
        } + (questions.contains(.peerOnline) ? [storageResponds()].compactMap(\.self) : [])
    }

    /// A node with a stalled drive could not stop its services, and would be fenced only after every timeout. nil if none has.
    func storageResponds() -> GateAnswer? {
        if stalled.contains(source) {
            return GateAnswer(
                .storageResponds, .no,
                "a drive of \(source) has stalled, so its services could not stop; to fail over without it, run "
                    + "stonith_admin --fence \(source.shellWord) on another node")
        }
        return targets.first { stalled.contains($0.node) }.map {
            GateAnswer(.storageResponds, .no, "a drive of \($0.node) has stalled")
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
            .causeNotAnswered, .evacuatedShare, .targetReady, .migrationSafe, .outsideGuestsSafe, .storageResponds,
            .peerConsents:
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
        // A lost node may still run anything.
        if let lost = view.nodes.first(where: { $0.unclean && $0.name != source }) {
            return GateAnswer(.peerOnline, .no, "node \(lost.name) is unclean", ageMilliseconds: viewAge)
        }
        return refusal(.peerOnline, .online)
            ?? GateAnswer(
                .peerOnline, .yes, "\(targets.map(\.node).commaList): online, not in standby", ageMilliseconds: viewAge)
    }

    package func peerAgentFresh() -> GateAnswer {
        guard !targets.isEmpty else { return GateAnswer(.peerAgentFresh, .unknown, "there is no peer") }
        return refusal(.peerAgentFresh, .reporting) ?? approval(.peerAgentFresh, "the peer's heartbeat is fresh")
    }

    /// - Parameter ahead: the source is about to stop by itself, so that a sick peer is still better than none, unless it can
    ///   corrupt data.
    /// - Parameter level: what the source publishes. It reaches only nodes above it.
    package func peerBetter(than own: Assessment, ahead: Bool, level: HealthLevel = .evacuate) -> GateAnswer {
        guard let score = own.score?.points else {
            return GateAnswer(.peerBetter, .unknown, "the health of \(source) itself is unknown")
        }
        return refusal(
            .peerBetter, .better(than: score, margin: configuration.scoreMargin, acceptsRed: ahead, level: level))
            ?? approval(
                .peerBetter,
                targets.map { "\($0.node) has score \($0.score ?? 0), \(source) has \(score)" }.joined(separator: "; ")
                    + exclusionNote)
    }

    /// For a drain, a person's wish: the target must be well enough to carry the workload, not better.
    package func peerWell(acceptsRecovering: Bool = true) -> GateAnswer {
        refusal(.peerBetter, .well(acceptsRecovering: acceptsRecovering))
            ?? GateAnswer(
                .peerBetter, targets.isEmpty ? .unknown : .yes,
                targets.map { "\($0.node) is \($0.health.rawValue)" }.joined(separator: "; ") + exclusionNote)
    }

    /// By the plan: the one that stays is known, does not leave itself, and is not failing.
    func maySurvive() -> GateAnswer {
        refusal(.peerBetter, .survivor)
            ?? approval(.peerBetter, "the plan is to stay on \(targets.map(\.node).commaList)")
    }

    /// The other nodes that are healthy again, and still evacuated.
    package var recovering: [String] { TargetSet(others, in: view).recovering }

    /// A sentence if the node can corrupt data.
    func danger(of node: String) -> String? {
        targetSet.corruptsData(node)
            ? "\(node) can corrupt data, so nothing is moved there until forewarn clear \(node)" : nil
    }

    private func approval(_ question: GateQuestion, _ evidence: String) -> GateAnswer {
        GateAnswer(
            question, targets.isEmpty ? .unknown : .yes, evidence,
            ageMilliseconds: targets.compactMap(\.ageMilliseconds).max())
    }

    private func refusal(_ question: GateQuestion, _ requirement: TargetSet.Requirement) -> GateAnswer? {
        guard let (target, exclusion) = targetSet.obstacles(to: requirement, shared: environment).first else {
            return nil
        }
        let (evidence, age): (String, Int64?) = words(target, exclusion, requirement)
        let rest: [String] = excluded.filter { $0.key != target.node }.sorted(by: <).map(\.value)
        return GateAnswer(
            question, exclusion.verdict, ([evidence] + rest).joined(separator: "; "), ageMilliseconds: age)
    }

    /// By target: why it does not meet the requirement.
    func reasons(against requirement: TargetSet.Requirement) -> [String: String] {
        targetSet.obstacles(to: requirement, shared: environment).reduce(into: [:]) {
            $0[$1.0.node] = words($1.0, $1.1, requirement).evidence
        }
    }

    private var exclusionNote: String {
        LesserRisk.note(on: targets)
            + (excluded.isEmpty ? "" : "; excluded: " + excluded.sorted(by: <).map(\.value).joined(separator: "; "))
    }

    private func words(_ target: Target, _ exclusion: TargetSet.Exclusion, _ requirement: TargetSet.Requirement) -> (
        evidence: String, age: Int64?
    ) {
        let (node, heard): (String, Int64?) = (target.node, target.ageMilliseconds)
        var health: String = "\(node) is \(target.health.rawValue)"
        if case .better(let own, _, _, _) = requirement {
            health += " with score \(target.score ?? 0), \(source) has \(own)"
        }
        return switch exclusion {
        case .unlisted: ("the cluster does not list node \(node)", nil)
        case .unavailable(let state): ("node \(node) is \(state.rawValue)", viewAge)
        case .silent(let why): (why, heard)
        case .unknownHealth:
            (
                "the health of \(node) is unknown"
                    + (target.scoreWithoutBMC == nil ? "" : ", because its BMC is unreadable"), nil
            )
        case .unhealthy: (health, heard)
        case .environment(let cause): ("on \(node) the \(cause.criticalWords)", heard)
        case .corruptsData: (danger(of: node) ?? "", viewAge)
        case .evacuated: ("\(node) is itself evacuated", viewAge)
        case .evacuating: ("\(node) is itself evacuating", heard)
        case .recovering:
            ("\(node) is in the waiting time after its repair, which forewarn clear \(node) ends there", heard)
        case .malformedLevel(let text):
            ("\(HealthLevel.attribute) of \(node) is \(text.debugDescription), which Forewarn never writes", viewAge)
        case .withinMargin(let counted):
            (
                health + (counted == target.score ? "" : " (\(node) counts as \(counted))")
                    + "; the margin is \(configuration.scoreMargin)", heard
            )
        }
    }

    // MARK: - Data, fencing, budget

    package func fencePathProved(to node: String) -> GateAnswer {
        guard view.stonithEnabled else {
            let option = FencingOption.enabled.name(renamed: view.renamedFencingOptions)
            return GateAnswer(.fencePathProved, .no, "\(option) is false", ageMilliseconds: viewAge)
        }
        // The device's monitor may have run anywhere. Who would have to do it has tried it from where it stands.
        var testers: [String] {
            FencingDuty.testers(of: node, among: others.filter { $0.silence == nil }.map(\.node), in: view)
        }
        let failed: [Target] = node == source ? others.filter { $0.cannotFence.contains(node) } : []
        if !failed.isEmpty, failed.count >= min(FencingDuty.testersPerNode, testers.count) {
            return GateAnswer(
                .fencePathProved, .no,
                "\(failed.map(\.node).commaList) failed its latest fencing test of \(node); see forewarn status there",
                ageMilliseconds: failed.compactMap(\.ageMilliseconds).max())
        }
        let verdict: FencingVerdict = FencingVerdict(of: node, paths: view.fencePaths)
        return GateAnswer(
            .fencePathProved, verdict.state == .verified ? .yes : verdict.state == .impossible ? .no : .unknown,
            verdict.evidence, ageMilliseconds: viewAge)
    }

    var pacing: MovePacing {
        MovePacing(moves: moves, now: now, boot: boot, configuration: configuration, nodes: view.nodes.count)
    }

    package func moveIntervalOver() -> GateAnswer { pacing.interval }

    package func budgetLeft() -> GateAnswer { pacing.budget }

    package func noHold() -> GateAnswer {
        if let hold {
            return GateAnswer(
                .noHold, .no, "\(hold.owner) holds this node: \(hold.reason); forewarn unhold lifts it",
                ageMilliseconds: hold.since.age(at: now, boot: boot).wholeMilliseconds)
        }
        if let peer = heldPeers.first(where: { held in held == source || targets.contains { $0.node == held } }) {
            return GateAnswer(.noHold, .no, "an operator holds \(peer); forewarn unhold on \(peer) lifts it")
        }
        return GateAnswer(.noHold, .yes, "no hold is set")
    }
}
