import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct DecisionLedgerTests {
    private func ledger(_ verdicts: [DecisionLedger.Verdict], rule: String = "x.y") -> DecisionLedger {
        var ledger = DecisionLedger()
        for verdict in verdicts {
            let number = ledger.decided(
                causes: ["\(rule)/fan/1"], rules: [rule], value: -60_000, carriedOut: false, wall: 1)
            _ = ledger.judge(number, verdict)
        }
        return ledger
    }

    @Test func aLaterWordReplacesAnEarlierOne() {
        var ledger = ledger([.falseAlarm, .falseAlarm, .falseAlarm, .falseAlarm])
        for number in 1...3 { _ = ledger.judge(number, .trueAlarm) }
        #expect(ledger.tallies["x.y"] == DecisionLedger.Tally(right: 3, wrong: 1))
    }

    @Test func anEntryThatIsNotThereIsNoVerdict() {
        var ledger = ledger([.trueAlarm])
        #expect(ledger.judge(7, .falseAlarm) == nil)
    }

    @Test func theLedgerIsBoundedAndItsTalliesOutliveItsEntries() {
        let ledger = ledger(Array(repeating: .trueAlarm, count: 100))
        #expect(ledger.entries.count == 32 && ledger.entries.last?.number == 100)
        #expect(ledger.tallies["x.y"]?.right == 100)
    }

    @Test func anotherCauseIsAnotherIncidentAlsoWithoutCalmInBetween() {
        let ledger = ledger([.trueAlarm])
        #expect(!ledger.isNews(causes: ["x.y/fan/1", "x.y/fan/2"], moves: true))
        #expect(ledger.isNews(causes: ["x.y/fan/2"], moves: true))
    }

    @Test func whatWasStoppedMakesRoomFirstAndAnswersForItsOwnCause() {
        var pair = SimulatedPair()
        var agent = SimulatedAgent(node: "node-a", configuration: DecisionConfiguration())
        let grounds = DecisionLedger.Grounds(agent.turn(&pair, at: MonotonicInstant(nanoseconds: 1)), causes: [])
        var ledger = DecisionLedger()
        for wall: Int64 in 0..<40 {
            ledger.decided(causes: ["a"], rules: ["r"], value: 0, carriedOut: wall == 0, wall: wall, grounds: grounds)
            if wall > 0 { ledger.stopped(by: [("budget", "spent")]) }
        }
        #expect(ledger.entries.first?.number == 1 && ledger.forgottenUntil == 8)
        #expect(ledger.isNews(causes: ["b", "a"], moves: true) && !ledger.isNews(causes: ["a"], moves: true))
    }

    @Test func aMoveIsNotEnteredWhereAPowerOffWasOnlyPutOff() {
        var ledger = DecisionLedger()
        ledger.decided(causes: ["a"], rules: [], value: -60_000, carriedOut: false, wall: 1, follows: 1)
        #expect(ledger.isNews(causes: ["a"], moves: true) && !ledger.isNews(causes: ["a"], moves: false))
    }

    /// A week in shadow, then the mode is changed: `report` is to show the move of today.
    @Test(arguments: [(false, 1), (true, 700_000)] as [(Bool, Int64)])
    func whatWasOnlyRecordedIsDatedWhenItIsDone(isDone: Bool, wall: Int64) throws {
        var ledger = ledger([.trueAlarm])
        let decision = try #require(DecisionScenarioTests.World().a.decisions.last)
        ledger.passed(value: -60_000, wall: 700_000, grounds: .init(decision, causes: []), isDone: isDone)
        #expect(ledger.entries.map(\.wall) == [wall])
    }
}
