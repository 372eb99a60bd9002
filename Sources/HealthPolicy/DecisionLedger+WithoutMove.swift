package import HealthModel

/// Decisions that move nothing from this node: to keep new resources away from it, and to switch a peer off at its request.
extension DecisionLedger {
    static let withoutMoveLimit = 12

    /// One entry for as long as one of its findings is left.
    /// - Parameter grounds: with `stoppedBy` while the value cannot be published.
    package mutating func avoids(
        causes: [String], rules: [String], wall: Int64, testMarks: [String: Int], grounds: Grounds
    ) {
        guard let index = withoutMove?.firstIndex(where: { $0.number == avoiding }) else {
            let entry = next(
                causes: causes, rules: rules, value: RungValue.avoid, wall: wall,
                testMarks: testMarks, grounds: grounds)
            avoiding = entry.number
            keep(entry)
            return
        }
        passes(withoutMoveAt: index, grounds)
    }

    /// The value that `avoids` stands for was tried, or stands already. What succeeded once stays so.
    package mutating func avoided(_ status: ActionOutcome.Status) {
        guard let index = withoutMove?.firstIndex(where: { $0.number == avoiding }),
            withoutMove?[index].outcome != ActionOutcome.Status.confirmed.rawValue
        else { return }
        ended(withoutMoveAt: index, status)
    }

    /// - Parameter findings: all that stand or are suspected.
    package mutating func endAvoiding(unlessAmong findings: [Finding]) {
        guard let entry = withoutMove?.first(where: { $0.number == avoiding }) else { return }
        if !findings.contains(where: { entry.causes.contains($0.id) }) { avoiding = nil }
    }

    /// One entry a request. It names no rule: those are in the ledger of the node that asks.
    package mutating func fences(_ node: String, nonce: String, wall: Int64, grounds: Grounds) {
        let causes = [Self.request(of: node, nonce)]
        if let index = withoutMove?.firstIndex(where: { $0.causes == causes }) {
            passes(withoutMoveAt: index, grounds)
            return
        }
        keep(next(causes: causes, rules: [], value: RungValue.evacuate, wall: wall, testMarks: [:], grounds: grounds))
    }

    package mutating func fenced(_ node: String, nonce: String, _ status: ActionOutcome.Status) {
        guard let index = withoutMove?.firstIndex(where: { $0.causes == [Self.request(of: node, nonce)] }) else {
            return
        }
        ended(withoutMoveAt: index, status)
    }

    private static func request(of node: String, _ nonce: String) -> String { "request \(nonce) of \(node)" }

    /// What was stopped is so no longer. Otherwise the first grounds stay: every change is written to the disk.
    private mutating func passes(withoutMoveAt index: Int, _ grounds: Grounds) {
        guard withoutMove?[index].grounds?.stoppedBy != nil, grounds.stoppedBy == nil else { return }
        withoutMove?[index].grounds = grounds
    }

    private mutating func ended(withoutMoveAt index: Int, _ status: ActionOutcome.Status) {
        withoutMove?[index].carriedOut = true
        withoutMove?[index].outcome = status.rawValue
    }

    private mutating func keep(_ entry: Entry) {
        var kept = withoutMove ?? []
        if kept.count >= Self.withoutMoveLimit {
            // A power-off outlasts the warnings.
            forget(kept.remove(at: kept.firstIndex { $0.grounds?.rung == .avoid && $0.number != avoiding } ?? 0))
        }
        withoutMove = kept + [entry]
    }
}
