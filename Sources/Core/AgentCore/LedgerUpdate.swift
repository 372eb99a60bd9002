internal import HealthModel
internal import HealthPolicy

/// Enters one decision or outcome in the ledger that `forewarn report` shows.
struct LedgerUpdate {
    private(set) var ledger: DecisionLedger
    let engine: DecisionEngine
    let input: DecisionInput
    let lastView: ClusterView?
    let mode: AgentMode

    private var assessment: Assessment { input.assessment }

    mutating func decided(_ decision: Decision) {
        enterIfEmptied()
        if decision.wanted.isEvacuation {
            enterIfStopped(decision)
        } else if let (causes, reason) = engine.planStoppedByMode(input) {
            enterPlan(for: causes, stoppedBy: reason, decision)
        } else if assessment.health != .unknown, !assessment.suspectsFailure {
            ledger.calmed()
        }
        enterIfAvoided(decision)
        enterIfRefused(decision)
        if case .act(let action) = decision.step { enter(decision, action) }
    }

    /// One entry an evacuation, made or only recorded, also of a node that carries nothing; none where its value is only said again.
    private mutating func enter(_ decision: Decision, _ action: Action) {
        var (value, moves) = (engine.state.evacuateValue, false)
        switch action.kind {
        case .announce(let intent) where intent.moves || decision.wanted.isEvacuation && !decision.causes.isEmpty:
            (value, moves) = (intent.value, intent.moves)
        case .requestPowerOff: break
        // On a node that is evacuated already, a mode that does not act gets no further towards the request than these.
        case .recordPermanentHealth, .standby:
            guard decision.wanted == .powerOff, decision.held.isEvacuation, !mode.allows(action) else {
                return
            }
        case .fencePeer(let node, let nonce, let reason) where reason != PeerStatement.PowerOffRequest.inquiry:
            enterPowerOff(of: node, nonce: nonce, reason: reason, decision)
            return
        default: return
        }
        let causes = assessment.findings.filter { decision.causes.contains($0.id) }
        let isDone = mode.allows(action)
        let isEntered =
            !ledger.isNews(causes: decision.causes, moves: moves, wanted: decision.wanted, isDone: isDone)
            && ledger.passed(
                value: value, wall: input.wall, grounds: DecisionLedger.Grounds(decision, causes: causes),
                isDone: isDone, moves: moves)
        if !isEntered { addEntry(decision, causes: causes, value: value) }
    }

    /// Likewise one that is called for and cannot begin.
    private mutating func enterIfStopped(_ decision: Decision) {
        var closed = decision.gate.closed.map { ($0.question.rawValue, $0.evidence) }
        if case .unreachable(let message) = input.cluster {
            closed = [(GateQuestion.clusterReachable.rawValue, message)]
        }
        let causes = assessment.findings.filter { decision.causes.contains($0.id) }
        if closed.isEmpty, isPowerOffPutOff(decision) { closed = [(Rung.powerOff.rawValue, decision.reason)] }
        guard !closed.isEmpty, !causes.isEmpty else { return }
        if ledger.isNews(causes: decision.causes, moves: false, wanted: decision.wanted) {
            guard decision.wanted.isEvacuation else { return }
            addEntry(
                decision, causes: causes,
                value: (LadderChoice.wanted(by: assessment)?.level ?? .evacuate).wireValue)
        } else if let emptied = evacuation(before: decision), emptied == ledger.current, emptied.carriedOut,
            isPowerOffPutOff(decision), engine.state.putOff != nil || engine.state.hold != nil
        {
            // It names no rule: those are in the entry of the evacuation, which was to end in this.
            ledger.decided(
                causes: causes.map(\.id), rules: [], value: emptied.value, carriedOut: false, wall: input.wall,
                grounds: DecisionLedger.Grounds(decision, causes: causes), follows: emptied.number)
        } else if ledger.waiting == nil {
            // Announced, and then the gate closed.
            guard case .act(let action) = decision.step, case .withdraw = action.kind,
                ledger.current?.outcome == nil
            else { return }
        }
        ledger.stopped(by: closed)
    }

    /// Likewise the plan for what both nodes share, which is not decided while the peer does not act.
    private mutating func enterPlan(for causes: [Finding], stoppedBy words: String, _ decision: Decision) {
        var planned = decision
        (planned.wanted, planned.gate) = (.powerOff, [])
        if ledger.isNews(causes: causes.map(\.id), moves: false, wanted: .powerOff) {
            addEntry(planned, causes: causes, value: HealthLevel.evacuate.wireValue)
        } else if ledger.waiting == nil {
            return
        }
        ledger.stopped(by: [("peer-mode", words)])
    }

    /// An evacuation is finished when its workload runs elsewhere, not when its value is written.
    private mutating func enterIfEmptied() {
        if engine.state.held.isEvacuation, ledger.awaitsEmptying, !carriesWorkload {
            ledger.emptied(running: runningWorkload)
        }
    }

    private var runningWorkload: Int {
        lastView?.resources.count {
            $0.isWorkload && !$0.nodes.isEmpty && !$0.failed && ["Started", "Promoted"].contains($0.role)
        } ?? 0
    }

    private var carriesWorkload: Bool {
        lastView.map { !DecisionEngine.workload(on: $0.localNode, in: $0).isEmpty } ?? true
    }

    /// Evacuated, and what keeps it from asking to be switched off is no answer of a gate: a hold, or that nobody would do it.
    private func isPowerOffPutOff(_ decision: Decision) -> Bool {
        decision.step == .wait && decision.wanted == .powerOff && decision.held.isEvacuation
            && engine.state.powerOff?.requested != true
            && !decision.causes.allSatisfy(engine.state.answeredCauses.contains)
    }

    /// Likewise keeping new resources away from this node: done, only recorded, or stopped.
    private mutating func enterIfAvoided(_ decision: Decision) {
        // What leaves a node green calls for nothing; what is suspected may, as after a restart.
        let left = assessment.findings.filter { assessment.health != .green || $0.confidence != .confirmed }
        if assessment.health != .unknown { ledger.endAvoiding(unlessAmong: left) }
        let all = assessment.findings.filter { decision.causes.contains($0.id) }
        let grave = all.filter { $0.severity > .advisory }
        let causes = grave.isEmpty ? all : grave
        // Of a red node the evacuation has its entry, whatever has stopped it.
        guard !causes.isEmpty, assessment.health != .red else { return }
        var grounds = DecisionLedger.Grounds(decision, causes: causes)
        grounds.rung = .avoid
        var stands = false
        switch decision.step {
        case .act(let action) where action.avoids: break
        case .wait where decision.wanted == .avoid && !decision.held.isEvacuation:
            stands = decision.held == .avoid
            if !stands { grounds.stoppedBy = [Rung.avoid.rawValue: String(decision.reason.prefix(120))] }
        default: return
        }
        let news = causes.filter { !ledger.isAvoided(for: $0.id) }
        if !news.isEmpty {
            grounds.evidence = DecisionLedger.Grounds(decision, causes: news).evidence
            ledger.avoids(causes: news.map(\.id), rules: news.map(\.rule), wall: input.wall, grounds: grounds)
        }
        if grounds.stoppedBy == nil { ledger.avoidPassed(grounds.gate) }
        if stands { ledger.avoided(.already) }
    }

    /// Likewise a peer's request to be switched off that the gate stops.
    private mutating func enterIfRefused(_ decision: Decision) {
        guard case .powerOffRequest(let node) = decision.basis, !decision.gate.closed.isEmpty,
            let request = engine.peerKnowledge(of: node, at: input.now).fresh?.powerOff
        else { return }
        enterPowerOff(of: node, nonce: request.nonce, reason: request.reason, decision)
    }

    private mutating func enterPowerOff(of node: String, nonce: String, reason: String, _ decision: Decision) {
        var grounds = DecisionLedger.Grounds(decision, causes: [])
        let cause: String =
            reason == StallView.reason ? "a drive of \(node) hangs" : "\(node) asks to be powered off: \(reason)"
        (grounds.rung, grounds.evidence) = (.powerOff, [String(cause.prefix(120))])
        let closed = decision.gate.closed.map { ($0.question.rawValue, String($0.evidence.prefix(120))) }
        if !closed.isEmpty { grounds.stoppedBy = Dictionary(closed) { first, _ in first } }
        ledger.fences(node, nonce: nonce, wall: input.wall, grounds: grounds)
    }

    mutating func enter(_ outcome: ActionOutcome, of action: Action) {
        // Of an entry that only adds a power-off, the request alone is the outcome.
        let isRequest = if case .requestPowerOff = action.kind { true } else { false }
        if action.evacuates, isRequest || ledger.current?.follows == nil {
            ledger.tried(outcome, moves: carriesWorkload, running: runningWorkload)
        }
        if action.avoids { ledger.avoided(outcome.status) }
        if case .fencePeer(let node, let nonce, _) = action.kind { ledger.fenced(node, nonce: nonce, outcome.status) }
    }

    private mutating func addEntry(_ decision: Decision, causes: [Finding], value: Int) {
        let follows = evacuation(before: decision)
        // One episode counts once for a rule.
        let earlier = follows ?? ledger.escalated(to: decision.wanted)
        let added = causes.filter { $0.consequence == .corruptsData || earlier?.causes.contains($0.id) != true }
        let causes = added.isEmpty ? causes : added
        ledger.decided(
            causes: causes.map(\.id), rules: causes.map(\.rule), value: value, carriedOut: false,
            wall: input.wall, grounds: DecisionLedger.Grounds(decision, causes: causes), follows: follows?.number)
    }

    /// The entry of an evacuation that leaves only the power-off to `decision`: it has emptied this node, or would have.
    private func evacuation(before decision: Decision) -> DecisionLedger.Entry? {
        guard decision.wanted == .powerOff, let view = lastView,
            let entry = (ledger.entries + [ledger.current].compactMap(\.self)).last(where: { $0.follows == nil }),
            entry.grounds?.stoppedBy == nil
        else { return nil }
        let isEmptied = decision.held.isEvacuation && DecisionEngine.workload(on: view.localNode, in: view).isEmpty
        let wouldBe = mode != .act && !entry.carriedOut && ledger.escalated(to: .powerOff) != nil
        return isEmptied || wouldBe ? entry : nil
    }
}

extension Action {
    fileprivate var avoids: Bool { kind == .publish(.avoid) }

    /// It takes the workload away, marks a node that has none, or has it switched off.
    var evacuates: Bool {
        switch kind {
        case .move, .requestPowerOff: true
        default: countsAsMove
        }
    }
}
