package import HealthModel
package import HealthPolicy

/// One node's agent, without I/O or a clock. The daemon, the scenarios and the simulation all drive this type: they pass
/// in events, run the effects, and return each request's result as another event.
///
/// `handle` applies the event and then advances whatever can proceed. These rules hold in any order of events:
/// - an action is in the state file, or that write has failed, before it is requested;
/// - at most one cluster mutation, one repair and one statement are in flight;
/// - a reply that nothing waits for any more is ignored;
/// - `hold`, `clear` and reloads take effect at once, and cancel an action that has not been requested yet;
/// - heartbeats continue while an evaluation is stuck, and then report unknown health.
package struct AgentStateMachine {
    /// The calls into the engine, which the simulation replaces to plant bugs.
    package struct Hooks {
        package var step: (inout DecisionEngine, DecisionInput) -> Decision = { $0.step($1) }
        package var planInput: (DecisionInput) -> DecisionInput = { $0 }
        package var repairInput: (RepairPolicy.Input) -> RepairPolicy.Input = { $0 }

        package init() {}
    }

    /// Evaluations and operators' commands take turns.
    private enum Activity {
        case idle
        case evaluating(Evaluation)
        case commanding(ClusterCommandRun)

        /// Changes the running evaluation. It cannot start or end one.
        var evaluation: Evaluation? {
            get { if case .evaluating(let current) = self { current } else { nil } }
            set { if case .evaluating = self, let newValue { self = .evaluating(newValue) } }
        }

        /// The same for the running command.
        var command: ClusterCommandRun? {
            get { if case .commanding(let current) = self { current } else { nil } }
            set { if case .commanding = self, let newValue { self = .commanding(newValue) } }
        }
    }

    package private(set) var settings: AgentSettings
    package private(set) var run: AgentRun
    package private(set) var engine: DecisionEngine
    package private(set) var assessor: any AssessorPort
    package private(set) var assessment: Assessment
    /// The last decision that needed no further read or preview.
    package private(set) var decision: Decision?
    package private(set) var ledger: DecisionLedger
    package private(set) var cluster: ClusterTracker = ClusterTracker()
    package private(set) var persistence: StatePersistence
    package private(set) var fencing: FencingBook = FencingBook()
    package private(set) var rehearsal: RehearsalWatch = RehearsalWatch()

    private let hooks: Hooks
    private var modes: ModeControl
    private var startup: StartupGuard
    private var verdicts: VerdictTracker
    private var channel: StatementChannel = StatementChannel()
    private var notifiesUntil: MonotonicInstant?
    private var quiet: QuietPeriod = QuietPeriod()
    private var powerOffs: PowerOffAlarms
    private var standalone: StandaloneWatch = StandaloneWatch()
    private var repairs: RepairLane
    private var memo: ShadowMemo?
    private var commands: CommandQueue = CommandQueue()

    private var activity: Activity = .idle
    private var pending: PendingAction?
    /// When the last evaluation ended.
    private var evaluatedAt: MonotonicInstant
    private var isWakeQueued: Bool = false
    private var isPreviewTooSlow: Bool = false

    private var moment: Moment
    private var out: Outbox = Outbox()

    /// - Parameter assessor: made from `stored.state.assessor`.
    package init(
        settings: AgentSettings, run: AgentRun, stored: StoredState, assessor: any AssessorPort, at now: Moment,
        hooks: Hooks = Hooks()
    ) {
        let state: AgentState = stored.state
        self.settings = settings
        self.run = run
        self.hooks = hooks
        self.assessor = assessor
        engine = DecisionEngine(configuration: settings.decision, state: state.decision)
        ledger = state.ledger ?? DecisionLedger()
        assessment = self.assessor.assess(at: now.instant)
        persistence = StatePersistence(stored)
        modes = ModeControl(configured: settings.mode, recorded: state.mode)
        startup = StartupGuard(state, release: run.release, at: now.instant)
        verdicts = VerdictTracker(state.verdict)
        powerOffs = PowerOffAlarms(state.decision.fenced)
        repairs = RepairLane(startedAt: Int64(now.wall))
        evaluatedAt = now.instant
        moment = now
    }

    package mutating func handle(_ event: AgentEvent, _ now: Moment) -> [Effect] {
        moment = now
        apply(event)
        while advance() {}
        if channel.isFree, channel.isHeartbeatDue || commands.needsStatement { sendHeartbeat() }
        if persistence.isSettled { commands.stateSaved(&out) }
        return out.flush()
    }

    // MARK: - Queries

    package var node: String { cluster.lastView?.localNode ?? settings.node ?? "this node" }
    package var mode: AgentMode { modes.current }
    package var isEvaluating: Bool { activity.evaluation != nil || isWakeQueued }
    package var isHeartbeatRunning: Bool { channel.isHeartbeatRunning }
    /// Our statement as it was last read back; nil if that failed.
    package var confirmedStatement: PeerStatement? { channel.confirmed }

    /// The cluster mutation of the agent's own that has been requested and cannot be recalled.
    package var underWay: Action? { pending.flatMap { $0.isSent && !$0.action.kind.isStatement ? $0.action : nil } }

    package var verdict: NodeVerdict {
        var verdict: NodeVerdict = verdicts.verdict
        if startup.isWaiting(at: now) { verdict.blockedBy = .startup }
        if mode != .act { verdict.blockedBy = .mode }
        // A preview passes over the mode, and must not pass over a hold.
        if engine.state.hold != nil { verdict.blockedBy = .hold }
        return verdict
    }

    package var checkpoint: Checkpoint {
        Checkpoint(node: node, mode: mode, engine: engine, assessor: assessor, cluster: cluster)
    }

    package var alarms: [Alarm] {
        let derived: NodeAlarms = NodeAlarms(
            node: node, assessment: assessment, cluster: cluster, modes: modes,
            standaloneResponse: settings.isStandalone
                ? settings.platform.responseToFailure(of: node, acts: mode == .act, isHeld: engine.state.hold != nil)
                : nil)
        var all: [Alarm?] = decision?.alarmDetails ?? []
        if isPreviewTooSlow { all.append(derived.slowPreview) }
        if decision?.reportsFault != true { all.append(derived.unhealthy) }
        all += [standalone.alarm, cluster.alarm]
        all += powerOffs.alarms + fencing.alarms(of: node)
        all += [
            startup.alarm, modes.installationAlarm(isStandalone: settings.isStandalone), derived.leftoverEvacuation,
            modes.observeOnlyAlarm,
        ]
        all +=
            [derived.fullEventLog, derived.missingStallReporter]
            + persistence.alarms(isObserveOnly: modes.observeOnlyAlarm != nil)
        all += derived.otherVersions(than: run.release)
        // An unreachable cluster already explains a failed statement.
        if cluster.alarm == nil { all.append(channel.alarm) }
        if isStalled { all.append(derived.stalled(for: evaluatedAt.age(at: now))) }
        return all.compactMap(\.self)
    }

    /// No evaluation has ended for so long that the peer must not rely on this node.
    package var isStalled: Bool { isEvaluating && isOverdue }

    package func input(at now: Moment, nonce: String = "supposed") -> DecisionInput {
        DecisionInput(
            now: now.instant, boot: run.boot, wall: Int64(now.wall), assessment: assessment, cluster: cluster.knowledge,
            statements: cluster.statements.all, previews: cluster.previews, nonce: nonce)
    }

    /// When to send `wake` if nothing happens before.
    package func nextWake(at now: MonotonicInstant) -> MonotonicInstant {
        if let remaining = quiet.remaining(at: now) { return now.advanced(by: remaining) }
        let regular: MonotonicInstant = now.advanced(by: watchInterval ?? settings.heartbeatInterval)
        guard let recheck = decision?.recheckAt, recheck < regular else { return regular }
        // An instant in the past must not make the driver spin.
        return max(recheck, now.advanced(by: .milliseconds(10)))
    }

    /// How much longer moving services are left alone; nil if none are.
    package func quietTime(at now: MonotonicInstant) -> Duration? { quiet.remaining(at: now) }

    /// The view has been read or confirmed since then, or reading it has failed.
    package func knowsCluster(since instant: MonotonicInstant) -> Bool {
        [cluster.view?.observedAt, cluster.unchangedAt].contains { $0.map { $0 >= instant } == true }
            || cluster.hasFailed(since: instant)
    }

    /// When the read or preview that is in flight was requested. No other can start before it ends.
    package var clusterQueriedAt: MonotonicInstant? { cluster.wait?.since }

    /// What an operator's command is waiting for.
    package func delay(at now: MonotonicInstant) -> String {
        let action: ActuatorWait? = pending.flatMap {
            $0.isSent ? ActuatorWait(task: "to run \($0.action.kind.word)", since: $0.input.now) : nil
        }
        return (cluster.wait ?? activity.command?.wait ?? action ?? channel.wait)?.text(at: now)
            ?? "forewarnd is busy with another step"
    }

    private var now: MonotonicInstant { moment.instant }
    private var troubledPeers: Set<String> { RehearsalWatch.troubled(cluster.lastView, engine, at: now) }
    private var isQuiet: Bool { quiet.remaining(at: now) != nil }
    private var isOverdue: Bool { evaluatedAt.age(at: now) > settings.decision.peerTimeToLive }

    /// How often the cluster needs reading besides when the engine asks; nil while nothing is under way.
    private var watchInterval: Duration? {
        if settings.isStandalone { return nil }
        // A real fault of a peer must not wait for a heartbeat.
        if rehearsal.fault != nil || RepairLane.isExamining(cluster.view) { return settings.watchInterval }
        if cluster.isReachable, pending == nil {
            switch decision?.step {
            case .wait where !engine.state.fenced.contains { $0.succeeded && !$0.standbyLifted }: return nil
            case .act(let action) where !mode.allows(action): return nil
            default: break
            }
        }
        return assessment.health == .red ? settings.watchInterval : cluster.backedOffInterval(settings)
    }

    private var isAtRest: Bool {
        guard watchInterval == nil, powerOffs.isEmpty, !isPreviewTooSlow, let decision else { return false }
        return decision.alarmDetails.isEmpty && (decision.gate.isEmpty || memo != nil)
    }

    // MARK: - Events

    private mutating func apply(_ event: AgentEvent) {
        switch event {
        case .started:
            modes.record(underWay: nil, &out)
            save()
        case .wake: isWakeQueued = true
        case .heartbeat: beginHeartbeat()
        case .report(let report): received(report)
        case .reply(let id, let reply): received(reply, to: id)
        case .revisionChecked(let reply, let askedAt):
            cluster.revisionChecked(reply, askedAt: askedAt)
            guard cluster.needsRead(every: nil, at: now) else { return }
            isWakeQueued = true
            out.add(.wakeSoon)
        case .command(let id, let command): execute(command, id)
        case .commandTimedOut(let id): timeOut(id)
        case .reloaded(let next): reload(next)
        case .modeLowered(let lower):
            guard lower == .shadow else { return }
            settings.mode = lower
            changeMode { $0.lower(to: lower) }
        case .observeOnly(let reason, let lacksConfiguration):
            modes.observeOnly(because: reason, lacksConfiguration: lacksConfiguration, persistence.damage)
        case .installationChecked(let flaw): changeMode { $0.installationChecked(flaw) }
        case .notifierReported(let until): notifiesUntil = until
        case .fencingTestsDue:
            guard let view = cluster.view, fencing.keep(engine.fencingTargets(in: view, at: now)) else { return }
            received(FencingBook.report(fencing.tests, at: moment, isSweep: true))
        case .fencingTested(let test):
            guard fencing.took(test) else { return }
            received(FencingBook.report([test], at: Moment(test.testedAt, wall: moment.wall), isSweep: false))
        case .drivesReplaced(let drives):
            guard case .cleared = assessor.clear(parts: drives, at: now) else { return }
            out.record(.cleared(parts: drives))
            out.add(.wakeSoon)
        case .rehearsal(let order):
            rehearsal.take(order, troubled: troubledPeers, isEvacuated: engine.state.held.isEvacuation, at: now)
            assessor.setTestFault(rehearsal.fault)
            assess()
            if order != .renew { reconsider() }
        }
    }

    private mutating func received(_ report: ProbeReport) {
        assessor.received(report, at: now)
        out.record(.report(report))
        out.add(.wakeSoon)
    }

    private mutating func received(_ reply: Reply, to id: RequestID) {
        // Swift 6.3's optimiser crashes on comparing these optionals directly.
        if let awaited = cluster.pendingID, awaited == id {
            cluster.received(reply, viewTimeToLive: settings.decision.viewTimeToLive, at: now, &out)
            if case .view(let view, _) = reply { viewChanged(view) }
        } else if let awaited = channel.pendingID, awaited == id {
            statementEnded(reply, id)
        } else if let awaited = persistence.pendingID, awaited == id {
            persistence.received(reply, &out)
        } else if let awaited = activity.command?.pendingID, awaited == id {
            activity.command?.received(reply, &cluster, at: moment.instant, &out)
        } else if let awaited = pending?.requestID, awaited == id {
            finishAction(reply.outcome(at: now))
        } else if let awaited = repairs.pendingID, awaited == id {
            guard repairs.received(reply, at: now, &out) else { return }
            cluster.markOutdated()
            out.add(.wakeSoon)
        } else if let since = channel.revisionRequested(as: id) {
            cluster.revisionChecked(reply, askedAt: since)
            channel.endHeartbeat(&out)
        }
    }

    private mutating func viewChanged(_ view: ClusterView) {
        changeMode { $0.isClusterOnNodeHealth = view.usesNodeHealth == true }
        assessor.workloadUses(view.paths)
        persistence.clusterRead(hasStatementOfThisBoot: cluster.statements.statement(of: node)?.boot == run.boot)
        if !powerOffs.isEmpty { powerOffs.review(view, cluster.statements, engine.state.fenced) }
    }

    /// Takes the next step of whatever is running, or starts what is queued.
    /// - Returns: false when everything waits for an event.
    private mutating func advance() -> Bool {
        guard cluster.pendingID == nil else { return false }
        if let pending, !pending.runsInBackground { return advance(pending) }
        if case .idle = activity, let next = commands.next() { activity = .commanding(next) }
        switch activity {
        case .evaluating(let evaluation): return advance(evaluation)
        case .commanding(let command): return advance(command)
        case .idle: break
        }
        guard isWakeQueued else { return false }
        beginEvaluation()
        return true
    }

    private mutating func beginEvaluation() {
        isWakeQueued = false
        activity = .evaluating(Evaluation())
        if isQuiet {
            activity.evaluation?.phase = .closing
        } else if cluster.needsRead(every: watchInterval, at: now) {
            cluster.read(at: now, &out)
        }
    }

    // MARK: - Evaluation

    private mutating func advance(_ current: Evaluation) -> Bool {
        switch current.phase {
        case .deciding:
            let next: Evaluation.Phase = decide()
            activity.evaluation?.phase = next
            save()
        case .acting:
            let isUnderWay: Bool = isQuiet || pending != nil
            activity.evaluation?.phase = isUnderWay ? .stating : .deciding
        case .recording:
            memo = mode == .act ? nil : ShadowMemo(assessment, engine, cluster, at: now)
            activity.evaluation?.phase = .stating
        case .stating:
            let statement: PeerStatement = statement(of: engine, input(at: moment))
            if !isQuiet, cluster.isReachable, statement != channel.confirmed {
                guard channel.isFree else { return false }
                let id: RequestID = send(statement)
                activity.evaluation?.phase = .confirming(id)
            } else {
                activity.evaluation?.phase = .closing
            }
        case .confirming(let id):
            guard channel.pendingID != id else { return false }
            activity.evaluation?.phase = .closing
        case .closing:
            guard persistence.isSettled else { return false }
            advanceRepairs()
            (activity, evaluatedAt) = (.idle, now)
            out.add(.evaluated)
        }
        return true
    }

    /// One step of the engine.
    private mutating func decide() -> Evaluation.Phase {
        guard activity.evaluation?.countStep(cluster, at: moment.instant) == true, let limits = activity.evaluation
        else {
            out.record(.stepLimitReached)
            return .stating
        }
        review()
        if settings.isStandalone {
            standalone.observe(assessment.health, of: node, at: now)
            decision = Decision(
                standalone: assessment, on: settings.platform.adapter(on: node), held: engine.state.held, at: now)
            return .stating
        }
        let input: DecisionInput = nextInput()
        let next: Decision = hooks.step(&engine, input)
        if startup.blocks(next, at: now, mode: mode, node: node)
            || memo?.covers(ShadowMemo(assessment, engine, cluster, at: now)) == true
        {
            out.record(.considered(next))
            return .stating
        }
        switch next.step {
        case .refresh where limits.mayRead(cluster):
            out.record(.considered(next))
            cluster.read(at: now, &out)
            return .deciding
        case .preview(let request) where limits.mayPreview(cluster, at: now):
            out.record(.considered(next))
            cluster.preview(request, at: now, &out)
            return .deciding
        case .act(let action) where mode.allows(action) && pending == nil:
            settle(on: next, input, carriedOut: true)
            pending = PendingAction(action, input)
            return .acting
        case .act:
            settle(on: next, input, carriedOut: false)
            return .recording
        case .wait, .refresh, .preview:
            settle(on: next, input, carriedOut: false)
            return .stating
        }
    }

    /// Brings up to date what a step is decided on.
    private mutating func review() {
        assess()
        startup.observe(assessment)
        let (release, local, others) = (run.release, node, cluster.statements.incompatibleVersions)
        changeMode { $0.compare(version: release, of: local, with: others) }
        expireHold()
        out.record(.reviewed(assessment, cluster.statements.all))
    }

    private mutating func settle(on next: Decision, _ input: DecisionInput, carriedOut: Bool) {
        decision = next
        isPreviewTooSlow = if case .preview = next.step { true } else { false }
        if !next.wanted.isEvacuation { persistence.evacuationNotWanted() }
        updateLedger(input) { $0.decided(next) }
        out.record(.decided(next, carriedOut: carriedOut))
    }

    private mutating func advanceRepairs() {
        guard let view: ClusterView = cluster.view, view.repairs != nil else { return }
        let input: RepairPolicy.Input = RepairPolicy.Input(
            view: view, mode: mode, isHeld: engine.state.hold != nil,
            isFit: [.green, .yellow].contains(assessment.health)
                && statement(of: engine, input(at: moment)).corrupts != true,
            peers: cluster.statements.all.reduce(into: [:]) {
                $0[$1.node] = $1.node == node ? nil : cluster.statements.statement(of: $1.node)
            },
            now: now, wall: Int64(moment.wall))
        let isFresh: Bool = view.observedAt.age(at: now) <= view.timeToLive(atLeast: settings.decision.viewTimeToLive)
        if repairs.advance(hooks.repairInput(input), isFresh: isFresh, &out) { cluster.markOutdated() }
    }

    // MARK: - Actions

    private mutating func advance(_ current: PendingAction) -> Bool {
        guard !current.isSent, persistence.isSettled || !current.needsSavedIntent,
            channel.isFree || !current.action.kind.isStatement
        else { return false }
        request(current)
        return true
    }

    private mutating func request(_ current: PendingAction) {
        let action: Action = current.action
        if action.movesWorkload,
            let veto = persistence.vetoEvacuation(of: node, after: engine.state.moves, boot: run.boot)
        {
            return refuseAction(veto)
        }
        let id: RequestID
        if action.kind.isStatement {
            id = send(statement(of: current.applied(to: engine, as: .confirmed), current.input), for: action)
        } else {
            if action.countsAsMove { quiet.moveRequested(at: now) }
            id = out.request(.perform(action, byOperator: false))
        }
        pending?.requestID = id
    }

    private mutating func refuseAction(_ reason: String) {
        finishAction(ActionOutcome(status: .refused, message: reason, finishedAt: now))
    }

    private mutating func finishAction(_ outcome: ActionOutcome) {
        guard let finished = pending else { return }
        let action: Action = finished.action
        pending = nil
        engine.finished(action, outcome, finished.input)
        if action.countsAsMove, mode != .act { engine.forgetAnnouncement() }
        updateLedger(finished.input) { $0.enter(outcome, of: action) }
        out.record(.finished(action, outcome))
        save()
        // A statement leaves view and previews valid, so publication follows an announcement without a read.
        guard !action.kind.isStatement else { return }
        cluster.invalidate(at: now, &out)
        if action.countsAsMove { quiet.moveEnded(succeeded: outcome.succeeded, at: now) }
        if case .fencePeer(let peer, _, let reason) = action.kind, reason != StallView.reason {
            powerOffs.finished(peer, outcome)
            out.add(.wakeSoon)
        } else if action.kind.takesLong {
            out.add(.wakeSoon)
        } else if !action.countsAsMove || !outcome.succeeded {
            activity.evaluation?.allowExtraRead()
            cluster.read(at: now, &out)
        }
    }

    /// The grounds of the last decision have changed: what has not been requested yet is decided again.
    private mutating func reconsider() {
        if let unsent = pending, !unsent.isSent {
            pending = nil
            out.record(.abandoned(unsent.action))
        }
        if case .recording = activity.evaluation?.phase { activity.evaluation?.phase = .deciding }
        save()
        out.add(.wakeSoon)
    }

    // MARK: - Statements

    private mutating func beginHeartbeat() {
        guard !channel.isHeartbeatRunning, !settings.isStandalone else { return }
        if persistence.needsEarlierStatement {
            cluster.markOutdated()
            channel.endHeartbeat(&out)
        } else {
            channel.heartbeatBegan()
        }
    }

    private mutating func sendHeartbeat() {
        assess()
        var input: DecisionInput = input(at: moment)
        if isOverdue {
            (input.assessment.health, input.assessment.score, input.assessment.scoreWithoutBMC) = (.unknown, nil, nil)
        }
        _ = send(statement(of: engine, input))
    }

    private mutating func statementEnded(_ reply: Reply, _ id: RequestID) {
        let outcome: ActionOutcome = channel.received(reply, at: now)
        if case .statements(let all) = reply { cluster.heard(all, at: now, &out) }
        commands.statementEnded()
        if channel.carriedHeartbeat { checkClusterAfterHeartbeat() }
        if let pending, let awaited = pending.requestID, awaited == id {
            if case .announce = pending.action.kind, !mode.allows(pending.action) {
                return refuseAction("the mode changed to \(mode) meanwhile")
            }
            finishAction(outcome)
        }
    }

    private mutating func checkClusterAfterHeartbeat() {
        var peerMoves: Bool = false
        if assessment.health != .red, pending == nil, let move = cluster.statements.announcedMove(besides: node) {
            peerMoves = quiet.peerAnnounced(move, at: now)
        }
        if !peerMoves, cluster.revisionSuffices(heartbeat: settings.heartbeatInterval, at: now), isAtRest {
            channel.checkRevision(at: now, &out)
        } else {
            cluster.markOutdated()
            channel.endHeartbeat(&out)
        }
    }

    private func statement(of engine: DecisionEngine, _ input: DecisionInput) -> PeerStatement {
        var statement: PeerStatement = engine.statement(input, mode: mode, sequence: 0)
        statement.cannotFence = fencing.unable
        if let notifiesUntil, input.now < notifiesUntil {
            statement.notifies = true
        }
        statement.release = PeerStatement.compatibilityLevel
        statement.version = run.release == statement.release ? nil : run.release
        return statement
    }

    private mutating func send(_ statement: PeerStatement, for action: Action? = nil) -> RequestID {
        commands.statementSent()
        let dwell: Duration? = statement.rung.isEvacuation ? engine.remainingDwell(input(at: moment)) : nil
        return channel.send(
            statement, why: StatementReason.words(decision, assessment), dwell: dwell, for: action, at: now, &out)
    }

    // MARK: - Operator commands

    private mutating func execute(_ request: OperatorCommand, _ id: CommandID) {
        expireHold()
        let previous: DecisionState.OperatorHold? = engine.state.hold
        let answer: CommandAnswer
        switch request {
        case .cluster(let command): return commands.enqueue(ClusterCommandRun(id, command, at: now))
        case .hold(let owner, let reason, let duration):
            if let previous { return out.add(.answer(id, .alreadyHeld(previous))) }
            let hold: DecisionState.OperatorHold = DecisionState.OperatorHold(
                owner: owner, reason: reason, since: DecisionState.Stamp(boot: run.boot, at: now, node: node),
                duration: duration)
            setHold(hold)
            answer = .holdSet(hold)
        case .unhold:
            setHold(nil)
            answer = .holdLifted(previous)
        case .clear: answer = .cleared(clear(nil))
        case .clearParts(let parts): answer = .cleared(clear(parts))
        case .revokeAcknowledgement(let parts):
            answer = .revoked(assessor.revokeCounters(of: parts))
            out.record(.checkpoint(checkpoint))
        case .acknowledge(let component):
            answer = .acknowledged(assessor.acceptCounters(of: component, at: now))
            out.record(.checkpoint(checkpoint))
        case .verdict(let number, let verdict, let owner):
            let entry: DecisionLedger.Entry? = ledger.judge(number, verdict)
            if let entry { out.record(.verdict(entry, owner: owner)) }
            answer = .judged(entry)
        }
        out.add(.answer(id, answer))
        commands.finishWhenSaved(id, informsPeer: engine.state.hold != previous && cluster.isReachable)
        reconsider()
    }

    private mutating func advance(_ command: ClusterCommandRun) -> Bool {
        var current: ClusterCommandRun = command
        let known: DecisionInput = input(at: moment)
        switch current.advance(&cluster, engine, known, &out) {
        case .waits: return false
        case .continues: activity = .commanding(current)
        case .needsPlan:
            assess()
            // A step makes the engine take in the peers' statements. Its result is left to the next evaluation.
            let input: DecisionInput = nextInput()
            out.record(.considered(engine.step(input)))
            current.plan(engine, hooks.planInput(input), isFencing: pending != nil, &out)
            activity = .commanding(current)
        case .ended(let answer):
            out.add(.answer(current.id, answer))
            activity = .idle
            // Commands and evaluations take turns: watched drains can keep the queue filled.
            if isWakeQueued { beginEvaluation() }
        }
        return true
    }

    private mutating func timeOut(_ id: CommandID) {
        let reason: String = delay(at: now)
        commands.timedOut(id, reason: reason, &out)
        guard activity.command?.id == id, let request = cluster.pendingID else { return }
        out.add(.cancel(request))
        received(.failed(RequestFailure(code: "timeout", message: reason)), to: request)
    }

    private mutating func setHold(_ hold: DecisionState.OperatorHold?) {
        engine.setHold(hold)
        out.record(.hold(hold))
    }

    private mutating func expireHold() {
        guard let hold = engine.state.hold, hold.isOver(at: now, boot: run.boot) else { return }
        setHold(nil)
        out.record(.holdExpired(hold))
    }

    private mutating func clear(_ parts: [Component]?) -> ClearResult {
        if underWay?.kind.marksNode == true {
            return .refused("The node is being evacuated at this moment. Run the command again in a few seconds.")
        }
        let before: Assessment = assessor.assess(at: now)
        let result: ClearResult =
            if let parts { assessor.clear(parts: parts, at: now) } else { assessor.clear(at: now) }
        guard case .cleared(let lifted, _) = result else { return result }
        out.record(.cleared(parts: parts))
        let remaining: [Finding] = assessor.assess(at: now).findings
        // A command about one part ends the recovery dwell only if that part kept the node unhealthy.
        let isRepaired: Bool =
            before.health == .red
            && !remaining.contains { $0.confidence == .confirmed && $0.severity >= .failing && $0.scope == .node }
        guard parts == nil || isRepaired else { return result }
        engine.cleared(keeping: remaining)
        verdicts.cleared()
        let isDangerous: Bool = remaining.contains { $0.consequence == .corruptsData && $0.confidence == .confirmed }
        if !lifted.isEmpty, !isDangerous { ledger.cleared() }
        return result
    }

    // MARK: - Settings

    private mutating func reload(_ next: AgentSettings) {
        let previous: AgentMode = mode
        settings = next
        engine.configure(next.decision)
        assessor.setOverrides(next.overrides)
        persistence.acknowledgeLoss()
        modes.configure(next.mode)
        // The file is still there, perhaps with a hold in it.
        if let damage = persistence.damage, !damage.isWrittenOver { modes.observeOnly(because: damage.reason, damage) }
        settingsChanged(from: previous)
    }

    private mutating func changeMode(_ change: (inout ModeControl) -> Void) {
        let previous: AgentMode = mode
        change(&modes)
        if mode != previous { settingsChanged(from: previous) }
    }

    private mutating func settingsChanged(from previous: AgentMode) {
        if mode != previous {
            // Nothing would follow it up or withdraw it, and the peer would wait for it. A move in flight still needs it.
            if underWay?.countsAsMove != true { engine.forgetAnnouncement() }
            modes.record(underWay: underWay, &out)
        }
        memo = nil
        out.record(.checkpoint(checkpoint))
        reconsider()
    }

    // MARK: - Shared steps

    private mutating func assess() {
        if let instant = cluster.knowledge.peerLinkWorkedAt(cluster.statements.all) {
            assessor.peerLinkWorked(at: instant)
        }
        assessor.peersReported(cluster.knowledge.peerDrives(cluster.statements.all))
        assessment = assessor.assess(at: now)
        if rehearsal.fault != nil, rehearsal.ends(assessment, troubled: troubledPeers, at: now) {
            assessor.setTestFault(nil)
            assessment = assessor.assess(at: now)
            reconsider()
        }
        verdicts.observe(
            assessment, settings.decision.dwellRule, validFor: settings.decision.peerTimeToLive, at: now,
            wall: Int64(moment.wall))
        // A replay has only the readings.
        if !assessment.isRehearsal { out.record(.assessed(assessment.health)) }
    }

    private mutating func nextInput() -> DecisionInput {
        let nonce: String = run.nextNonce()
        return input(at: moment, nonce: nonce)
    }

    private mutating func save() {
        var state: AgentState = AgentState(
            decision: pending?.stateToSave(engine) ?? engine.state, assessor: assessor.memory, mode: modes.recorded,
            ledger: ledger, release: startup.provedRelease, loss: persistence.loss)
        (state.assessor.carried, state.verdict) = (nil, verdicts.record)
        persistence.save(state, &out)
    }

    private mutating func updateLedger(_ input: DecisionInput, _ change: (inout LedgerUpdate) -> Void) {
        var update: LedgerUpdate = LedgerUpdate(
            ledger: ledger, engine: engine, input: input, lastView: cluster.lastView, mode: mode)
        change(&update)
        ledger = update.ledger
    }
}
