package import HealthModel

/// Decisions that move nothing from this node: to keep new resources away from it, and to switch a peer off at its request.
extension DecisionLedger {
    static let withoutMoveLimit = 12

    /// Further findings wait for one of these to end: more would push each other out, and write the state at every pass.
    static let standingAvoidLimit = 6

    private var standing: [Int] {
        guard let standingAvoids else { return [] }
        return withoutMove.indices.filter { standingAvoids.contains(withoutMove[$0].number) }
    }

    /// Whether an entry that stands names the finding.
    package func isAvoided(for cause: String) -> Bool {
        standing.contains { withoutMove[$0].causes.contains(cause) }
    }

    /// An entry for findings that none names yet. It stands for as long as one of them is left.
    /// - Parameter grounds: with `stoppedBy` while the value cannot be published.
    package mutating func avoids(
        causes: [String], rules: [String], wall: Int64, grounds: Grounds
    ) {
        guard standing.count < Self.standingAvoidLimit else { return }
        let entry = next(
            causes: causes, rules: rules, value: HealthLevel.avoid.wireValue, wall: wall, grounds: grounds)
        standingAvoids = (standingAvoids ?? []) + [entry.number]
        keep(entry)
    }

    /// One episode counts once for a rule: the entry of an evacuation takes the verdict that a warning has not had yet.
    mutating func handRulesOver(to evacuation: Entry) {
        for index in standing {
            let warning = withoutMove[index]
            guard warning.verdict == nil,
                warning.causes.contains(where: evacuation.causes.contains)
            else { continue }
            withoutMove[index].rules.removeAll(where: evacuation.rules.contains)
        }
    }

    /// Nothing stops the value any more.
    /// - Parameter gate: the questions that were answered yes.
    package mutating func avoidPassed(_ gate: [String]) {
        for index in standing {
            guard var grounds = withoutMove[index].grounds else { continue }
            (grounds.gate, grounds.stoppedBy) = (gate, nil)
            passes(withoutMoveAt: index, grounds)
        }
    }

    /// The value that `avoids` stands for was tried, or stands already. What succeeded once stays so.
    package mutating func avoided(_ status: ActionOutcome.Status) {
        for index in standing where withoutMove[index].outcome != ActionOutcome.Status.confirmed.rawValue {
            ended(withoutMoveAt: index, status)
        }
    }

    /// - Parameter findings: all that stand or are suspected.
    package mutating func endAvoiding(unlessAmong findings: [Finding]) {
        let left = standing.map { withoutMove[$0] }
            .filter { entry in findings.contains { entry.causes.contains($0.id) } }
        standingAvoids = left.isEmpty ? nil : left.map(\.number)
    }

    /// One entry a request. It names no rule: those are in the ledger of the node that asks.
    package mutating func fences(_ node: String, nonce: String, wall: Int64, grounds: Grounds) {
        let causes = [Self.request(of: node, nonce)]
        if let index = withoutMove.firstIndex(where: { $0.causes == causes }) {
            passes(withoutMoveAt: index, grounds)
            return
        }
        keep(next(causes: causes, rules: [], value: HealthLevel.evacuate.wireValue, wall: wall, grounds: grounds))
    }

    package mutating func fenced(_ node: String, nonce: String, _ status: ActionOutcome.Status) {
        guard let index = withoutMove.firstIndex(where: { $0.causes == [Self.request(of: node, nonce)] }) else {
            return
        }
        ended(withoutMoveAt: index, status)
    }

    fileprivate static let requestPrefix = "request "

    private static func request(of node: String, _ nonce: String) -> String { "\(requestPrefix)\(nonce) of \(node)" }

    /// What was stopped is so no longer. Otherwise the first grounds stay: every change is written to the disk.
    private mutating func passes(withoutMoveAt index: Int, _ grounds: Grounds) {
        guard withoutMove[index].grounds?.stoppedBy != nil, grounds.stoppedBy == nil else { return }
        withoutMove[index].grounds = grounds
    }

    private mutating func ended(withoutMoveAt index: Int, _ status: ActionOutcome.Status) {
        withoutMove[index].carriedOut = true
        withoutMove[index].outcome = status.rawValue
    }

    private mutating func keep(_ entry: Entry) {
        var kept = withoutMove
        if kept.count >= Self.withoutMoveLimit {
            // A power-off outlasts the warnings.
            let over = kept.indices.filter { standingAvoids?.contains(kept[$0].number) != true }
            forget(kept.remove(at: over.first { kept[$0].grounds?.rung == .avoid } ?? over.first ?? 0))
        }
        withoutMove = kept + [entry]
    }
}

extension DecisionLedger.Entry {
    /// It tells of a peer's request to be switched off, whose rules are in that node's ledger.
    package var isRequestOfPeer: Bool { causes.first?.hasPrefix(DecisionLedger.requestPrefix) == true }
}
