package import AgentAPI
internal import HealthModel
internal import HealthPolicy
internal import History

extension DecisionLoop {
    /// One entry an evacuation, made or only recorded, also of a node that carries nothing; none where its value is only said again.
    func enter(_ decision: Decision, _ action: Action) {
        var (value, moves) = (engine.state.evacuateValue, false)
        switch action.kind {
        case .announce(let intent) where intent.moves || decision.wanted.isEvacuation && !decision.causes.isEmpty:
            (value, moves) = (intent.value, intent.moves)
        case .requestPowerOff: break
        // On a node that is evacuated already, a mode that does not act gets no further towards the request than these.
        case .recordPermanentHealth, .standby:
            guard decision.wanted == .powerOff, decision.held.isEvacuation, !settings.mode.allows(action) else {
                return
            }
        case .fencePeer(let node, let nonce, let reason) where reason != PeerStatement.PowerOffRequest.inquiry:
            enterPowerOff(of: node, nonce: nonce, reason: reason, decision)
            return
        default: return
        }
        let causes = assessment.findings.filter { decision.causes.contains($0.id) }
        let isDone = settings.mode.allows(action)
        let isEntered =
            !ledger.isNews(causes: decision.causes, moves: moves, wanted: decision.wanted, isDone: isDone)
            && ledger.passed(
                value: value, wall: Int64(time.wall()), grounds: DecisionLedger.Grounds(decision, causes: causes),
                isDone: isDone, moves: moves)
        if !isEntered { addEntry(decision, causes: causes, value: value) }
    }

    /// Likewise one that is called for and cannot begin.
    func enterIfStopped(_ decision: Decision) {
        var closed = decision.gate.closed.map { ($0.question.rawValue, $0.evidence) }
        if case .unreachable(let message) = cluster { closed = [(GateQuestion.clusterReachable.rawValue, message)] }
        let causes = assessment.findings.filter { decision.causes.contains($0.id) }
        if closed.isEmpty, isPowerOffPutOff(decision) { closed = [(Rung.powerOff.rawValue, decision.reason)] }
        guard !closed.isEmpty, !causes.isEmpty else { return }
        if ledger.isNews(causes: decision.causes, moves: false, wanted: decision.wanted) {
            guard decision.wanted.isEvacuation else { return }
            addEntry(
                decision, causes: causes,
                value: LadderChoice.wanted(by: assessment)?.evacuateValue ?? RungValue.evacuate)
        } else if let emptied = evacuation(before: decision), emptied == ledger.current, emptied.carriedOut,
            isPowerOffPutOff(decision), engine.state.putOff != nil || engine.state.hold != nil
        {
            // It names no rule: those are in the entry of the evacuation, which was to end in this.
            ledger.decided(
                causes: causes.map(\.id), rules: [], value: emptied.value, carriedOut: false, wall: Int64(time.wall()),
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
    func enterPlan(for causes: [Finding], stoppedBy words: String, _ decision: Decision) {
        var planned = decision
        (planned.wanted, planned.gate) = (.powerOff, [])
        if ledger.isNews(causes: causes.map(\.id), moves: false, wanted: .powerOff) {
            addEntry(planned, causes: causes, value: RungValue.evacuate)
        } else if ledger.waiting == nil {
            return
        }
        ledger.stopped(by: [("peer-mode", words)])
    }

    /// An evacuation is finished when the node is seen empty, not when its value is written.
    func enterIfEmptied() {
        if engine.state.held.isEvacuation, ledger.awaitsEmptying, !carriesWorkload { ledger.emptied() }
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
    func enterIfAvoided(_ decision: Decision) {
        // What leaves a node green calls for nothing; what is suspected may, as after a restart.
        let left = assessment.findings.filter { assessment.health != .green || $0.confidence != .confirmed }
        if assessment.health != .unknown { ledger.endAvoiding(unlessAmong: left) }
        let all = assessment.findings.filter { decision.causes.contains($0.id) }
        let grave = all.filter { $0.severity > .advisory }
        let causes = grave.isEmpty ? all : grave
        guard !causes.isEmpty else { return }
        var grounds = DecisionLedger.Grounds(decision, causes: causes)
        grounds.rung = .avoid
        var stands = false
        switch decision.step {
        case .act(let action) where action.avoids:
            // Of a red node the evacuation has its entry, which tells all that was only recorded.
            guard assessment.health != .red || settings.mode.allows(action) else { return }
        case .wait where decision.wanted == .avoid && !decision.held.isEvacuation:
            stands = decision.held == .avoid
            if !stands { grounds.stoppedBy = [Rung.avoid.rawValue: String(decision.reason.prefix(120))] }
        default: return
        }
        let news = causes.filter { !ledger.isAvoided(for: $0.id) }
        if !news.isEmpty {
            grounds.evidence = DecisionLedger.Grounds(decision, causes: news).evidence
            // In place of an evacuation, whose entry takes the verdict for the rules.
            let rules = assessment.health == .red ? [] : news.map(\.rule)
            ledger.avoids(
                causes: news.map(\.id), rules: rules, wall: Int64(time.wall()), testMarks: testMarks(news),
                grounds: grounds)
        }
        if grounds.stoppedBy == nil { ledger.avoidPassed(grounds.gate) }
        if stands { ledger.avoided(.already) }
    }

    /// Likewise a peer's request to be switched off that the gate stops.
    func enterIfRefused(_ decision: Decision) {
        guard !decision.gate.isOpen, decision.gate.contains(where: { $0.question == .selfGreen }) else { return }
        for peer in lastView?.peers ?? [] where decision.reason.hasPrefix("\(peer.name) ") {
            guard let request = engine.peerKnowledge(of: peer.name, at: time.now()).fresh?.powerOff else { continue }
            enterPowerOff(of: peer.name, nonce: request.nonce, reason: request.reason, decision)
        }
    }

    private func enterPowerOff(of node: String, nonce: String, reason: String, _ decision: Decision) {
        var grounds = DecisionLedger.Grounds(decision, causes: [])
        (grounds.rung, grounds.evidence) = (
            .powerOff, [String("\(node) asks to be switched off: \(reason)".prefix(120))]
        )
        let closed = decision.gate.closed.map { ($0.question.rawValue, String($0.evidence.prefix(120))) }
        if !closed.isEmpty { grounds.stoppedBy = Dictionary(closed) { first, _ in first } }
        ledger.fences(node, nonce: nonce, wall: Int64(time.wall()), grounds: grounds)
    }

    func enter(_ outcome: ActionOutcome, of action: Action) {
        // Of an entry that only adds a power-off, the request alone is the outcome.
        let isRequest = if case .requestPowerOff = action.kind { true } else { false }
        if action.evacuates, isRequest || ledger.current?.follows == nil {
            ledger.tried(outcome, moves: carriesWorkload)
        }
        if action.avoids { ledger.avoided(outcome.status) }
        if case .fencePeer(let node, let nonce, _) = action.kind { ledger.fenced(node, nonce: nonce, outcome.status) }
    }

    private func testMarks(_ causes: [Finding]) -> [String: Int] {
        let marks = causes.prefix(DecisionLedger.causeLimit).compactMap { cause in
            assessor.tests(of: cause.component).map { (cause.component.id, $0.hours) }
        }
        return Dictionary(marks) { first, _ in first }
    }

    private func addEntry(_ decision: Decision, causes: [Finding], value: Int) {
        let follows = evacuation(before: decision)
        // One episode counts once for a rule.
        let earlier = follows ?? ledger.escalated(to: decision.wanted)
        let added = causes.filter { $0.consequence == .corruptsData || earlier?.causes.contains($0.id) != true }
        let causes = added.isEmpty ? causes : added
        ledger.decided(
            causes: causes.map(\.id), rules: causes.map(\.rule), value: value, carriedOut: false,
            wall: Int64(time.wall()), testMarks: testMarks(causes),
            grounds: DecisionLedger.Grounds(decision, causes: causes), follows: follows?.number)
    }

    /// The entry of an evacuation that leaves only the power-off to `decision`: it has emptied this node, or would have.
    private func evacuation(before decision: Decision) -> DecisionLedger.Entry? {
        guard decision.wanted == .powerOff, let view = lastView,
            let entry = (ledger.entries + [ledger.current].compactMap(\.self)).last(where: { $0.follows == nil }),
            entry.grounds?.stoppedBy == nil
        else { return nil }
        let isEmptied = decision.held.isEvacuation && DecisionEngine.workload(on: view.localNode, in: view).isEmpty
        let wouldBe = settings.mode != .act && !entry.carriedOut && ledger.escalated(to: .powerOff) != nil
        return isEmptied || wouldBe ? entry : nil
    }

    /// The next diagnostic of a drive may say whether its alarm was true. A person's word stands above it.
    func judgeByTests() async {
        guard ledger.allEntries.contains(where: { $0.verdict == nil && $0.testMarks != nil }) else { return }
        let standing = Set(assessment.findings.map(\.id))
        let assessor = assessor
        let found = ledger.diagnosed(
            by: { assessor.tests(of: Component(kind: .drive, id: $0, name: $0)) }, standing: standing)
        for (number, verdict) in found { _ = await judge(number, verdict, owner: "self-test") }
    }

    /// - Returns: the entry; nil if there is none of that number.
    private func judge(_ number: Int, _ verdict: DecisionLedger.Verdict, owner: String) async -> DecisionLedger.Entry? {
        let before = Set(ledger.demoted)
        guard let entry = ledger.judge(number, verdict) else { return nil }
        assessor.demote(ledger.belowFloor)
        record(.demoted(ledger.belowFloor))
        troubles["demoted"] = Self.demotion(ledger)
        await recorder.note(
            .verdict, node: localNode,
            "Entry \(number) (\(entry.causes.joined(separator: ", "))) was a \(verdict.rawValue) alarm",
            [
                "entry": .integer(Int64(number)), "verdict": .string(verdict.rawValue), "owner": .string(owner),
                "rules": .array(entry.rules.map { .string($0) }),
                "demoted": .array(ledger.demoted.filter { !before.contains($0) }.map { .string($0) }),
            ])
        return entry
    }

    package func ledgerDocument() -> LedgerDocument {
        LedgerDocument(
            node: localNode, mode: settings.mode.rawValue, wall: Int64(time.wall()),
            entries: ledger.entries.map(\.document), withoutMove: (ledger.withoutMove ?? []).map(\.document),
            rules: ledger.tallies.sorted { $0.key < $1.key }.map { rule, tally in
                LedgerDocument.Rule(
                    rule: rule, right: tally.right, wrong: tally.wrong, precision: tally.precision,
                    demoted: ledger.demoted.contains(rule))
            }, waiting: ledger.waiting?.number, forgotten: ledger.forgotten, forgottenUntil: ledger.forgottenUntil)
    }

    /// A person says whether an alarm was true. `node` of the request is the entry's number, `reason` the verdict.
    package func verdict(_ request: OperatorRequest, owner: String, _ emit: @escaping ProgressSink) async {
        await turn.take()
        defer { turn.pass() }
        let order = Order("verdict", node: localNode, by: owner, since: time.now())
        func done(_ result: ProgressLine.Result, _ message: String) async {
            await self.done(order, result, message, emit)
        }
        guard let number = Int(request.node), let verdict = DecisionLedger.Verdict(rawValue: request.reason ?? "")
        else {
            await done(.refused, "A verdict is the number of an entry of forewarn report, and true or false")
            return
        }
        guard let entry = await judge(number, verdict, owner: owner) else {
            await done(.refused, "The ledger of \(localNode) has no entry \(number); see forewarn report")
            return
        }
        await keep()
        if let trouble = troubles["state"] {
            await done(
                .failed, "Entry \(number) is a \(verdict.rawValue) alarm; but a restart will not know it: \(trouble)")
            signal.fire()
            return
        }
        let place = entry.isRequestOfPeer ? "on the node that asked to be switched off" : "of the evacuation"
        let note = entry.rules.isEmpty ? "; it counts for no rule, judge the entry \(place) for that" : ""
        await done(
            .ok, "Entry \(number) is a \(verdict.rawValue) alarm\(note)" + (troubles["demoted"].map { ". \($0)" } ?? "")
        )
        signal.fire()
    }

    /// A rule that demoted itself says so for as long as it is so.
    static func demotion(_ ledger: DecisionLedger) -> String? {
        func sentence(_ beginning: String, _ rules: [String]) -> [String] {
            let words = rules.compactMap { rule in
                ledger.tallies[rule].map { "\(rule) (right in \($0.right) of \($0.total))" }
            }
            return words.isEmpty ? [] : ["\(beginning): \(words.joined(separator: ", "))"]
        }
        let demoted = ledger.demoted
        let sentences =
            sentence("By their verdicts these rules only advise now and move nothing", demoted)
            + sentence(
                "These rules were wrong more often than right, but what can corrupt data still leads to a power-off",
                ledger.belowFloor.filter { !demoted.contains($0) })
        return sentences.isEmpty ? nil : sentences.joined(separator: ". ")
    }
}

extension DecisionLedger.Entry {
    fileprivate var document: LedgerDocument.Entry {
        LedgerDocument.Entry(
            number: number, wall: wall, causes: causes, rules: rules, value: value, carriedOut: carriedOut,
            outcome: outcome, verdict: verdict?.rawValue, rung: grounds?.rung.rawValue, evidence: grounds?.evidence,
            gate: grounds?.gate, stoppedBy: grounds?.stoppedBy, follows: follows, unfinished: isUnfinished)
    }
}

extension Action {
    fileprivate var avoids: Bool { kind == .publishHealth(value: RungValue.avoid) }

    /// It takes the workload away, marks a node that has none, or has it switched off.
    var evacuates: Bool {
        switch kind {
        case .publishHealth(let value): value <= RungValue.evacuate
        case .requestPowerOff: true
        default: countsAsMove
        }
    }
}
