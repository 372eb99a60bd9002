package import AgentAPI
package import AgentCore
package import HealthModel
package import HealthPolicy
package import History
package import Logging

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
    private var requests: [RequestID: Task<Void, Never>] = [:]
    private var timers: [CommandID: Task<Void, Never>] = [:]
    private var waiters: [Int: Waiter] = [:]
    private var lastWaiter: Int = 0
    private var isStopped: Bool = false

    package init(
        settings: AgentSettings, time: AgentTime, actuators: Actuators, store: any AgentStateStore,
        journal: any JournalPort, logger: Logger, history: HistoryInbox? = nil,
        patience: OrderPatience = OrderPatience(), makeAssessor: (AssessorMemory) -> any AssessorPort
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
        damagedState = agent.machine.persistence.damage
    }

    // MARK: - Events

    package func send(_ event: AgentEvent) { run { $0.handle(event) } }

    /// Returns when the evaluation has ended.
    package func wake() async {
        send(.wake)
        await wait { !self.agent.machine.isEvaluating }
    }

    /// Returns when the heartbeat has been read back or has failed.
    package func beat() async {
        send(.heartbeat)
        await wait { !self.agent.machine.isHeartbeatRunning }
    }

    /// Returns when no request is in flight.
    package func idle() async { await wait { self.requests.isEmpty } }

    /// Returns after the last line.
    package func command(
        _ verb: OperatorVerb, _ request: OperatorRequest, owner: String, _ emit: @escaping ProgressSink
    ) async {
        var id: CommandID = 0
        run { id = $0.begin(verb, request, owner: owner, emit) }
        await wait { [id] in !self.agent.isRunning(id) }
    }

    /// Raises or clears an alarm of one of the daemon's other services.
    package func setAlarm(_ code: Alarm.Code, subject: String = "", _ message: String?) {
        run { $0.setAlarm(code, subject: subject, message) }
    }

    package func watchInstallation(_ installation: Installation) { agent.installation.files = installation }

    /// Finishes the state write, then starts nothing more. An action in flight stays unconfirmed in the state file, and the next run follows it up.
    package func stop() async {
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

    package func status() -> StatusDocument { agent.status() }

    package func ledgerDocument() -> LedgerDocument { LedgerDocument(agent.machine, wall: time.wall()) }

    package func sensors() -> SensorsDocument {
        read { SensorsDocument(node: $0.node, readings: $0.assessor.readings(at: $1), at: $1) }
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
        Explanation(agent.machine, status: agent.status(), journal: journal, at: time.moment)
    }

    // MARK: - Effects

    private func run(_ change: (inout RecordedAgent) -> Void) {
        guard !isStopped else { return }
        change(&agent)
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

    private func resumeWaiters() {
        for (id, waiter) in waiters where isStopped || waiter.isOver() { resume(id) }
    }

    private func resume(_ id: Int) { waiters.removeValue(forKey: id)?.continuation.resume() }
}
