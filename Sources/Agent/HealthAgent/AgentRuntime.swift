package import AgentAPI
package import AgentCore
package import HealthModel
package import HealthPolicy
package import History
internal import LinuxAccess
package import Logging
internal import PartRecords

/// Runs the state machine in the daemon: every request and timer becomes a task, and its result an event. The actor is
/// never held across a request, so it answers while Pacemaker hangs.
package actor AgentRuntime {
    private struct Waiter {
        let isOver: () -> Bool
        let continuation: CheckedContinuation<Void, Never>
    }

    package let damagedState: StateDamage?
    let time: AgentTime
    let logger: Logger
    /// Fired when an evaluation is due.
    nonisolated let signal: WakeSignal = WakeSignal()

    private let actuators: Actuators
    private let store: any AgentStateStore
    private let journal: any JournalPort
    private var agent: RecordedAgent
    private var keeper: RecordsKeeper
    private var hints: FencingHintFile?
    private var neededDrives: NeededDrives = NeededDrives()
    private var requests: [RequestID: Task<Void, Never>] = [:]
    private var timers: [CommandID: Task<Void, Never>] = [:]
    private var waiters: [Int: Waiter] = [:]
    private var lastWaiter: Int = 0
    private var isAskingRevision: Bool = false
    private(set) var isStopped: Bool = false
    private var revision: StatusRevision = StatusRevision()

    package init(
        settings: AgentSettings, time: AgentTime, actuators: Actuators, store: any AgentStateStore,
        journal: any JournalPort, logger: Logger, history: HistoryInbox? = nil,
        patience: OrderPatience = OrderPatience(), keeper: RecordsKeeper = RecordsKeeper(),
        hints: FencingHintFile? = nil,
        makeAssessor: (AssessorMemory) -> any AssessorPort
    ) async {
        let stored: StoredState = await store.read()
        let agent: RecordedAgent = RecordedAgent(
            settings: settings, time: time, stored: stored, assessor: makeAssessor(stored.state.assessor),
            journal: journal, history: history, logger: logger, patience: patience)
        self.time = time
        self.actuators = actuators
        self.store = store
        self.journal = journal
        self.logger = logger
        self.agent = agent
        self.keeper = keeper
        self.hints = hints
        damagedState = agent.machine.persistence.damage
    }

    // MARK: - Events

    package func send(_ event: AgentEvent) {
        if case .report(let report) = event { keeper.received(report, agent.machine, at: time.moment) }
        run { $0.handle(event) }
    }

    /// Returns when the evaluation has ended.
    package func wake() async {
        send(.wake)
        await wait { !self.agent.machine.isEvaluating }
        hints?.update(agent.machine, at: time.now())
        keeper.read(agent.machine.cluster.view)
        for (node, reminder) in keeper.drainReminders(agent.machine.cluster.lastView, at: time.moment) {
            setAlarm(.drainReminder, subject: node, reminder)
        }
        defer {
            storeRecords()
            revision.update(agent, keeper, at: time.now())
            resumeWaiters()
        }
        guard keeper.takeUpdate(for: agent.machine.assessment, at: time.now()) else { return }
        keeper.update(agent.machine, at: time.moment)
        let replaced: [Component] = keeper.replacedDrives(agent.machine, at: time.now())
        guard !replaced.isEmpty else { return }
        send(.drivesReplaced(replaced))
        keeper.update(agent.machine, after: .replaced(replaced), at: time.moment)
    }

    /// Returns when the heartbeat has been read back or has failed.
    package func beat() async {
        send(.heartbeat)
        await wait { !self.agent.machine.isHeartbeatRunning }
        hints?.update(agent.machine, at: time.now())
        if let drives: [[String]] = neededDrives.due(agent.machine, at: time.now()) {
            // The next heartbeat reports a failure.
            _ = try? await actuators.voice.perform(.watchDrives(drives))
        }
    }

    /// Returns when the view is as new as this call, or reading it has failed. However many wait, one question is in flight.
    func refreshView() async {
        let calledAt: MonotonicInstant = time.now()
        while !isStopped, !Task.isCancelled, !agent.machine.knowsCluster(since: calledAt) {
            guard isAskingRevision else {
                isAskingRevision = true
                Task { await askRevision() }
                return await wait { self.agent.machine.knowsCluster(since: calledAt) }
            }
            await wait { !self.isAskingRevision }
        }
    }

    private func askRevision() async {
        let askedAt: MonotonicInstant = time.now()
        let reply: Reply
        do { reply = .revision(try await actuators.eye.revision()) } catch { reply = .failed(error) }
        isAskingRevision = false
        send(.revisionChecked(reply, askedAt: askedAt))
    }

    /// Returns when no request is in flight.
    package func idle() async { await wait { self.requests.isEmpty } }

    /// Returns after the last line.
    package func command(
        _ verb: OperatorVerb, _ request: OperatorRequest, owner: String, _ emit: @escaping ProgressSink
    ) async {
        var (id, request, parts): (CommandID, OperatorRequest, [Component]?) = (0, request, nil)
        let view: ClusterView? = agent.machine.cluster.lastView
        // `clear` takes a node or a part.
        let isNoNode: Bool =
            verb == .clear && request.component == nil && request.node != agent.machine.node && request.defect == nil
            && view?.node(named: request.node) == nil
        if isNoNode { (request.component, request.node) = (request.node, agent.machine.node) }
        do {
            if [.clear, .ack, .unack].contains(verb) { parts = try part(in: request)?.components }
        } catch {
            let name: String = Printable.clean(request.component ?? "")
            let nodes: String? = isNoNode && !error.isAmbiguous ? view?.lacks(name) : nil
            let message: String = [nodes, error.message].compactMap(\.self).joined(separator: ". ")
            let detail: JSONValue = ["verb": .string(verb.rawValue), "target": .string(name), "owner": .string(owner)]
            run { $0.note(.refused, "\(verb): \(message)", detail) }
            return emit(
                ProgressLine(.done, node: agent.machine.node, message, elapsedMilliseconds: 0, result: .refused))
        }
        run { id = $0.begin(verb, request, parts: parts, owner: owner, emit) }
        await wait { [id] in !self.agent.isRunning(id) }
    }

    private func part(in request: OperatorRequest) throws(PartChoice.Refusal) -> PartChoice? {
        guard let name: String = request.component else { return nil }
        return try keeper.records.part(named: Printable.clean(name), readings)
    }

    /// Returns once the change is stored.
    func setMuted(_ isMuted: Bool, _ request: OperatorRequest, owner: String) async -> ProgressLine {
        let local: String = agent.machine.node
        var (result, message): (ProgressLine.Result, String) = (
            .refused, "Each node keeps its own mute, and this is \(local)"
        )
        if [local, OperatorRequest.thisNode].contains(request.node) {
            do {
                let part: PartChoice? = try part(in: request)
                (result, message) =
                    isMuted
                    ? keeper.mute(part, request, owner: owner, at: time.moment)
                    : (.ok, keeper.unmute(part, owner: owner, at: time.moment))
            } catch {
                message = error.message
            }
        }
        if result == .ok {
            run { $0.note(.mute, message, ["owner": .string(owner)]) }
            signal.fire()
            await recordsWritten()
            let error: String? =
                keeper.isWriting ? "The disk does not answer, so a restart would lose that" : keeper.writeError
            if let error { (result, message) = (.failed, "\(message). \(error)") }
        }
        return ProgressLine(.done, node: local, message, elapsedMilliseconds: 0, result: result)
    }

    /// - Returns: why no test fault is raised now; nil if one is.
    func rehearse(_ order: RehearsalWatch.Order, owner: String) -> String? {
        if order == .begin {
            guard agent.machine.rehearsal.fault == nil else { return "another rehearsal is running" }
            run { $0.note(.rehearsal, "\(owner) started a rehearsal", ["owner": .string(owner)]) }
        }
        send(.rehearsal(order))
        return agent.machine.rehearsal.fault == nil ? agent.machine.rehearsal.ending : nil
    }

    var hasOpenIncident: Bool { keeper.records.timeline?.openSince(at: Int64(time.moment.wall)) != nil }

    /// - Parameter current: a status for which the cluster was just asked. Only that can end an incident.
    /// - Returns: the summary to share; nil while the node's name is unknown.
    func writeTimeline(current: StatusDocument?) -> String? {
        guard !agent.machine.settings.isStandalone, agent.machine.cluster.lastView != nil else { return nil }
        defer { storeRecords() }
        return keeper.writeTimeline(current ?? status(), isCurrent: current != nil, agent.machine, at: time.moment)
    }

    func heardTimelines(_ summaries: [String: String]) {
        keeper.heardTimelines(summaries)
        storeRecords()
    }

    func channelsReported(_ channels: [NotificationsDocument.Channel], hasRefusedConfiguration: Bool = false) {
        let refusal: String =
            "forewarn-monitor has refused the configuration file, so the previous channels stay active. Run forewarnd check-config, "
            + "correct the file, and run systemctl restart forewarn-monitor"
        setAlarm(.configurationRefused, subject: "forewarn-monitor", hasRefusedConfiguration ? refusal : nil)
        keeper.channels?.received(channels, at: time.now())
        let state: NotificationsDocument? = keeper.notifications(at: time.moment)
        let until: MonotonicInstant = time.now().advanced(by: NotificationsDocument.reportPatience)
        send(.notifierReported(worksUntil: state?.delivers == true ? until : nil))
    }

    /// Raises or clears an alarm of one of the daemon's other services.
    package func setAlarm(_ code: Alarm.Code, subject: String = "", _ message: String?) {
        run { $0.setAlarm(code, subject: subject, message) }
    }

    package func watchInstallation(_ installation: Installation) { agent.installation.files = installation }

    /// Finishes the state write, then starts nothing more. An action in flight stays unconfirmed in the state file, and the next run follows it up.
    package func stop() async {
        await recordsWritten()
        await wait { self.agent.machine.persistence.isSettled }
        run { $0.stopped() }
        isStopped = true
        for task in Array(requests.values) + timers.values { task.cancel() }
        resumeWaiters()
    }

    // MARK: - Queries

    package func read<Value: Sendable>(_ query: @Sendable (AgentStateMachine, MonotonicInstant) -> Value) -> Value {
        query(agent.machine, time.now())
    }

    package func status() -> StatusDocument {
        var status: StatusDocument = agent.status()
        keeper.complete(&status, agent.machine, at: time.moment)
        storeRecords()
        return status
    }

    var verdict: NodeVerdict { agent.machine.verdict }

    /// It also returns when a hold begins or ends.
    func verdictLeaves(_ state: NodeVerdict.State) async {
        let wasOnHold: Bool = verdict.blockedBy == .hold
        await wait { self.verdict.state != state || (self.verdict.blockedBy == .hold) != wasOnHold }
    }

    /// Waits until the status may have changed since the revision `known`.
    func statusRevision(after known: UInt32?, until deadline: ContinuousClock.Instant) async -> UInt32 {
        let timer: Task<Void, any Error> = Task {
            try await Task.sleep(until: deadline)
            revision.update(agent, keeper, at: time.now())
            resumeWaiters()
        }
        defer { timer.cancel() }
        revision.update(agent, keeper, at: time.now())
        await wait { self.revision.number != known || .now >= deadline }
        return revision.number
    }

    func inventory() -> InventoryDocument { keeper.records.inventory(node: agent.machine.node, readings) }

    func events() -> EventsDocument {
        var events: EventsDocument = keeper.records.events(node: agent.machine.node, readings)
        events.timeline = timeline()
        return events
    }

    func timeline() -> TimelineDocument? { keeper.timeline(agent.machine, at: time.now()) }

    func evidence(of part: String) throws(PartChoice.Refusal) -> EvidenceDocument {
        try keeper.records.evidence(of: Printable.clean(part), sensors(), readings, wall: Int64(time.wall()))
    }

    private var readings: [ComponentReading] { agent.machine.assessor.readings(at: time.now()) }

    package func ledgerDocument() -> LedgerDocument { LedgerDocument(agent.machine, wall: time.wall()) }

    package func sensors() -> SensorsDocument {
        let readings: [ComponentReading] = readings
        var sensors: SensorsDocument = SensorsDocument(node: agent.machine.node, readings: readings, at: time.now())
        for index in readings.indices { sensors.components[index].part = keeper.records.part(of: readings[index]) }
        return sensors
    }

    package func recentJournal() async -> [JournalDocument] { (try? await journal.tail(200)) ?? [] }

    package func explain() async -> ExplainDocument { await explanation.present() }

    /// - Parameters:
    ///   - time: seconds since 1970; nil for now.
    ///   - node: nil or "." for this node.
    package func explain(at time: Double?, node: String?) async -> ExplainAnswer {
        await explanation.answer(at: time, node: node)
    }

    /// Journals what would have changed the last decision, once the cluster is at rest.
    package func noteOtherwise() async {
        guard agent.takeDueAlternatives() else { return }
        let changes: [ChangeDocument] = await explanation.alternatives().changes
        run { $0.noteAlternatives(changes) }
    }

    /// Whether attrd has lost the health attribute of the last view. Until it is written again, an unhealthy node is a target.
    package func attributeIsLost() async -> Bool {
        guard agent.machine.quietTime(at: time.now()) == nil,
            case .integer? = agent.machine.cluster.view?.local?.transientHealth
        else { return false }
        // The next heartbeat reports a failure.
        return (try? await actuators.voice.readHealth()) == .absent
    }

    private var explanation: Explanation {
        Explanation(agent.machine, status: status(), journal: journal, at: time.moment)
    }

    // MARK: - Effects

    private func run(_ change: (inout RecordedAgent) -> Void) {
        guard !isStopped else { return }
        change(&agent)
        if let dismissal: Dismissal = agent.dismissal.take() {
            keeper.update(agent.machine, after: dismissal, at: time.moment)
        }
        storeRecords()
        for work in agent.takeWork() {
            switch work {
            case .request(let id, let request): requests[id] = Task { finished(id, await reply(to: request)) }
            case .cancel(let id): requests.removeValue(forKey: id)?.cancel()
            case .wake: signal.fire()
            case .timer(let id, let delay):
                timers[id]?.cancel()
                timers[id] = delay.map { delay in
                    Task {
                        try? await Task.sleep(for: delay)
                        if !Task.isCancelled { run { $0.timerFired(id) } }
                    }
                }
            }
        }
        resumeWaiters()
    }

    private func storeRecords() {
        guard !isStopped, let write = keeper.takeWrite(at: time.now()) else { return }
        Task {
            let error: String? = await write()
            keeper.written(error: error)
            setAlarm(.problemsUnwritable, error)
        }
    }

    private func finished(_ id: RequestID, _ reply: Reply) {
        requests[id] = nil
        send(.reply(id, reply))
    }

    private func reply(to request: Request) async -> Reply {
        do throws(RequestFailure) {
            switch request {
            case .observe: return Reply(try await actuators.hand.observe())
            case .revision: return .revision(try await actuators.voice.revision())
            case .preview(let change): return .preview(try await actuators.hand.preview(change))
            case .state(let statement, _): return Reply(statements: try await actuators.voice.state(statement))
            case .repair(let decision): return .outcome(try await actuators.hand.perform(.repair(decision.repair)))
            case .upkeep: return .outcome(try await actuators.hand.perform(.upkeep))
            case .save(let state): return await store.write(state)
            case .perform(let action, _):
                guard let verb = ActuatorVerb(action) else {
                    throw RequestFailure(code: "bad-request", message: "\(action.kind.word) is not an actuator request")
                }
                return .outcome(try await (action.kind.takesLong ? actuators.fencer : actuators.hand).perform(verb))
            }
        } catch {
            return .failed(error)
        }
    }

    private func wait(until isOver: @escaping () -> Bool) async {
        guard !isStopped, !isOver(), !Task.isCancelled else { return }
        lastWaiter += 1
        let id: Int = lastWaiter
        await withTaskCancellationHandler {
            await withCheckedContinuation { waiters[id] = Waiter(isOver: isOver, continuation: $0) }
        } onCancel: {
            Task { await self.resume(id) }
        }
    }

    /// Gives up on a disk that hangs.
    private func recordsWritten() async {
        let deadline: ContinuousClock.Instant = .now + StateFileStore.patience
        let timer: Task<Void, any Error> = Task {
            try await Task.sleep(until: deadline)
            resumeWaiters()
        }
        defer { timer.cancel() }
        await wait { !self.keeper.isWriting || .now >= deadline }
    }

    private func resumeWaiters() {
        for (id, waiter) in waiters where isStopped || waiter.isOver() { resume(id) }
    }

    private func resume(_ id: Int) { waiters.removeValue(forKey: id)?.continuation.resume() }
}
