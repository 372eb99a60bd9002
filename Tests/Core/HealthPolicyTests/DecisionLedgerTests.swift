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

    @Test func aRuleIsDemotedOnlyByEnoughVerdicts() {
        #expect(ledger([.falseAlarm, .falseAlarm, .falseAlarm]).demoted.isEmpty)
        #expect(ledger([.falseAlarm, .falseAlarm, .falseAlarm, .trueAlarm]).demoted == ["x.y"])
        #expect(ledger([.falseAlarm, .falseAlarm, .trueAlarm, .trueAlarm]).demoted.isEmpty)
    }

    @Test func aLaterWordReplacesAnEarlierOne() {
        var ledger = ledger([.falseAlarm, .falseAlarm, .falseAlarm, .falseAlarm])
        for number in 1...3 { _ = ledger.judge(number, .trueAlarm) }
        #expect(ledger.tallies["x.y"] == DecisionLedger.Tally(right: 3, wrong: 1))
        #expect(ledger.demoted.isEmpty)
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

    // MARK: - The next diagnostic

    private func mistrusted(_ marks: [String: Int], besides: [String] = []) -> DecisionLedger {
        var ledger = DecisionLedger()
        _ = ledger.decided(
            causes: ["drive.pending-sectors/drive/sda"] + besides, rules: ["drive.pending-sectors"], value: -60_000,
            carriedOut: true, wall: 1, testMarks: marks)
        return ledger
    }

    private func verdict(
        _ ledger: DecisionLedger, _ tests: [String: DriveTests], standing: Set<String> = []
    ) -> DecisionLedger.Verdict? {
        ledger.diagnosed(by: { tests[$0] }, standing: standing).first?.verdict
    }

    @Test func aTestOfTheWholeSurfaceThatPassesLaterMakesItFalse() {
        let ledger = mistrusted(["sda": 100])
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, passedAt: 101)]) == .falseAlarm)
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, passedAt: 100)]) == nil, "in the same hour")
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, passedAt: 99)]) == nil)
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120)]) == nil)
        #expect(verdict(ledger, [:]) == nil)
    }

    @Test func whatStillStandsIsNotFalse() {
        let ledger = mistrusted(["sda": 100])
        let passed = ["sda": DriveTests(hours: 120, passedAt: 101)]
        #expect(verdict(ledger, passed, standing: ["drive.pending-sectors/drive/sda"]) == nil)
        #expect(verdict(ledger, passed, standing: ["drive.pending-sectors/drive/sdb"]) == .falseAlarm)
    }

    @Test func aTestThatFindsAFaultLaterMakesItTrue() {
        let ledger = mistrusted(["sda": 100])
        let both = DriveTests(hours: 130, passedAt: 125, failedAt: 101)
        #expect(verdict(ledger, ["sda": both], standing: ["drive.pending-sectors/drive/sda"]) == .trueAlarm)
        #expect(verdict(ledger, ["sda": DriveTests(hours: 130, failedAt: 100)]) == nil)
    }

    @Test func oneTestSpeaksForAllFindingsOfItsDrive() {
        let passed = ["sda": DriveTests(hours: 120, passedAt: 101)]
        #expect(verdict(mistrusted(["sda": 100], besides: ["drive.smart-failed/drive/sda"]), passed) == .falseAlarm)
        #expect(verdict(mistrusted(["sda": 100, "sdb": 5], besides: ["drive.smart-failed/drive/sdb"]), passed) == nil)
    }

    /// A drive's test says nothing of the fan beside it.
    @Test func causesWithoutATestKeepItFromBeingFalse() {
        let ledger = mistrusted(["sda": 100], besides: ["fan.lower-critical/fan/1"])
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, passedAt: 101)]) == nil)
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, failedAt: 101)]) == .trueAlarm)
    }

    @Test func aTestOfTheSurfaceSaysNothingOfACable() {
        let ledger = mistrusted(["sda": 100], besides: ["drive.offline/drive/sda"])
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, passedAt: 101)]) == nil)
    }

    @Test func theRulesOfTheMediumExist() {
        let known = MeasurementBook.standard.rows.map(\.rule.id)
        #expect(DecisionLedger.rulesOfTheMedium.filter { RuleBook.rule($0) == nil && !known.contains($0) } == [])
    }

    @Test func oneTestJudgesOnlyTheLastOfWhatCameAgainAndAgain() {
        var ledger = mistrusted(["sda": 100])
        let first = ledger.entries[0]
        ledger.decided(
            causes: first.causes, rules: first.rules, value: first.value, carriedOut: true, wall: 2,
            testMarks: ["sda": 101])
        let judged = ledger.diagnosed(by: { _ in DriveTests(hours: 120, passedAt: 110) }, standing: [])
        #expect(judged.map(\.number) == [2])
    }

    @Test func aPersonsWordStands() {
        var ledger = mistrusted(["sda": 100])
        _ = ledger.judge(1, .trueAlarm)
        #expect(verdict(ledger, ["sda": DriveTests(hours: 120, passedAt: 101)]) == nil)
    }

    @Test func anotherCauseIsAnotherIncidentAlsoWithoutCalmInBetween() {
        let ledger = ledger([.trueAlarm])
        #expect(!ledger.isNews(causes: ["x.y/fan/1", "x.y/fan/2"], moves: true))
        #expect(ledger.isNews(causes: ["x.y/fan/2"], moves: true))
    }

    @Test(arguments: ["memory.uncorrectable-error", "memory.edac-uncorrected"])
    func whatCorruptsDataIsNotCalledDemoted(rule: String) {
        let ledger = ledger(Array(repeating: .falseAlarm, count: 4), rule: rule)
        #expect(ledger.belowFloor == [rule] && ledger.demoted.isEmpty)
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
