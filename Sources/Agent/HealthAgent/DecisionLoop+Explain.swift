package import AgentAPI
internal import HealthModel
internal import HealthPolicy

extension DecisionLoop {
    /// The state as in status, how it came to it, and what would have to change for another decision. The copies are
    /// taken in the loop's turn; what is tried on them is tried beside it.
    package func explain() async -> ExplainDocument {
        let journal = await recorder.tail(100)
        let status = status()
        let (changes, left) = await otherwise(assessor as? Assessor)
        return ExplainDocument(status: status, journal: journal, changes: changes, partsNotTried: left)
    }

    private func otherwise(_ real: Assessor?) async -> ([ChangeDocument], Int) {
        let input = DecisionInput(
            now: time.now(), boot: time.boot, wall: Int64(time.wall()), assessment: assessment, cluster: cluster,
            statements: statements.all, previews: previews, nonce: "supposed")
        return await DecisionLoop.changes(engine, real, input, lastView: lastView, mode: settings.mode)
    }

    /// How long a decision stands before it is tried what would have been decided otherwise: while a workload is on its way,
    /// the search would take the processor from the resource agents that stop and start it.
    package static let restBeforeOtherwise = Duration.seconds(10)

    /// Writes down what would have been decided otherwise, once a decision has come to rest: beside the loop's turn, so that
    /// nothing waits for it.
    package func noteOtherwise() async {
        guard let otherwiseDue, otherwiseDue <= time.now(), underWay == nil, !isQuiet, !somethingMoves, let decision
        else { return }
        switch decision.step {
        case .wait: break
        // What is only recorded stays the step for as long as it is called for.
        case .act(let action) where !settings.mode.allows(action): break
        default: return
        }
        self.otherwiseDue = nil
        let (changes, _) = await otherwise(assessor as? Assessor)
        guard !changes.isEmpty else { return }
        await recorder.note(
            .otherwise, node: localNode, "It \(changes[0].sentence)",
            ["changes": .array(changes.map { .string($0.sentence) })])
    }

    /// By the cluster's word, or by an intent of this node or of a peer.
    private var somethingMoves: Bool {
        guard case .view(let view) = cluster, view.transition == .idle, said?.intent == nil else { return true }
        return view.peers.contains { engine.peerKnowledge(of: $0.name, at: time.now()).fresh?.intent != nil }
    }

    private nonisolated static func changes(
        _ engine: DecisionEngine, _ assessor: Assessor?, _ input: DecisionInput, lastView: ClusterView?,
        mode: AgentSettings.Mode
    ) async -> ([ChangeDocument], Int) {
        let whatIf = WhatIf(Situation(engine: engine, assessor: assessor, input: input, lastView: lastView))
        var changes = whatIf.answers.map { answer in
            ChangeDocument(
                answer.prospect, alternatives: answer.alternatives.map { $0.map(\.words) },
                after: Hypothesis.time(answer.alternatives.first ?? []), mode: mode)
        }
        if let action = whatIf.present.action, !mode.allows(action) {
            // What is decided already, and only recorded.
            changes.insert(
                ChangeDocument(whatIf.present, alternatives: [["policy.mode were act"]], after: nil, mode: .act), at: 0)
        }
        return (Array(changes.prefix(WhatIf.limit)), whatIf.partsLeftOut)
    }
}

extension Hypothesis {
    /// How long all of them take.
    fileprivate static func time(_ hypotheses: [Hypothesis]) -> Duration? {
        for case .later(let duration) in hypotheses { return duration }
        return nil
    }
}

extension ChangeDocument {
    fileprivate init(
        _ prospect: Prospect, alternatives: [[String]], after: Duration?, mode: AgentSettings.Mode
    ) {
        let action = prospect.action
        self.init(
            alternatives: alternatives, decision: prospect.words, health: prospect.health, score: prospect.score,
            wanted: prospect.wanted, held: prospect.held, step: action?.kind.word ?? "wait",
            value: action.map(\.kind.value), moves: prospect.moves,
            closed: prospect.gate.closed.map(GateDocument.init), carriedOut: action.map(mode.allows) ?? true,
            assumesPlacement: prospect.assumesPlacement, afterMilliseconds: after?.wholeMilliseconds)
    }
}

extension ReserveDocument {
    init(_ reserve: Reserve) {
        self.init(
            group: reserve.group, members: reserve.redundancy.members, working: reserve.redundancy.working,
            needed: reserve.redundancy.needed)
    }
}
