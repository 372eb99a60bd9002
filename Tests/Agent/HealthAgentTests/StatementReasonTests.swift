import HealthModel
import Testing

@testable import AgentCore
@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct StatementReasonTests {
    @Test(arguments: [(GateAnswer.Verdict.no, "evacuate; stopped by everything-moves"), (.unknown, "evacuate")])
    func whatCannotMoveIsNamed(verdict: GateAnswer.Verdict, words: String) {
        let now = MonotonicInstant(nanoseconds: 1)
        let decision = Decision(
            decidedAt: now, wanted: .evacuate, held: .avoid, causes: [], reason: "",
            gate: [GateAnswer(.everythingMoves, verdict, "svc stays on a")], step: .wait, alarms: [], recheckAt: nil)
        #expect(StatementReason.words(decision, Judge().assessment(at: now)) == words)
    }
}
