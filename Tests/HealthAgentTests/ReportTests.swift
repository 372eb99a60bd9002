import AgentAPI
import HealthAgent
import HealthModel
import HealthPolicy
import Testing

/// `forewarn report` leaves nothing out in silence.
@Suite struct ReportTests {
    @Test(arguments: [AgentSettings.Mode.shadow, .act])
    func whatTheGateStopsIsOneEntryAlsoWhenItOpens(mode: AgentSettings.Mode) async {
        let stage = await AgentStage(mode: mode)
        await stage.settle()
        stage.cluster.change { $0.refusesToSimulate = "no scheduler" }
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(120))
        let stopped = await stage.loop.ledgerDocument()
        #expect(stopped.entries.count == 1)
        let text = ReportText.lines(stopped, since: 60)
        #expect(text[0].hasSuffix("0 times more, stopped by the gate 1 times"))
        #expect(text.contains { $0.contains("stopped  everything-moves: ") })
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

    @Test(arguments: [AgentSettings.Mode.shadow, .act])
    func aNodeToAvoidIsListedOnce(mode: AgentSettings.Mode) async {
        let stage = await AgentStage(mode: mode)
        await stage.settle()
        #expect(await stage.loop.report().others == [])
        var warm = Judge.heat()
        (warm.severity, warm.penalty) = (.degraded, 15)
        stage.judge.say(.yellow, [warm])
        await stage.pass(.seconds(120))
        let report = await stage.loop.report()
        #expect(report.others?.map(\.carriedOut) == [mode == .act])
        let words = mode == .act ? "avoid: \(warm.id)" : "avoid, only recorded: \(warm.id)"
        #expect(ReportText.lines(report, since: 3600).last?.hasSuffix(words) == true)
        #expect(ReportText.lines(report, since: 60).count == 1)
    }
}
