import AgentAPI
import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import Synchronization
import Testing

/// `forewarn report` leaves nothing out in silence.
@Suite struct ReportTests {
    @Test(arguments: [AgentMode.shadow, .act])
    func whatTheGateStopsIsOneEntryAlsoWhenItOpens(mode: AgentMode) async {
        let stage = await AgentStage(mode: mode)
        await stage.settle()
        stage.cluster.change { $0.refusesToSimulate = "no scheduler" }
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(120))
        let stopped = await stage.loop.ledgerDocument()
        #expect(stopped.entries.count == 1)
        let text = ReportText.lines(stopped, since: 60)
        #expect(text[0].hasSuffix("last 1 minute: 0 evacuations, 0 only recorded, 1 blocked"))
        #expect(ReportText.lines(stopped, since: 7200)[0].contains("last 2 hours:"))
        #expect(
            text.contains {
                $0.contains("blocked  ") && $0.contains("no scheduler") && !$0.contains("everything-moves")
            })
        stage.cluster.change { $0.refusesToSimulate = nil }
        await stage.pass(.seconds(30))
        let passed = await stage.loop.ledgerDocument()
        #expect(passed.entries.map(\.carriedOut) == [mode == .act])
        #expect(passed.entries.first?.stoppedBy == nil)
    }

    @Test func whatIsNoLongerKeptIsAdmitted() async throws {
        var ledger = DecisionLedger()
        let wall = Int64(ManualClock().time.wall()) - 3600
        for _ in 0..<40 { ledger.decided(causes: [], rules: [], value: 0, carriedOut: false, wall: wall) }
        let store = MemoryStore()
        try await store.save(AgentState(ledger: ledger))
        let document = await AgentStage(store: store).loop.ledgerDocument()
        #expect(ReportText.lines(document, since: 86_400)[1].hasPrefix("Not complete: 8 entries"))
        #expect(ReportText.lines(document, since: 60).count == 1)
    }

    private var warm: Finding {
        var warm = Judge.heat()
        (warm.severity, warm.penalty) = (.degraded, 15)
        return warm
    }

    @Test(arguments: [AgentMode.shadow, .act])
    func aNodeToAvoidIsOneEntryWithItsGrounds(mode: AgentMode) async throws {
        let stage = await AgentStage(mode: mode)
        await stage.settle()
        #expect(await stage.loop.ledgerDocument().withoutMove == [])
        stage.judge.say(.yellow, [warm])
        await stage.pass(.seconds(1300))
        let report = await stage.loop.ledgerDocument()
        #expect(report.withoutMove.count == 1 && report.entries.isEmpty)
        let entry = try #require(report.withoutMove.first)
        #expect(entry.evidence == [warm.evidence[0]] && entry.gate?.contains("quorate") == true)
        let words =
            "\(mode == .act ? "marked as a poor target (confirmed)" : "only recorded"), no verdict yet: \(warm.id)"
        #expect(ReportText.lines(report, since: 3600).contains { $0.hasSuffix(words) })
        #expect(ReportText.lines(report, since: 60).count == 1)
    }

    @Test func anAvoidThatIsStoppedSaysWhyAndIsTheSameEntryWhenItPasses() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change {
            $0.refusesToSimulate = "no scheduler"
            $0.keepPreference()
        }
        stage.judge.say(.yellow, [warm])
        await stage.pass(.seconds(30))
        let stopped = await stage.loop.ledgerDocument().withoutMove
        #expect(stopped.first?.stoppedBy?["avoid"]?.contains("no scheduler") == true)
        stage.cluster.change { $0.refusesToSimulate = nil }
        await stage.pass(.seconds(30))
        let passed = await stage.loop.ledgerDocument().withoutMove
        #expect(passed.map(\.outcome) == ["confirmed"] && passed.first?.stoppedBy == nil)
    }

    @Test func adviceThatLastsHidesNoLaterWarning() async {
        let stage = await AgentStage()
        var advice = warm
        (advice.id, advice.severity, advice.penalty) = ("cold", .advisory, 0)
        for _ in 0..<2 {
            stage.judge.say(.green, [advice])
            await stage.pass(.seconds(30))
            stage.judge.say(.yellow, [warm, advice])
            await stage.pass(.seconds(30))
        }
        #expect(await stage.loop.ledgerDocument().withoutMove.map(\.causes) == [[warm.id], [warm.id]])
    }

    @Test func aPowerOffThatIsRefusedSaysWhy() async {
        let stage = await AgentStage()
        stage.judge.say(.yellow, [warm])
        await stage.settle()
        stage.cluster.change { $0.peerAsks("9f") }
        await stage.pass(.seconds(30))
        let refused = await stage.loop.ledgerDocument().withoutMove.filter { $0.rung == "power-off" }
        #expect(refused.map { $0.stoppedBy?["self-green"] != nil && !$0.carriedOut } == [true])
    }

    @Test func aVerdictOnThePowerOffOfAPeerSaysWhereItsRulesAreJudged() async throws {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.peerAsks("9f") }
        await stage.pass(.seconds(30))
        let entry = try #require(await stage.loop.ledgerDocument().withoutMove.first)
        let said = Mutex("")
        await stage.loop.command(.verdict, OperatorRequest(node: "\(entry.number)", reason: "false"), owner: "root") {
            line in
            said.withLock { $0 = line.message }
        }
        #expect(said.withLock { $0 }.contains("on the node that asked to be powered off"))
    }

    @Test func warningsThatComeAndGoPushOutNoEvacuationAndTakeAVerdict() async throws {
        let stage = await AgentStage(mode: .shadow)
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(30))
        for _ in 0..<40 {
            stage.judge.say(.green, [])
            await stage.pass(.seconds(5))
            stage.judge.say(.yellow, [warm])
            await stage.pass(.seconds(5))
        }
        await stage.loop.command(.verdict, OperatorRequest(node: "41", reason: "false"), owner: "root") { _ in }
        let report = await stage.loop.ledgerDocument()
        #expect(report.entries.map(\.number) == [1] && report.forgotten == 28)
        #expect(report.withoutMove.last?.verdict == "false")
        #expect(report.rules.map(\.rule) == [warm.rule] && report.rules.first?.wrong == 1)
    }
}
