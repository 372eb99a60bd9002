package import HealthModel

/// Decides what this node's agent does next. A state machine without I/O: it receives everything it may know, returns one
/// step at a time, and is informed how each action ended. It does not know whether its decisions are carried out or only
/// recorded (I9).
///
/// Each component owns its state, reads the same immutable `DecisionContext` and returns a `Proposal`. The engine passes
/// events to them and sets their priority.
package struct DecisionEngine: Equatable, Sendable {
    package private(set) var configuration: DecisionConfiguration

    private var evacuation: Evacuation
    private var mark: DangerMark = DangerMark()
    private var selfPowerOff: SelfPowerOff
    private var peerPowerOff: PeerPowerOff
    private var migrations: MigrationRecovery = MigrationRecovery()
    private var upkeep: PreferenceUpkeep = PreferenceUpkeep()

    private var peers: PeerTracker
    private var environment: SharedEnvironment
    private var link: ServiceLinkWatch = ServiceLinkWatch()
    private var battery: BatteryShutdown = BatteryShutdown()
    private var peerPowerOn: PeerPowerOn
    private var readiness: ReadinessWatch = ReadinessWatch()
    private var retries: RetrySchedule = RetrySchedule()
    private var uptime: UptimeLog
    /// Runs while the DC is not idle.
    private var transition: ConditionTimer = ConditionTimer()
    private var hold: DecisionState.OperatorHold?

    package mutating func step(_ input: DecisionInput) -> Decision {
        observe(input)
        let oneSided = environment.evacuation(for: input.assessment, configuration)
        if oneSided != nil { evacuation.causePersists() }
        let ownChoice = oneSided?.choice ?? LadderChoice.wanted(by: input.assessment)
        let context = context(input)
        let planned = context.flatMap { consolidation($0).choice(replacing: ownChoice) }
        // A red peer reports unknown while it suspects a further fault, which must not restart the dwell.
        if let peer = planned?.consolidatesOn, peers.fresh(peer, at: input.now)?.health != .unknown {
            evacuation.consolidationContinues()
        }
        let choice = planned ?? ownChoice
        var proposal: Proposal
        if let context {
            readiness.observe(context)
            proposal = propose(choice, oneSided: oneSided?.source.alarm(in: context.view), context)
        } else {
            proposal = .wait(input.cluster.whyUnusable)
            if case .never = input.cluster { proposal.step = .refresh }
        }
        let decision = Decision(proposal, for: choice, held: evacuation.rung, at: input.now)
        return input.view.map { requiringFreshView(decision, $0, input.assessment) } ?? decision
    }

    // MARK: - Priority

    /// First an ending battery and what a peer is owed, then this node's own health, then housekeeping.
    private mutating func propose(_ choice: LadderChoice?, oneSided: Alarm?, _ context: DecisionContext) -> Proposal {
        selfPowerOff.evaluationBegan()
        let guests = migrations.evaluate(context)
        var powerOn: Proposal? = peerPowerOn.evaluate(context)
        let alarms: [[Alarm]] = [
            consolidation(context).alarms, SettingsCheck.alarms(context.view), readiness.silenceAlarms(context),
            [SharedEnvironment.stopAlarm(context), oneSided].compactMap(\.self), guests.alarms,
            readiness.fencingAlarms(context), LesserRisk.alarms(context), powerOn?.alarms ?? [],
            readiness.drainAlarms(context) ?? evacuation.overdueAlarms(choice, context),
        ]
        powerOn?.alarms = []
        let owed = Proposal(alarms: alarms.flatMap(\.self)).then(battery.evaluate(context)).then(
            peerPowerOff.evaluate(context))
        guard owed.isWaiting else { return owed }

        let own = proposeOwn(choice, context)
        // Why a peer is still on is reported only while this node has nothing of its own to explain.
        let isQuiet = own.isWaiting && own.gate.isEmpty && !(own.wanted ?? choice?.rung ?? context.held).isEvacuation
        let proposal = isQuiet && owed.reason != nil ? owed.then(own.unexplained) : owed.unexplained.then(own)
        let result = proposal.then(peerPowerOff.inquiry(context, recheckingBy: proposal.recheckAt)).then(guests.retry)
            .then(powerOn)
        guard result.isWaiting, evacuation.handshake.intent == nil, selfPowerOff.nonce == nil else { return result }
        return result.then(upkeep.evaluate(context))
    }

    /// - Parameter choice: nil while this node's health is unknown.
    private mutating func proposeOwn(_ choice: LadderChoice?, _ context: DecisionContext) -> Proposal {
        // Being able to serve comes before everything else (I1).
        if let lift = standby(context)?.lift(), !lift.isWaiting { return lift }
        if let cancel = selfPowerOff.cancelIfNeededInService(context) { return cancel }
        guard let choice else {
            return Proposal.wait("No action: the health of this node is unknown").then(
                evacuation.handshake.withdrawal("the health of this node became unknown")?.unexplained
                    ?? LastServingNode(context).relaxWhileUnknown())
        }
        if choice.powerOffCauses.isEmpty { selfPowerOff.causesEnded() }
        if choice.rung.isEvacuation { return evacuate(choice, context) }
        if evacuation.hasBegun(context.local) {
            guard evacuation.recovery.isOver(context.input) else {
                let proposal = evacuate(choice, context)
                return evacuation.recovery.explain(proposal, context).then(evacuation.recovery.endUrgency(context))
            }
            if let withdrawal = selfPowerOff.withdrawalAfterRecovery() { return withdrawal }
        }
        return stayInService(choice.rung, choice, context)
    }

    /// What follows each stage of an evacuation.
    private mutating func evacuate(_ choice: LadderChoice, _ context: DecisionContext) -> Proposal {
        let lastNode = LastServingNode(context)
        switch evacuation.evaluate(choice, context) {
        case .underWay(let proposal): return proposal
        case .backInUse: return lastNode.restoreLostValue() ?? Proposal()
        case .blocked(let proposal):
            if let relax = lastNode.relax() ?? lastNode.restoreLostValue() { return proposal.then(relax) }
            guard context.mayStartAvoiding else { return proposal }
            return stayInService(.avoid, choice, after: proposal, context)
        case .occupied(let proposal):
            if let update = mark.update(for: choice.dangerous, context) { return proposal.then(update) }
            selfPowerOff.nodeServes()
            return proposal.then(lastNode.relax(evenWithoutReplica: choice.dangerous.isEmpty && !context.isMarked))
        case .vacated(let proposal):
            return proposal.then(
                mark.update(for: choice.dangerous, context)
                    ?? selfPowerOff.evaluate(choice, standbyID: evacuation.reusableStandbyID(context), context)
                    ?? SelfPowerOff.restartedWithFault(choice, context).then(standby(context)?.lift()))
        }
    }

    /// Observe or avoid.
    private mutating func stayInService(
        _ rung: Rung, _ choice: LadderChoice, after blocked: Proposal = Proposal(), _ context: DecisionContext
    ) -> Proposal {
        if let stop = evacuation.moveNoLongerNeeded() ?? mark.block(context) {
            return blocked.then(stop)
        }
        switch Avoidance.evaluate(rung, causes: choice.causes, after: blocked, context) {
        case .pending(let proposal): return proposal
        case .published(let rung, let proposal):
            evacuation.end(at: rung)
            return proposal.then(mark.reset(context) ?? standby(context)?.lift())
        }
    }

    /// Nothing is done, simulated or refused on an expired view (I2), and the view is kept fresh while something is under way.
    private func requiringFreshView(_ decision: Decision, _ view: ClusterView, _ own: Assessment) -> Decision {
        var decision = decision
        let now = decision.decidedAt
        let age = view.observedAt.age(at: now)
        var isUnderWay: Bool {
            evacuation.handshake.intent != nil || selfPowerOff.nonce != nil || !decision.gate.closed.isEmpty
                || decision.wanted.isEvacuation && !view.workload(on: view.localNode).isEmpty
                || peers.isAnyLeaving(view, at: now) || ServiceLinkWatch.awaitsPeers(own)
                || own.ups == .low && view.hasServingPeer
                || view.nodes.contains { $0.stall?.phase == .stalled || $0.stall?.phase == .hung }
        }
        if age > view.timeToLive(atLeast: configuration.viewTimeToLive),
            decision.step != .wait || !decision.gate.isEmpty
        {
            decision.step = .refresh
        } else if decision.step == .wait, isUnderWay {
            let next = now.advanced(by: configuration.watchInterval)
            if age >= configuration.watchInterval {
                decision.step = .refresh
            } else {
                decision.recheckAt = min(decision.recheckAt ?? next, next)
            }
        }
        return decision
    }

    // MARK: - Events

    private mutating func observe(_ input: DecisionInput) {
        let hasStamps = evacuation.hasStamps || peerPowerOff.hasStamps
        if let reboot = uptime.advance(input, hasStamps: hasStamps) {
            evacuation.carry(across: reboot)
            peerPowerOff.carry(across: reboot)
        }
        if hold?.isOver(at: input.now, boot: input.boot) == true { hold = nil }
        peers.observe(input)
        mark.observe(input)
        evacuation.observe(input, configuration)
        environment.observe(input, peers)
        link.observe(input)
        battery.observe(input)
        peerPowerOn.observe(input)
        selfPowerOff.observe(input, peers)
        guard let view = input.view else { return }
        transition.update(view.transition != .idle, at: input.now)
        migrations.observe(view, at: input.now)
    }

    /// Reads the peers' statements and nothing else.
    package mutating func hear(_ input: DecisionInput) { peers.observe(input) }

    mutating func hear(_ statement: NodeStatement) { peers.read(statement) }

    /// An unconfirmed action counts as done wherever that is the safe assumption.
    package mutating func finished(_ action: Action, _ outcome: ActionOutcome, _ input: DecisionInput) {
        let result = ActionResult(action: action, outcome: outcome, input: input)
        let planned = context(input).flatMap { consolidation($0).choice(replacing: .wanted(by: input.assessment)) }
        evacuation.finished(result, isConsolidating: planned != nil)
        mark.finished(result)
        selfPowerOff.finished(result)
        peerPowerOff.finished(result)
        peerPowerOn.finished(result)
        migrations.finished(result)
        retries.finished(result, pause: peerPowerOff.retryPause(after: result))
    }

    /// An operator cleared the latched findings.
    /// - Parameter kept: findings that are still active. A dangerous one keeps the mark and the evacuation.
    package mutating func cleared(keeping kept: [Finding] = []) {
        let active = kept.filter { $0.confidence == .confirmed }
        selfPowerOff.cleared(keeping: active)
        guard !active.contains(where: { $0.consequence == .corruptsData }) else { return }
        evacuation.cleared()
        mark.cleared()
    }

    /// After a reload.
    package mutating func configure(_ configuration: DecisionConfiguration) {
        self.configuration = configuration
        evacuation.configure(configuration)
        peers.timeToLive = configuration.peerTimeToLive
    }

    package mutating func setHold(_ hold: DecisionState.OperatorHold?) { self.hold = hold }

    /// As after a restart: the next statement has no intent, and a move that is still needed is announced again.
    package mutating func forgetAnnouncement() { evacuation.announcementLost() }

    // MARK: - Queries

    /// This node's status for its peers.
    package func statement(
        _ input: DecisionInput, mode: AgentMode, sequence: UInt64, announcing: PeerStatement.Intent? = nil
    ) -> PeerStatement {
        // Only an agent that acts could withdraw the request again, and its standby with it.
        let request = mode == .act ? selfPowerOff.request : nil
        let own = input.assessment
        // A node that suspects a failure is no target, so that of two that fail together neither moves onto the other.
        let doubts = own.suspectsFailure
        var statement = PeerStatement(
            boot: input.boot, seq: sequence, health: doubts ? .unknown : own.health,
            score: doubts ? nil : own.score?.points, mode: mode,
            rung: request == nil ? evacuation.rung : .powerOff, intent: announcing ?? evacuation.handshake.intent,
            powerOff: request, hold: hold == nil ? nil : true, moved: evacuation.budget.lastOwnMove(input))
        statement.relayed = evacuation.budget.relayedMove(input)
        if mode == .act, selfPowerOff.awaitsGuests { statement.stopsGuests = true }
        if own.isRehearsal { statement.rehearses = true }
        if own.corruptsData { statement.corrupts = true }
        if own.stalls { statement.stalls = true }
        if own.health == .yellow, context(input).map(PowerOffGate.init)?.wouldFence == true { statement.fences = true }
        SharedEnvironment.describe(own, plan: configuration.environmentPlan, in: &statement)
        if statement.consolidates == true {
            statement.hostsUPS = configuration.hostsUPS(on: input.view?.localNode ?? "")
        }
        (statement.link, statement.scoreWithoutBMC) = (link.status(input), own.scoreWithoutBMC)
        if request == nil { statement.drives = own.sharedDrives }
        return statement
    }

    /// The plan is to consolidate, and both nodes have shared a cause for long enough.
    package func isPlanDue(at now: MonotonicInstant) -> Bool { environment.planDueFor(configuration, at: now) != nil }

    /// The consolidation that only the peer's mode prevents, with an explanation.
    package func planStoppedByMode(_ input: DecisionInput) -> (causes: [Finding], words: String)? {
        isPlanDue(at: input.now) ? context(input).flatMap { consolidation($0).stoppedByMode } : nil
    }

    package func peerKnowledge(of node: String, at now: MonotonicInstant) -> PeerKnowledge {
        peers.knowledge(of: node, at: now)
    }

    /// Until this node's recovery dwell ends; nil if it does not end by itself.
    package func remainingDwell(_ input: DecisionInput) -> Duration? { evacuation.recovery.remainingDwell(input) }

    /// The gate for moving what runs on `source`.
    package func gateKeeper(_ input: DecisionInput, _ view: ClusterView, source: String) -> GateKeeper {
        gateFacts.keeper(input, view, source: source)
    }

    package func isReporting(_ node: String, at now: MonotonicInstant) -> Bool { peers.isFresh(node, at: now) }

    package func lacksAgent(_ node: NodeView, in view: ClusterView) -> Bool { peers.lacksAgent(node, in: view) }

    /// The peers whose fencing this node tests. After a restart it gives the others time to send a heartbeat.
    package func fencingTargets(in view: ClusterView, at now: MonotonicInstant) -> [String] {
        func isReporting(_ node: String) -> Bool {
            guard case .unproven = peers.knowledge(of: node, at: now) else { return peers.isFresh(node, at: now) }
            return readiness.silence(of: node, at: now) < configuration.peerTimeToLive
        }
        return FencingDuty.targets(in: view, peers, isReporting: isReporting, at: now)
    }

    /// Where this node's workload would go now.
    package func targets(_ input: DecisionInput, _ view: ClusterView) -> TargetSelection {
        let available: GateKeeper = gateKeeper(input, view, source: view.localNode)
        let oneSided: LadderChoice? = environment.evacuation(for: input.assessment, configuration)?.choice
        guard let choice = oneSided ?? .wanted(by: input.assessment), choice.rung.isEvacuation else {
            return TargetSelection(available)
        }
        let level: HealthLevel = LesserRisk.overridesDwell(choice, available) ? .urgent : choice.level
        return TargetSelection(choice, level: level, available, own: input.assessment)
    }

    /// The simulation that `planDrain` needs.
    package func drainRequest(of node: String, options: DrainOptions, _ input: DecisionInput) -> PreviewRequest? {
        guard let view = input.view, view.node(named: node)?.standby == false else { return nil }
        var informed: DecisionEngine = self
        informed.hear(input)
        return options.targets(informed.gateKeeper(input, view, source: node)).standbyRequest
    }

    func isMarked(_ local: NodeView) -> Bool { mark.isSet(on: local) }

    package func planDrain(
        of node: String, mark: StandbyMark, _ input: DecisionInput, preview: PreviewKnowledge?,
        options: DrainOptions = DrainOptions()
    ) -> DrainPlan {
        DrainPlanner.drain(node, mark: mark, input, gateFacts, preview: preview, options: options)
    }

    package func planUndrain(
        of node: String, by owner: String? = nil, _ input: DecisionInput, preview: PreviewKnowledge? = nil
    ) -> DrainPlan {
        DrainPlanner.undrain(node, by: owner, input, preview: preview)
    }

    package static func drainProgress(of node: String, markID: String, moves: [DrainMove], in view: ClusterView)
        -> DrainProgress
    {
        DrainPlanner.progress(of: node, markID: markID, moves: moves, in: view)
    }

    package static func workload(on node: String, in view: ClusterView) -> [ResourceView] { view.workload(on: node) }

    package static let markOwner: String = StandbyMark.agentOwner

    // MARK: - What components see of each other

    private var gateFacts: GateFacts {
        GateFacts(
            configuration: configuration, peers: peers, budget: evacuation.budget, hold: hold, held: evacuation.rung,
            heat: environment.heat)
    }

    /// nil without a view that lists this node.
    private func context(_ input: DecisionInput) -> DecisionContext? {
        DecisionContext(input, gateFacts, mark: mark, retries: retries, transitionAge: transition.age(at: input.now))
    }

    private func consolidation(_ context: DecisionContext) -> Consolidation {
        Consolidation(
            context: context, dueFor: environment.planDueFor(configuration, at: context.now),
            answered: selfPowerOff.answeredSharedCauses, isPoweringOff: selfPowerOff.nonce != nil)
    }

    private func standby(_ context: DecisionContext) -> OwnedStandby? {
        OwnedStandby(context, powerOffID: selfPowerOff.nonce, evacuationID: evacuation.activeStandbyID)
    }

    // MARK: - Storage

    /// After a restart.
    package init(configuration: DecisionConfiguration, state: DecisionState) {
        self.configuration = configuration
        evacuation = Evacuation(state, configuration)
        selfPowerOff = SelfPowerOff(state)
        peerPowerOff = PeerPowerOff(state)
        peers = PeerTracker(timeToLive: configuration.peerTimeToLive)
        environment = SharedEnvironment(state)
        peerPowerOn = PeerPowerOn(state)
        uptime = UptimeLog(state)
        hold = state.hold
    }

    /// What has to survive a restart.
    package var state: DecisionState {
        var state: DecisionState = DecisionState()
        evacuation.save(to: &state)
        mark.save(to: &state)
        selfPowerOff.save(to: &state)
        peerPowerOff.save(to: &state)
        peerPowerOn.save(to: &state)
        environment.save(to: &state)
        uptime.save(to: &state)
        state.hold = hold
        return state
    }
}
