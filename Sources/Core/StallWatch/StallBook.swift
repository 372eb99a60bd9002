/// What an actuator has heard of the nodes' stalls, and the answer to its challenge. Times are since the boot.
package struct StallBook: Sendable {
    package static let patience: Duration = .seconds(5)
    /// A stall is remembered for so long after its last report.
    private static let memory: Duration = .seconds(30)

    private var reports: [UInt32: (report: StallMessage.Report, at: Duration)] = [:]
    private var challenge: (node: UInt32, nonce: UInt64, at: Duration, answer: StallMessage.Report?)?

    package init() {}

    package mutating func heard(_ report: StallMessage.Report, of node: UInt32, at now: Duration) {
        reports[node] = (report, now)
        if challenge?.node == node, challenge?.nonce == report.nonce { challenge?.answer = report }
    }

    /// By node. A report can have been on its way for long, so it only suggests a challenge.
    package func stalls(at now: Duration) -> [UInt32: (report: StallMessage.Report, isCurrent: Bool)] {
        reports.filter { now - $0.value.at <= Self.memory }.mapValues { ($0.report, now - $0.at <= Self.patience) }
    }

    /// Replaces an earlier challenge.
    package mutating func challenge(_ node: UInt32, at now: Duration) -> StallMessage {
        let nonce: UInt64 = .random(in: 1 ... .max)
        challenge = (node, nonce, now, nil)
        return .challenge(node: node, nonce: nonce)
    }

    /// Whether the challenged node has just confirmed this stall, and permits its power-off (I5). nil while it may still answer.
    package func confirms(_ stall: UInt64, at now: Duration) -> Bool? {
        guard let challenge, now - challenge.at <= Self.patience else { return false }
        return challenge.answer.map { $0.id == stall && $0.consent == .given }
    }
}
