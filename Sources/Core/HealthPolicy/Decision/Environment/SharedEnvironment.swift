import HealthModel

/// Tracks heat and loss of mains power: whether the peer has them too, and for how long.
struct SharedEnvironment: Equatable, Sendable {
    /// Stored, so that a restart neither shortens nor repeats the wait for parts to cool.
    enum Heat: Equatable {
        case normal
        case shared
        case cooling(since: Stamp)

        func cooledFor(_ input: DecisionInput) -> Duration? {
            switch self {
            case .normal: nil
            case .shared: .zero
            case .cooling(let since): input.age(of: since)
            }
        }
    }

    private(set) var heat: Heat
    /// By the name of the cause: one that follows another does not inherit its time.
    private var sharedSince: [String: MonotonicInstant] = [:]
    private var oneSided: OneSidedEnvironment?

    init(_ state: DecisionState) {
        heat = state.coolsDown == true ? .shared : state.coolingSince.map(Heat.cooling) ?? .normal
    }

    func save(to state: inout DecisionState) {
        if heat == .shared { state.coolsDown = true }
        if case .cooling(let since) = heat { state.coolingSince = since }
    }

    /// The causes that both nodes of an intact pair report.
    static func causes(_ input: DecisionInput, _ peers: PeerTracker) -> [SharedCause] {
        guard input.assessment.hasEnvironmentFinding, let view = input.view, view.isIntactPair,
            let status = view.peers.first.flatMap({ peers.fresh($0.name, at: input.now) })
        else { return [] }
        return input.assessment.sharedCausesForThePlan.filter(status.reports)
    }

    mutating func observe(_ input: DecisionInput, _ peers: PeerTracker) {
        let own = input.assessment
        guard own.hasEnvironmentFinding || heat != .normal || !sharedSince.isEmpty || oneSided != nil else { return }
        let targets = peers.statusOfTargets(input)
        sharedSince = Dictionary(
            uniqueKeysWithValues: Self.causes(input, peers).map { ($0.rawValue, sharedSince[$0.rawValue] ?? input.now) }
        )
        if input.view != nil {
            oneSided = OneSidedEnvironment(own, peers: targets, continuing: oneSided, at: input.now)
        }
        switch heat {
        case _ where own.sharedCauses.contains(.heat) && targets.contains { $0?.reports(.heat) == true }: heat = .shared
        case .shared:
            // It stays shared while no peer knows its health, unless this node knows that it is cool.
            let mayBeHot = own.health == .unknown || !own.findings(of: .heat).isEmpty
            if mayBeHot, targets.allSatisfy({ $0?.health ?? .unknown == .unknown }) { break }
            heat = .cooling(since: Stamp(boot: input.boot, at: input.now, node: ""))
        case .cooling(let since) where input.age(of: since) >= SharedCause.coolingDown: heat = .normal
        case .cooling, .normal: break
        }
    }

    /// How long a consolidation has been due; nil if it is not.
    func planDueFor(_ configuration: DecisionConfiguration, at now: MonotonicInstant) -> Duration? {
        guard configuration.environmentPlan == .consolidate, let age = sharedSince.values.min()?.age(at: now),
            age >= configuration.consolidateAfter
        else { return nil }
        return age - configuration.consolidateAfter
    }

    /// The evacuation that is due because only this node's environment is critical.
    func evacuation(
        for own: Assessment, _ configuration: DecisionConfiguration
    ) -> (choice: LadderChoice, source: OneSidedEnvironment)? {
        oneSided.flatMap { source in source.choice(own, configuration).map { ($0, source) } }
    }

    static func describe(_ own: Assessment, plan: EnvironmentPlan, in statement: inout PeerStatement) {
        let shared = own.sharedCauses
        statement.environment = shared.map(\.rawValue).nilIfEmpty
        statement.critical = own.criticalCauses.map(\.rawValue).nilIfEmpty
        statement.unaffected = own.unaffectedCauses.nilIfEmpty
        guard plan == .consolidate, !shared.isEmpty else { return }
        statement.consolidates = true
        if own.endsBySharedCause { statement.ends = true }
        if shared.contains(.mains), !own.sharedCausesForThePlan.contains(.mains) { statement.mainsUnsure = true }
    }

    /// The environment never makes a node worse than yellow, even when it is about to stop it.
    static func stopAlarm(_ context: DecisionContext) -> Alarm? {
        let stop = context.assessment.findings.first {
            $0.isSharedStop && $0.confidence == .confirmed && $0.isReceding != true
        }
        guard let stop, !context.workload.isEmpty else { return nil }
        return Alarm(
            .shutdownImminent, .critical,
            "\(context.node) is about to be stopped (\(stop.label)) and carries workload; remove the cause, or run "
                + "forewarn drain \(context.node) if another node will last longer")
    }
}

extension ClusterView {
    /// Two members, neither in standby except by its own agent.
    var isIntactPair: Bool {
        nodes.count == 2 && local != nil
            && nodes.allSatisfy { $0.isMember && (!$0.standby || $0.agentStandbyID != nil) }
    }
}
