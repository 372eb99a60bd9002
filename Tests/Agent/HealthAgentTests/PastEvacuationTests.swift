import AgentAPI
import HealthModel
import Testing

@testable import HealthAgent

/// Which of two evacuations `explain --at` tells: one from 100.8 s to 120 s, and one from 130.5 s on.
@Suite struct PastEvacuationTests {
    private static let decisions: [(time: Double, step: String, wanted: String)] = [
        (0, "wait", "observe"), (100.8, "announce", "evacuate"), (102, "wait", "evacuate"), (120, "wait", "observe"),
        (130.5, "announce", "evacuate"), (132, "wait", "evacuate"),
    ]

    @Test(
        arguments: [(30, nil), (60, 100.8), (100, 100.8), (110, 100.8), (125, 130.5), (130, 130.5), (900, 130.5)]
            as [(Double, Double?)])
    func theOneThatHoldsComesBeforeTheOneThatFollows(_ time: Double, _ expected: Double?) {
        #expect(past(Self.decisions, at: time).evacuation?.decision.wallTime == expected)
    }

    /// The gate closes between the announcement and the move, and opens again later.
    @Test(arguments: [(60, true), (110, true), (210, false)] as [(Double, Bool)])
    func oneThatWasTakenBackIsNotToldAsMade(_ time: Double, _ isCalledOff: Bool) {
        let steps = [(0.0, "wait"), (100, "announce"), (101, "withdraw"), (102, "wait"), (200, "announce")]
        let lines = PastText.lines(past(steps.map { ($0, $1, "evacuate") }, at: time))
        #expect(lines.contains { $0.hasPrefix("Evacuation that was called off") } == isCalledOff)
        #expect(lines.contains { $0.hasPrefix("Last evacuation") } == !isCalledOff)
    }

    private func past(_ decisions: [(time: Double, step: String, wanted: String)], at time: Double) -> PastDocument {
        var search = JournalSearch(at: time)
        for (time, step, wanted) in decisions {
            search.take(
                JournalDocument(
                    wallTime: time, monotonicMilliseconds: 0, kind: "decision", node: "a", message: step,
                    detail: ["step": .string(step), "wanted": .string(wanted)]))
        }
        return search.document(node: "a", begins: 0)
    }
}
