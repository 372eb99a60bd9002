import HealthModel
import HealthTestKit
import Migrations
import Testing

@testable import HealthAssessment

extension SELAcknowledgement {
    /// As after a migration: the log has been read up to here, and there is no mark.
    var unmarked: SELAcknowledgement {
        var position: SELAcknowledgement = self
        position.unmarkedHistory = []
        return position
    }

    /// From the JSON of a release up to 0.4.0.
    init(migrating text: String) throws {
        struct State: Decodable { let assessor: AssessorMemory }
        let state: String = #"{"assessor":{"latches":[],"acknowledged":\#(text)}}"#
        self = try StoredFormat.decisionState.decode(State.self, from: Array(state.utf8)).assessor.acknowledged
    }
}

/// What an earlier release took for history still is, and nothing else.
@Suite struct UnmarkedLogTests {
    private static let looks: String = """
        {"recordID":0,"disbelieved":[],"lastErase":9,"upgradeLook":{"progress":"over","recordID":50,"lastErase":9},
        "firstLook":{"progress":"over","recordID":5,"timestamp":100,"lastErase":9,"unreadable":[7],"unreadableUntil":200,
        "doubts":{"spans":[{"ids":[81,82],"times":[300,310],"lastErase":9},{"ids":[91,92],"lastErase":9}]}}}
        """

    @Test(
        arguments: [
            (5, 100, 8, true), (5, 101, 9, false), (5, nil, 9, true), (5, nil, 8, false), (6, 100, 9, false),
            (7, 200, 9, true), (7, 201, 9, false), (81, 305, 8, true), (81, 311, 9, false), (81, nil, 9, false),
            (91, nil, 9, true), (91, nil, 8, false), (91, 305, 9, false),
        ] as [(Int, Int64?, Int64, Bool)])
    func anEntryIsHistoryWhereALookCoveredIt(id: Int, time: Int64?, lastErase: Int64, isHistory: Bool) throws {
        let rule: Rule = try #require(RuleBook.rule("memory.uncorrectable-error"))
        let entry: SELEntry = .uncorrectableMemoryError(id, timestamp: time)
        let position: SELAcknowledgement = try SELAcknowledgement(migrating: Self.looks)
        #expect(position.isUnmarkedHistory(entry, rule, lastErase: lastErase) == isHistory)
    }

    @Test(arguments: [50, 51]) func aLaterRuleCountsFromTheUpgradeThatBroughtIt(id: Int) throws {
        let rule: Rule = try #require(RuleBook.rule("memory.parity"))
        let position: SELAcknowledgement = try SELAcknowledgement(migrating: Self.looks)
        #expect(position.isUnmarkedHistory(.uncorrectableMemoryError(id), rule, lastErase: 9) == (id == 50))
    }

    @Test(arguments: ["", #","firstLook":{"progress":"awaited","recordID":0,"ruleSet":2}"#])
    func aLogThatWasNeverReadIsNew(look: String) throws {
        #expect(try SELAcknowledgement(migrating: #"{"recordID":0,"disbelieved":[]\#(look)}"#) == .none)
    }
}
