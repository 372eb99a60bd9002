internal import HealthModel

/// Points that a confirmed finding takes from the score of 100. A suspicion takes none.
package enum ScoreTable {
    static func penalty(
        _ severity: Finding.Severity, _ scope: Finding.Scope, _ consequence: Finding.Consequence = .none
    ) -> Int {
        switch (severity, scope) {
        case (.advisory, _): 2
        case (.degraded, _): 15
        // What both nodes share must not make one of them look so much better that it is worth a move.
        case (.failing, .environment), (.failed, .environment): 15
        // One that is about to stop may go to one that is merely failing, also where that has a small fault besides.
        case (.failing, .node): consequence == .imminentStop ? 80 : 50
        case (.failed, .node): 70
        }
    }

    /// What a node without a failing finding counts for at least when another one looks for a better place: three small faults
    /// leave it 55 points, and it is still better than one that is about to break.
    package static let leastUnlessRed = 60

    /// The sum does not overflow, whatever the number of findings, and does not depend on their order.
    static func score(of findings: [Finding]) -> HealthScore {
        let lost = findings.reduce(0) { min(100, $0 + $1.penalty) }
        return HealthScore(points: 100 - lost)
    }
}
