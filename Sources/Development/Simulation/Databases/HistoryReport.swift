/// Runs the database histories of some seeds, and says what they exercised and broke.
package struct HistoryReport: Sendable {
    package private(set) var counts: [String: Int] = [:]
    package private(set) var violations: [(seed: UInt64, violation: Violation)] = []
    /// The first violations, minimised.
    package private(set) var failures: [SimulationRunner.Failure] = []
    private let seeds: Int

    package init(first: UInt64 = 1, seeds: Int) {
        self.seeds = seeds
        for plan in (0..<seeds).lazy.map({ HistoryPlan(seed: first &+ UInt64($0)) }) {
            let history: DatabaseHistory = DatabaseHistory(plan)
            counts.merge(history.counts, uniquingKeysWith: +)
            counts["writes", default: 0] += history.cluster.database.lastNumber
            counts[plan.words, default: 0] += 1
            guard let violation: Violation = history.checker.violation else { continue }
            violations.append((plan.seed, violation))
            if failures.count < SimulationReport.failureLimit { failures.append(Self.shrink(plan, violation)) }
        }
    }

    package var holds: Bool { violations.isEmpty }

    package var text: String {
        var lines: [String] = ["\(seeds) database histories:"]
        lines += counts.sorted { $0.key < $1.key }.map { "  \($0.key): \($0.value)" }
        lines += ["", "violations: \(violations.count)"]
        lines += violations.prefix(20).map { "  seed \($0.seed): \($0.violation.invariant): \($0.violation.text)" }
        return (lines + failures.flatMap { [""] + $0.lines }).joined(separator: "\n")
    }

    /// Leaves steps out for as long as the same property is broken.
    private static func shrink(_ plan: HistoryPlan, _ found: Violation)
        -> SimulationRunner.Failure
    {
        var smallest: HistoryPlan = plan
        for index in plan.steps.indices.reversed() {
            var candidate: HistoryPlan = smallest
            candidate.steps.remove(at: index)
            let violation: Violation? = DatabaseHistory(candidate).checker.violation
            if violation?.invariant == found.invariant { smallest = candidate }
        }
        let history: DatabaseHistory = DatabaseHistory(smallest, recording: true)
        return SimulationRunner.Failure(
            seed: plan.seed, nodes: plan.nodes, violation: history.checker.violation ?? found,
            faults: [plan.words] + smallest.steps.map { "\($0.kind)" }, timeline: history.timeline.lines)
    }
}
