internal import AgentAPI
internal import HealthModel
internal import HealthPolicy
internal import History

extension DecisionLoop {
    /// One beat: says our statement, so that the peer knows that we live, and has the cluster read, so that an
    /// attribute that got lost is written again.
    ///
    /// The hardware is judged anew: what is said is never older than the beat. A loop that does not turn acts on nothing,
    /// so its node says that it is unknown.
    package func beat() async {
        if troubles["state-read"] != nil, hadEarlierLife == nil {
            // What our last life said must be read before it is written over.
            needsView = true
            signal.fire()
            return
        }
        judge()
        let silence = turnedAt.age(at: time.now())
        let stuck = silence > settings.decision.peerTimeToLive
        troubles["turn"] =
            stuck
            ? "The decision loop has not turned for \(silence.wholeMilliseconds / 1000) s, so this node tells its peer "
                + "that its health is unknown; see `journalctl -u forewarnd`" : nil
        var input = makeInput()
        if stuck {
            input.assessment.health = .unknown
            input.assessment.score = nil
        }
        await say(nil, input)
        if leavesRoomForAMove() {
            needsView = true
            signal.fire()
            return
        }
        let worthReading = await clusterIsWorthReading()
        needsView = needsView || worthReading
        signal.fire()
    }

    /// Asked half-way between two beats. To find a loss only at a beat would bring the attribute back after a period and the
    /// time that the writing takes, and a sick node is a target meanwhile.
    ///
    /// - Returns: whether attrd has lost the health attribute that the cluster was last seen to have.
    package func attributeIsLost() async -> Bool {
        guard !isQuiet, case .view(let view) = cluster, case .integer? = view.local?.transientHealth else {
            return false
        }
        // What does not answer is the next beat's to tell.
        return (try? await actuators.voice.readHealth()) == .absent
    }

    /// How long the next beat is to wait: a workload that was just set in motion needs the processor.
    package func restBeforeBeat() -> Duration? {
        guard let quietUntil, isQuiet else { return nil }
        return time.now().age(at: quietUntil)
    }

    /// The peer's services are on their way here. Reading the cluster now would show nothing yet, and takes the processor from
    /// what stops and starts them; once for each move.
    private func leavesRoomForAMove() -> Bool {
        let moves = statements.all.compactMap { entry -> String? in
            guard entry.node != localNode, case .statement(let word) = entry.reading, word.intent?.moves == true else {
                return nil
            }
            return word.intent?.nonce
        }
        guard let move = moves.first, move != heardMove, assessment.health != .red, underWay == nil else {
            return false
        }
        heardMove = move
        quietUntil = time.now().advanced(by: DecisionLoop.quietDuringMove)
        return true
    }

    /// Beats between two full observations of a cluster in which nothing changes.
    static let beatsBetweenViews = 20

    /// False only at rest, for so many beats at most, and if the CIB says that nothing in it has changed: an idle pair is read
    /// every few seconds for ever, and the full reading is most of what this agent costs. Nothing is decided on what was
    /// not read: the engine asks for a fresh view before it acts on one (`viewTimeToLive`).
    private func clusterIsWorthReading() async -> Bool {
        guard let settledRevision, let lastView, isAtRest,
            lastView.observedAt.age(at: time.now()) < settings.heartbeatInterval * Self.beatsBetweenViews
        else { return true }
        let askedAt = time.now()
        do {
            guard try await actuators.voice.revision() == settledRevision else { return true }
        } catch {
            // The full reading finds out what is wrong, and says it.
            return true
        }
        unchangedAt = askedAt
        return false
    }

    /// Nothing is under way, and nothing waits for an answer of the cluster.
    private var isAtRest: Bool {
        guard !isBusy, let decision, decision.alarms.isEmpty else { return false }
        // A full reading is what ends the alarm of a power-off that failed.
        guard !troubles.keys.contains(where: { $0.hasPrefix("fence ") }) else { return false }
        return decision.gate.isEmpty || recordedFor != nil
    }

    /// What we say has changed by itself, health or rung: said at once.
    func sayIfChanged() async {
        guard case .view = cluster else { return }
        let input = makeInput()
        let statement = statement(of: engine, input, sequence: 0)
        guard statement != said else { return }
        await say(nil, input)
    }

    /// Before a change to observe or avoid: says it, hears the peers, and has it simulated once more (`DecisionEngine+Mild`).
    /// - Returns: the refusal of `action`; nil if it may be carried out.
    func announce(_ action: Action, _ input: DecisionInput) async -> ActionOutcome? {
        guard let value = DecisionEngine.nextValue(before: action, input) else { return nil }
        nextValue = value
        let said = await asking("to tell the peer") { await say(nil, input) }
        judge()
        var objection =
            said.succeeded
            ? engine.objection(toAnnouncement: makeInput(), decided: input)
            : "it could not be announced: \(said.message)"
        if objection == nil {
            await preview(.health(node: localNode, value: value))
            // That may have taken long.
            judge()
            let now = makeInput()
            objection =
                engine.objection(toAnnouncement: now, decided: input) ?? engine.objection(toPublishing: value, now)
        }
        return objection.map {
            ActionOutcome(status: .refused, message: "\(value) is not published now: \($0)", finishedAt: time.now())
        }
    }

    /// Says our statement as it is after `action`, reads all statements back, and tells the engine how that ended.
    @discardableResult
    func say(_ action: Action?, _ input: DecisionInput) async -> ActionOutcome {
        await voice.take()
        defer { voice.pass() }
        let now = time.now()
        var after = engine
        if let action {
            after.finished(action, ActionOutcome(status: .confirmed, message: "", finishedAt: now), input)
        }
        // Grows over restarts within a boot, without anything to remember.
        lastSequence = max(lastSequence + 1, UInt64(max(0, now.nanoseconds / 1_000_000)))
        var statement = statement(of: after, input, sequence: lastSequence)
        // Carried along, and never a reason to speak: it costs no message of its own.
        statement.why = StatementReason.words(decision, input.assessment)
        let outcome: ActionOutcome
        do {
            let texts = try await actuators.voice.state(statement)
            let readAt = time.now()
            statements.read(texts, at: readAt)
            recordStatements()
            statement.seq = 0
            statement.why = nil
            said = statement
            troubles["statement"] = nil
            outcome = ActionOutcome(
                status: .confirmed, message: "said and read back with those of \(texts.count) node(s)",
                finishedAt: readAt)
        } catch {
            said = nil
            troubles["statement"] = "This node cannot tell its peer how it is: \(error.message)"
            outcome = ActionOutcome(status: .unconfirmed, message: error.message, finishedAt: time.now())
        }
        if let action {
            engine.finished(action, outcome, input)
            recordOutcome(action, outcome)
        }
        return outcome
    }

    private func statement(of engine: DecisionEngine, _ input: DecisionInput, sequence: UInt64) -> PeerStatement {
        var statement = engine.statement(input, mode: settings.mode.rawValue, sequence: sequence)
        statement.cannotFence = fencingBook.unable
        statement.nextValue = nextValue
        statement.release = AgentVersion.text
        return statement.bounded
    }
}
