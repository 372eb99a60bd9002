internal import AgentAPI
internal import HealthModel
internal import HealthPolicy
internal import History
internal import Logging

extension DecisionLoop {
    /// Steps of one wake; more would mean that a step does not lead on, and the next wake tries again.
    static let stepLimit = 12
    /// Reads of the cluster in one wake.
    static let refreshLimit = 3
    /// For so long the steps of a wake begin simulations: the watchdog and a person's order wait for its end.
    static let simulatingLimit = Duration.seconds(30)

    /// Looks at everything once, and does what is to be done until there is nothing more.
    /// - Returns: an action that takes long, for the caller to carry out with `carryOut` beside the loop.
    package func wake() async -> LongAction? {
        await turn.take()
        defer {
            turnedAt = time.now()
            troubles["turn"] = nil
            turn.pass()
        }
        if isQuiet { return nil }
        if needsView || viewIsDue { await refresh() }
        let long = await steps()
        if !isQuiet { await asking("to tell the peer") { await sayIfChanged() } }
        await noteAlarms()
        return long
    }

    private func steps() async -> LongAction? {
        var refreshes = 0
        let lastSimulation = time.now().advanced(by: DecisionLoop.simulatingLimit)
        for _ in 0..<DecisionLoop.stepLimit {
            await look()
            let input = makeInput()
            var next = engine.step(input)
            // The engine has heard what the peers say; reading and simulating the cluster for it is what costs.
            if isTooEarly(for: next) || isRecordedAlready {
                record(next, input, .stands)
                return nil
            }
            switch next.step {
            case .wait:
                record(next, input, .settled)
                await settle(on: next, input, carriedOut: false)
                return nil
            case .refresh where refreshes >= DecisionLoop.refreshLimit:
                // The cluster answers too slowly for what it says to be young; the next wake tries again.
                record(next, input, .settled)
                await settle(on: next, input, carriedOut: false)
                return nil
            case .refresh:
                refreshes += 1
                record(next, input, .goesOn)
                await refresh()
            case .preview where refreshes > DecisionLoop.refreshLimit || time.now() > lastSimulation:
                record(next, input, .settled)
                next.alarms.append(simulationIsTooSlow)
                await settle(on: next, input, carriedOut: false)
                return nil
            case .preview(let request):
                record(next, input, .goesOn)
                let before = triedAt
                await preview(request)
                if triedAt != before { refreshes += 1 }
            case .act(let action):
                record(next, input, .settled)
                let allowed = settings.mode.allows(action) && underWay == nil
                await settle(on: next, input, carriedOut: allowed)
                enter(next, action)
                guard allowed else {
                    if settings.mode == .advise, await !advise(simulatingUntil: lastSimulation) {
                        decision?.alarms.append(simulationIsTooSlow)
                        return nil
                    }
                    // Recorded, and not to be thought through again at every report: reading the cluster and
                    // simulating it costs more than everything else that an idle node does.
                    recordedFor = settings.mode == .act ? nil : Recorded(grounds: grounds, at: time.now())
                    return nil
                }
                if action.kind.takesLong {
                    let long = LongAction(action: action, input: input)
                    underWay = long
                    return long
                }
                await carryOut(action, input)
                if isQuiet { return nil }
            }
        }
        logger.warning("decision did not come to rest", metadata: ["step": "\(decision?.step.word ?? "none")"])
        return nil
    }

    private var simulationIsTooSlow: String {
        "\(localNode) is \(assessment.health.rawValue), and its next step waits: crm_simulate is too slow to say "
            + "what would move while its answer still holds; look at the node's load, and at crm_mon"
    }

    /// Judges the hardware, and writes down what changed.
    private func look() async {
        judge()
        if assessment.complete { (firstPassDue, provedRelease) = (nil, AgentVersion.text) }
        await checkInstallation()
        await endHold()
        await judgeByTests()
        for note in chronicle.changes(assessment) + chronicle.requests(statements.all, besides: localNode) {
            await recorder.note(note.kind, node: localNode, note.message, note.detail)
        }
        await keep()
    }

    /// How long after a start a sense that does not report holds a move up.
    package static let firstPassPatience = Duration.seconds(120)

    /// A latch makes the node red before any probe has reported. A start, as in the middle of an upgrade, is no moment to
    /// move on that alone. After an upgrade there is no end to the patience: a sense that is silent may be the upgrade's fault.
    private func isTooEarly(for decision: Decision) -> Bool {
        let isUpgraded = provedRelease != AgentVersion.text
        troubles["first-pass"] = nil
        guard let firstPassDue, isUpgraded || time.now() < firstPassDue, case .act(let action) = decision.step,
            settings.mode.allows(action)
        else { return false }
        switch action.kind {
        case .standby, .requestPowerOff: break
        default: guard action.movesWorkload else { return false }
        }
        troubles["first-pass"] =
            "\(localNode) is sick, and nothing is begun before every sense has reported to this agent, which "
            + (isUpgraded
                ? "was upgraded; forewarn status names the silent one, and forewarn drain \(localNode) does not wait"
                : "has just started; that takes \(Self.firstPassPatience.components.seconds) s at most")
        return true
    }

    /// What a decision rests on, beside the time.
    struct Grounds: Equatable {
        var health: NodeHealth
        var complete: Bool
        var findings: [String]
        var hold: DecisionState.OperatorHold?
        /// What the peers say of themselves, without what changes with every beat.
        var peers: [String: PeerKnowledge]
        /// The state of the CIB; of a cluster that does not rest, the instant at which it was seen.
        var cluster: String?
        var isPlanDue: Bool
    }

    private var grounds: Grounds {
        let now = time.now()
        return Grounds(
            health: assessment.health, complete: assessment.complete,
            findings: assessment.findings.filter { $0.confidence == .confirmed }.map { "\($0.id) \($0.latched)" }
                .sorted(),
            hold: engine.state.hold,
            peers: (lastView?.peers ?? []).reduce(into: [:]) {
                $0[$1.name] = engine.peerKnowledge(of: $1.name, at: now).gist
            },
            cluster: settledRevision ?? (lastView?.observedAt).map { "seen at \($0.nanoseconds)" },
            isPlanDue: engine.isPlanDue(at: now))
    }

    /// What was recorded holds for as long as it rests on the same, and not for ever: dwell and budget pass with time.
    private var isRecordedAlready: Bool {
        guard let recordedFor else { return false }
        return recordedFor.grounds == grounds && recordedFor.at.age(at: time.now()) < Self.recordsAnew
    }

    static let recordsAnew = Duration.seconds(600)

    private func settle(on next: Decision, _ input: DecisionInput, carriedOut: Bool) async {
        decision = next
        enterIfEmptied()
        if !next.wanted.isEvacuation {
            if let (causes, words) = engine.planStoppedByMode(input) {
                enterPlan(for: causes, stoppedBy: words, next)
            } else if assessment.health != .unknown, !assessment.suspectsFailure {
                ledger.calmed()
            }
            troubles["state-move"] = nil
        } else {
            enterIfStopped(next)
        }
        enterIfAvoided(next)
        enterIfRefused(next)
        guard let note = chronicle.decided(next, carriedOut: carriedOut) else { return }
        otherwiseDue = time.now().advanced(by: Self.restBeforeOtherwise)
        await recorder.note(note.kind, node: localNode, note.message, note.detail)
    }

    func noteAlarms() async {
        noteLeftover()
        troubles["journal"] = await recorder.standingTrouble()
        for note in chronicle.alarms(alarms) {
            await recorder.note(note.kind, node: localNode, note.message, note.detail)
        }
    }

    struct Recorded {
        var grounds: Grounds
        var at: MonotonicInstant
    }

    // MARK: - The cluster

    /// While something is going on the cluster is read every watch interval.
    private var viewIsDue: Bool {
        guard isBusy else { return false }
        guard let triedAt else { return true }
        return triedAt.age(at: time.now()) >= watchInterval
    }

    /// Pacemaker may be stopped for days, and each try starts three commands: the longer it is away, the more seldom it is
    /// asked, down to the heartbeat. Not by a node that is waiting to be left.
    var watchInterval: Duration {
        guard let awaySince, let triedAt, assessment.health != .red else { return settings.watchInterval }
        return max(settings.watchInterval, min(awaySince.age(at: triedAt) / 2, settings.heartbeatInterval))
    }

    /// - Parameter patience: for a person's order, which is not left waiting for the actuator's own deadlines.
    func refresh(within patience: Duration? = nil) async {
        needsView = false
        let hand = actuators.hand
        let answer = await asking("to read the cluster") { () -> Result<ClusterView, ActuatorFailure> in
            let answer = await answered(within: patience) { () async -> Result<ClusterView, ActuatorFailure> in
                do throws(ActuatorFailure) {
                    return .success(try await hand.observe())
                } catch {
                    return .failure(error)
                }
            }
            return answer ?? .failure(ActuatorFailure(code: "timeout", message: silence))
        }
        do {
            var view = try answer.get()
            let took = view.observedAt.age(at: time.now())
            // In whole steps: the history keeps what is equal once.
            if took >= ClusterView.slow { view.readIn = ClusterView.slow * (took / ClusterView.slow).rounded(.up) }
            let settled = view.revision == lastView?.revision && view.transition == .idle
            settledRevision = settled ? view.revision : nil
            unchangedAt = nil
            awaySince = nil
            cluster = .view(view)
            lastView = view
            assessor.workloadUses(view.paths)
            hadEarlierLife = hadEarlierLife ?? StatementBook.speaks(view.local?.statement, from: time.boot)
            statements.read(view)
            // What was simulated before is not what is there now.
            previews = []
            record(.view(view.withoutWords))
            recordStatements()
            troubles["cluster"] = nil
            forgetAnswered(view)
        } catch {
            awaySince = awaySince ?? time.now()
            cluster = .unreachable(error.message)
            record(.unreachable(error.message))
            settledRevision = nil
            if troubles["cluster"] == nil {
                logger.warning(
                    "cluster unreachable", metadata: ["code": "\(error.code)", "message": "\(error.message)"])
            }
            troubles["cluster"] = "The cluster cannot be asked: \(error.message)"
        }
        triedAt = time.now()
    }

    /// A power-off that failed stays an alarm until the node itself says that it asks for none, one that is proved after
    /// all, or a person has taken its standby away. A node that left the cluster, or whose agent is silent, is not off.
    private func forgetAnswered(_ view: ClusterView) {
        for node in view.peers where troubles["fence \(node.name)"] != nil {
            let asksNoMore = statements.all.contains { entry in
                guard entry.node == node.name, case .statement(let word) = entry.reading else { return false }
                return word.powerOff == nil
            }
            let entries = engine.state.fenced.filter { $0.node == node.name }
            let isLifted = !entries.isEmpty && entries.allSatisfy(\.standbyLifted)
            let unproved = engine.state.fenced.contains { $0.node == node.name && !$0.succeeded && !$0.standbyLifted }
            let isOver = node.online ? asksNoMore || isLifted : !node.unclean && !unproved
            if isOver { troubles["fence \(node.name)"] = nil }
        }
        // Nothing is left to be looked at of a node that a person has taken out of the cluster.
        for key in troubles.keys where key.hasPrefix("fence ") {
            if view.node(named: String(key.dropFirst("fence ".count))) == nil { troubles[key] = nil }
        }
    }

    /// Leaves the answer in `previews`; none if it was slow to come and the cluster has changed meanwhile.
    func preview(_ request: PreviewRequest, within patience: Duration? = nil) async {
        let hand = actuators.hand
        let time = time
        let began = time.now()
        let answer = await asking("what would move") { () -> PreviewKnowledge in
            let answer = await answered(within: patience) { () async -> PreviewKnowledge in
                do throws(ActuatorFailure) {
                    return .preview(try await hand.preview(request))
                } catch {
                    return .failed(request, at: time.now(), message: error.message)
                }
            }
            return answer ?? .failed(request, at: time.now(), message: silence)
        }
        previews.removeAll { $0.request == request }
        previews.append(answer)
        record(.previewed(answer))
        // A person is told of a failure at once.
        if case .failed = answer, patience != nil { return }
        await renewView(outlastedSince: began, within: patience)
    }

    /// A simulation that outlasts the view would do so each time, and nothing is done on an old view (I2). So the cluster
    /// is read again: what was simulated between two readings of the same CIB is as young as the second.
    private func renewView(outlastedSince began: MonotonicInstant, within patience: Duration?) async {
        guard case .view(let old) = cluster else { return }
        let life = old.timeToLive(atLeast: settings.decision.viewTimeToLive)
        // What is left for deciding. A simulation that is quicker than this is not why the view is old.
        let margin = life / 10
        let now = time.now()
        guard began.age(at: now) > margin, old.observedAt.age(at: now) > life - margin else { return }
        let simulated = previews
        await refresh(within: patience)
        guard case .view(let new) = cluster, new.revision != nil, new.revision == old.revision else { return }
        previews = simulated.map { $0.seen(at: new.observedAt) }
        for preview in previews { record(.previewed(preview)) }
    }
}

extension PeerKnowledge {
    /// Everything of it but ages and the sequence number.
    fileprivate var gist: PeerKnowledge {
        guard var timeless = statement else { return self }
        timeless.seq = 0
        timeless.why = nil
        return switch self {
        case .absent, .malformed: self
        case .unproven: .unproven(timeless)
        case .stale: .stale(timeless, age: .zero)
        case .fresh: .fresh(timeless, age: .zero)
        }
    }
}
