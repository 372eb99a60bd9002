import AgentAPI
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
        var search = JournalSearch(at: time)
        for (time, step, wanted) in Self.decisions {
            search.take(
                JournalDocument(
                    wallTime: time, monotonicMilliseconds: 0, kind: "decision", node: "a", message: step,
                    detail: ["step": .string(step), "wanted": .string(wanted)]))
        }
        #expect(search.document(node: "a", begins: 0).evacuation?.decision.wallTime == expected)
    }
}
