package import AgentAPI
internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// Another question than "why is it so now, here".
package enum ExplainAnswer: Sendable {
    case now(ExplainDocument)
    case past(PastDocument)
    case peer(PeerExplainDocument)
    /// It cannot be answered; one sentence.
    case refused(String)
}

/// Answers `forewarn explain` from a copy of the state, off the runtime's actor: the what-if search and reading the whole
/// journal take time.
package struct Explanation: Sendable {
    /// How long after a decision its alternatives are journalled.
    package static let alternativesDelay: Duration = .seconds(10)

    private let state: Checkpoint
    private let input: DecisionInput
    private let wall: Double
    private let status: StatusDocument
    private let journal: any JournalPort

    private var localNode: String { state.node }
    private var engine: DecisionEngine { state.engine }
    private var mode: AgentMode { state.mode }
    private var lastView: ClusterView? { state.cluster.lastView }

    init(_ machine: AgentStateMachine, status: StatusDocument, journal: any JournalPort, at now: Moment) {
        state = machine.checkpoint
        input = machine.input(at: now)
        wall = now.wall
        self.status = status
        self.journal = journal
    }

    /// No action is under way or announced, on any node.
    static func isAtRest(_ machine: AgentStateMachine, at now: MonotonicInstant) -> Bool {
        guard machine.underWay == nil, machine.quietTime(at: now) == nil, machine.confirmedStatement?.intent == nil,
            let view = machine.cluster.view, view.transition == .idle,
            view.peers.allSatisfy({ machine.engine.peerKnowledge(of: $0.name, at: now).fresh?.intent == nil })
        else { return false }
        if case .act(let action)? = machine.decision?.step { return !machine.mode.allows(action) }
        return machine.decision?.step == .wait
    }

    func present() async -> ExplainDocument {
        let entries: [JournalDocument] = (try? await journal.tail(100)) ?? []
        let (changes, skipped) = await alternatives()
        return ExplainDocument(status: status, journal: entries, changes: changes, partsNotTried: skipped)
    }

    /// What would have to change for another decision.
    func alternatives() async -> (changes: [ChangeDocument], partsNotTried: Int) {
        guard status.standalone != true else { return ([], 0) }
        let assessor: Assessor? = state.assessor as? Assessor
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

    func answer(at time: Double?, node: String?) async -> ExplainAnswer {
        let other = node == OperatorRequest.thisNode || node == localNode ? nil : node
        if let node = other {
            if status.standalone == true {
                return .refused("\(localNode) is a standalone server and knows no node \(node)")
            }
            guard let view = lastView else {
                return .refused("Node \(node) is not known: the cluster has not been read yet")
            }
            guard view.node(named: node) != nil else { return .refused(view.lacks(node)) }
            if time == nil { return .peer(await peerExplanation(node)) }
        }
        guard let time else { return .now(await present()) }
        guard time.isFinite, time <= wall else {
            return .refused("The requested time is in the future")
        }
        var past: JournalSearch = JournalSearch(at: time)
        try? await journal.eachEntry { past.take($0) }
        guard let begins = past.begins else {
            return .refused("The journal of \(localNode) is empty or cannot be read")
        }
        guard time >= begins else {
            return .refused(
                "The journal of \(localNode) begins at \(CivilDate.text(Int64(exactly: begins.rounded(.down)) ?? 0)) UTC, after the requested time"
            )
        }
        var document = past.document(node: localNode, begins: begins)
        if let other {
            let said = await newest(20) { $0.wallTime <= time && $0.speaks(of: other) }
            document.about = PastDocument.About(node: other, journal: said)
        }
        return .past(document)
    }

    private func peerExplanation(_ node: String) async -> PeerExplainDocument {
        let journal = await newest(20) { $0.speaks(of: node) }
        let now = input.now
        let word = engine.peerKnowledge(of: node, at: now).statement
        let peer =
            status.peer.first { $0.node == node }
            ?? PeerDocument(
                node: node, freshness: .absent, health: .unknown, score: nil, mode: nil, rung: nil,
                ageMilliseconds: nil, message: nil)
        return PeerExplainDocument(
            askedNode: localNode, peer: peer, node: status.cluster.nodes.first { $0.name == node },
            announced: word?.intent?.value, powerOffReason: word?.powerOff?.reason,
            why: word?.why.map { StatementReason.plain($0) }, environment: word?.environment ?? [],
            fencing: status.fencing.filter { $0.target == node },
            fenced: engine.state.fenced.filter { $0.node == node }.map { fenced in
                PeerExplainDocument.Fenced(
                    nonce: fenced.nonce, ageMilliseconds: fenced.at.age(at: now, boot: input.boot).wholeMilliseconds,
                    succeeded: fenced.succeeded, standbyLifted: fenced.standbyLifted)
            }, journal: journal)
    }

    /// The newest entries of the whole journal that `condition` takes, oldest first.
    private func newest(
        _ count: Int, where condition: @Sendable (JournalDocument) -> Bool
    ) async -> [JournalDocument] {
        var found: [JournalDocument] = []
        try? await journal.eachEntry { entry in
            guard condition(entry) else { return }
            if found.count == count { found.removeFirst() }
            found.append(entry)
        }
        return found.map(JournalStore.unfolded)
    }
}

extension JournalDocument {
    /// One of its details is the node, or begins with it.
    fileprivate func speaks(of node: String) -> Bool {
        guard case .object(let members) = detail else { return false }
        return ["target", "value", "verb"].contains { key in
            guard let text = members[key]?.string else { return false }
            return text == node || text.hasPrefix(node + " ")
        }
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
        _ prospect: Prospect, alternatives: [[String]], after: Duration?, mode: AgentMode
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
