internal import AgentAPI
package import HealthModel
package import HealthPolicy
package import History
package import Logging

/// Where everything meets: reports come in, the cluster is read, the engine says the next step, and the step is carried
/// out, recorded and read back. One step at a time; time is a parameter, so that a test can run it in virtual time.
///
/// The files `DecisionLoop+Steps`, `+Acting`, `+Mode`, `+Ledger`, `+Statement`, `+Operator`, `+Patience`, `+Status`,
/// `+Reload` and `+History` hold one concern each.
package actor DecisionLoop {
    /// What `wake` left to be done outside of the loop.
    package struct LongAction: Sendable {
        var action: Action
        var input: DecisionInput
    }

    var settings: AgentSettings
    /// The mode of `settings` while the installation is whole.
    var chosenMode: AgentSettings.Mode
    let time: AgentTime
    let actuators: Actuators
    let keeper: StateKeeper
    let recorder: Recorder
    let logger: Logger
    /// What is to be replayed one day; nil where nothing is recorded.
    let history: HistoryInbox?
    /// Fired when the loop should look.
    package nonisolated let signal = WakeSignal()

    var engine: DecisionEngine
    var assessor: any AssessorPort
    var chronicle = Chronicle()

    var cluster = ClusterKnowledge.never
    /// The last view that there was, to show how old it is, and to know our own name while the cluster is away.
    var lastView: ClusterView?
    var triedAt: MonotonicInstant?
    /// When the cluster first failed to answer; nil while it does.
    var awaySince: MonotonicInstant?
    /// The state of the CIB that the last two observations both showed, with nothing under way: the second began after
    /// the first had seen it, so all of its parts, whichever command they came from, are at least as new.
    var settledRevision: String?
    /// When the CIB was last known to be as it was observed.
    var unchangedAt: MonotonicInstant?
    var needsView = false
    /// When the loop last finished looking at everything.
    var turnedAt: MonotonicInstant
    /// Until when the first complete assessment of this life is waited for; nil once there was one.
    var firstPassDue: MonotonicInstant?
    /// `AgentState.release`.
    var provedRelease: String?
    /// `AgentState.loss`.
    var loss: String?
    /// nil: it is taken to be whole.
    var installation: Installation?
    var bmcAccess = BMCAccess.untried
    /// A move was published a moment ago; nothing is looked at before this.
    var quietUntil: MonotonicInstant?
    /// The peer's move that was left alone; its nonce.
    var heardMove: String?
    var statements = StatementBook()
    /// As they were recorded last, by node.
    var recordedStatements: [String: NodeStatement] = [:]
    var previews: [PreviewKnowledge] = []
    var assessment: Assessment
    var decision: Decision?
    /// What was known when an action was last recorded and not carried out.
    var recordedFor: Recorded?
    /// What the actuator is being asked in the loop's turn.
    var asked: Asked?
    /// An action that takes long is being carried out; no other begins meanwhile.
    var underWay: LongAction?
    /// Our statement as it was last read back, without its sequence number.
    var said: PeerStatement?
    /// The value of observe or avoid that stands announced in our statement until it is published or refused.
    var nextValue: Int?
    var lastSequence: UInt64 = 0
    var ledger: DecisionLedger
    /// Whether an earlier life of this daemon spoke in this boot, which matters where the state was lost: what it did is
    /// not known then. nil until the cluster was read.
    var hadEarlierLife: Bool?
    /// The action that did not succeed last, and how.
    var lastFailure: String?
    /// The mode that the state was last kept in.
    var lastMode: String?
    /// A decision was written down, and what would be decided otherwise was not yet: when that is due.
    var otherwiseDue: MonotonicInstant?
    /// What came of trying to switch the peers off.
    var fencingBook = FencingBook()
    /// Sentences of the daemon itself, beside those of the decision, by subject.
    var troubles: [String: String] = [:]
    /// `StateKeeper.damage` of this life's start.
    package let damagedState: StateDamage?

    /// Of the loop's steps and of an operator's plan with its action.
    nonisolated let turn = Turn()
    /// Of whoever says our statement: an older one must never overwrite an announcement.
    nonisolated let voice = Turn()

    package init(
        settings: AgentSettings, time: AgentTime, actuators: Actuators, store: any AgentStateStore,
        journal: any JournalPort, logger: Logger, history: HistoryInbox? = nil,
        makeAssessor: (AssessorMemory) -> any AssessorPort
    ) async {
        self.settings = settings
        chosenMode = settings.mode
        self.time = time
        self.actuators = actuators
        self.logger = logger
        self.history = history
        keeper = StateKeeper(store: store)
        recorder = Recorder(journal: journal, time: time, logger: logger)
        let (state, trouble) = await keeper.load()
        damagedState = await keeper.damage
        if let damagedState, damagedState.isWrittenOver { loss = damagedState.reason }
        engine = DecisionEngine(configuration: settings.decision, state: state.decision)
        lastMode = state.mode
        provedRelease = state == AgentState() ? AgentVersion.text : state.release
        ledger = state.ledger ?? DecisionLedger()
        var assessor = makeAssessor(state.assessor)
        assessor.demote(ledger.belowFloor)
        self.assessor = assessor
        assessment = assessor.assess(at: time.now())
        turnedAt = time.now()
        firstPassDue = turnedAt.advanced(by: Self.firstPassPatience)
        // Stays until a person reloads: what was lost stays lost, also once the file can be written again.
        if let trouble { troubles["state-read"] = trouble }
        troubles["demoted"] = Self.demotion(ledger)
        recallPowerOffs()
        beginChapter(isStart: true)
    }

    // MARK: - What happens

    /// A probe reported.
    package func received(_ report: ProbeReport) {
        let (now, wall) = (time.now(), time.wall())
        let day = NodeDay(wall: wall, boot: time.boot)
        bmcAccess.received(report)
        assessor.dayIs(day)
        assessor.received(report, at: now)
        history?.note(report, at: now, wall: wall, day: day)
        signal.fire()
    }

    /// A probe said something that is no report. It is counted, written down once, and never read as healthy.
    package func receivedGarbage(from source: String, count: Int, why: String) async {
        troubles["probe \(source)"] =
            "A probe's line could not be read (\(source)): \(why); are probe and daemon of the same version?"
        if count == 1 { logger.warning("probe line is no report", metadata: ["source": "\(source)", "why": "\(why)"]) }
        signal.fire()
    }

    /// A probe speaks the right language again, or has gone: staleness is the assessor's to judge.
    package func garbageEnded(from source: String) {
        troubles["probe \(source)"] = nil
    }

    /// A user has more connections than any probe needs.
    package func turnedAway(_ user: String, _ sentence: String) {
        troubles["connections \(user)"] = sentence
        signal.fire()
    }

    package func connectionsFit(of user: String) {
        troubles["connections \(user)"] = nil
    }

    package func started() async {
        await recorder.note(
            .start, node: localNode, "forewarnd started in mode \(settings.mode.rawValue)",
            ["mode": .string(settings.mode.rawValue), "boot": .string(time.boot)])
        await noteMode()
    }

    package func stopped() async {
        await recorder.note(.stop, node: localNode, "forewarnd stopped", [:])
    }

    // MARK: - What is known

    var localNode: String { lastView?.localNode ?? settings.node ?? "this node" }

    func makeInput() -> DecisionInput {
        DecisionInput(
            now: time.now(), boot: time.boot, wall: Int64(time.wall()), assessment: assessment, cluster: cluster,
            statements: statements.all, previews: previews, nonce: time.nonce())
    }

    var alarms: [String] {
        // Who cannot reach the cluster cannot tell the peer anything either: one sentence for one cause.
        var standing = troubles.filter { $0.key != "statement" || troubles["cluster"] == nil }
        if assessment.findings.contains(where: {
            $0.rule == "bmc.log-overflow" && $0.confidence == .confirmed && $0.severity > .advisory
        }) {
            standing["sel"] =
                "The BMC's event log (SEL) is full, so new hardware errors are not recorded; run forewarn bmc clear-sel on this "
                + "node to archive and clear it"
        }
        if let damagedState, troubles["observe-only"] != nil {
            standing["state-read"] = nil
            // What lies unread is not written either.
            if !damagedState.isWrittenOver { standing["state"] = nil }
        }
        return (decision?.alarms ?? []) + (sickness.map { [$0] } ?? [])
            + standing.sorted { $0.key < $1.key }.map(\.value)
    }

    /// When the loop has to look next, if nothing happens before.
    package func nextWake() -> MonotonicInstant {
        let now = time.now()
        if let quietUntil, isQuiet { return quietUntil }
        let ordinary = now.advanced(by: isBusy ? watchInterval : settings.heartbeatInterval)
        guard let recheck = decision?.recheckAt, recheck < ordinary else { return ordinary }
        // A moment that has passed already must not make the loop spin.
        return max(recheck, now.advanced(by: .milliseconds(10)))
    }

    /// How long loop and heartbeat keep still, on both nodes, from the moment that a move begins. A service with an address
    /// takes 400 to 550 ms on two slow processors, and every command of ours in that time delays it.
    static let quietDuringMove = Duration.milliseconds(800)
    /// How long the loop leaves a workload alone once the actuator has answered, which reads its value back after the above.
    static let quietAfterMove = Duration.milliseconds(400)

    var isQuiet: Bool { quietUntil.map { time.now() < $0 } ?? false }

    /// The cluster is worth reading every watch interval, beside the moments that the engine itself asks for.
    var isBusy: Bool {
        guard case .view = cluster, let decision, underWay == nil else { return true }
        switch decision.step {
        case .wait: return engine.state.fenced.contains { $0.succeeded && !$0.standbyLifted }
        // What is only recorded is not under way.
        case .act(let action): return settings.mode.allows(action)
        case .refresh, .preview: return true
        }
    }
}
