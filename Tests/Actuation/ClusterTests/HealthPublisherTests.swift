import HealthModel
import Testing

@testable import Cluster

@Suite struct HealthPublisherTests {
    static let write = ["attrd_updater", "-n", "forewarn-level", "-U", "-500"]
    static let refresh = ["attrd_updater", "--refresh"]
    static let permanent = ["crm_attribute", "-N", "node-a", "-n", "forewarn-mark", "-v", "-60000", "-l", "forever"]

    private func publisher(_ runner: ScriptedRunner) -> HealthPublisher {
        HealthPublisher(
            runner: runner, reader: Fixture.reader(runner), clock: Fixture.clock,
            preferences: PreferenceWriter(runner: runner))
    }

    /// The recording with another level or a permanent attribute of node-a.
    private func cib(transient: String = "0", permanent: (name: String, value: String)? = nil) throws -> CommandResult {
        let pair = permanent.map { #"<nvpair id="mark" name="\#($0.name)" value="\#($0.value)"/>"# } ?? ""
        return .printed(
            try Fixture.text("healthy-cib.xml")
                .replacing(#"name="forewarn-level" value="0""#) { #"name="forewarn-level" value="\#(transient)""# }
                .replacing(#"<instance_attributes id="nodes-1">"#) { #"<instance_attributes id="nodes-1">"# + pair })
    }

    private func attrd(_ value: String) -> CommandResult {
        .printed(Fixture.attribute("forewarn-level", ["node-a": value, "node-b": "0"]))
    }

    @Test func writesAndReadsBackFromBoth() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.cib, try cib(), try cib(), try cib(transient: "-500"))
        runner.answer(Argv.level, attrd("0"), attrd("-500"))
        runner.answer(Self.write, .done)
        let outcome = try await publisher(runner).publish(.avoid)
        #expect(outcome.status == .confirmed)
        #expect(runner.writes == [Self.write])
    }

    @Test func whatIsSoAlreadyIsNotWritten() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.cib, try cib(transient: "-500")).answer(Argv.level, attrd("-500"))
        #expect(try await publisher(runner).publish(.avoid).status == .already)
        #expect(runner.writes.isEmpty)
    }

    @Test func readsWhatAttrdHoldsOfThisNode() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(
            Argv.level, attrd("-500"), .printed(Fixture.attribute("forewarn-level", ["node-b": "0"])), .failed(78))
        let publisher = publisher(runner)
        for expected in [AttributeReading.integer(-500), .absent, .absent] {
            #expect(try await publisher.read() == expected)
        }
    }

    /// attrd restarted and lost the value, the CIB not yet, or the other way round.
    @Test func bothPlacesMustAgreeForAlready() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.cib, try cib(transient: "-500"))
        runner.answer(Argv.level, .failed(78), attrd("-500")).answer(Self.write, .done)
        #expect(try await publisher(runner).publish(.avoid).status == .confirmed)
        #expect(runner.writes == [Self.write])
    }

    /// The peer's controller has emptied the CIB of this node, and attrd takes the same value for no change.
    @Test(arguments: [true, false])
    func whatOnlyAttrdHoldsIsWrittenOutOnce(helps: Bool) async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a")).answer(Argv.level, attrd("-500"))
        let lost = try cib()
        runner.answer(
            Argv.cib, lost, lost, lost, lost, lost, lost, lost, lost, helps ? try cib(transient: "-500") : lost)
        runner.answer(Self.write, .done).answer(Self.refresh, .done)
        #expect(try await publisher(runner).publish(.avoid).status == (helps ? .confirmed : .unconfirmed))
        #expect(runner.writes == [Self.write, Self.refresh])
    }

    @Test func anUnseenWriteIsUnconfirmed() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a")).answer(Argv.cib, try cib())
        runner.answer(Argv.level, attrd("0")).answer(Self.write, .done)
        #expect(try await publisher(runner).publish(.avoid).status == .unconfirmed)
    }

    @Test func aWriteWithoutAnAnswerIsReadBackToo() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.cib, try cib(), try cib(transient: "-500")).answer(Argv.level, attrd("-500"))
        runner.answer(Self.write, CommandResult(.timedOut))
        #expect(try await publisher(runner).publish(.avoid).status == .confirmed)
    }

    @Test func aRefusedWriteFailed() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a")).answer(Argv.cib, try cib())
        runner.answer(Self.write, .failed(4, "Permission denied"))
        let outcome = try await publisher(runner).publish(.avoid)
        #expect(outcome.status == .failed && outcome.message.contains("haclient"))
    }

    @Test func recordsThePermanentValue() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.cib, try cib(), try cib(permanent: ("forewarn-mark", "-60000"))).answer(
            Self.permanent, .done)
        #expect(try await publisher(runner).recordPermanent(-60_000).status == .confirmed)
        #expect(runner.writes == [Self.permanent])
        #expect(try await publisher(runner).recordPermanent(-60_000).status == .already)
    }

    @Test(arguments: ["forewarn-mark", "#health-forewarn"]) func removesTheMark(name: String) async throws {
        let removal = ["crm_attribute", "-N", "node-a", "-n", name, "-D", "-l", "forever"]
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.cib, try cib(permanent: (name, "-60000")), try cib()).answer(removal, .done)
        #expect(try await publisher(runner).recordPermanent(-500).status == .confirmed)
        #expect(runner.writes == [removal])
    }

    @Test func aMoveThatWasNotSimulatedWritesNothing() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        let outcome = try await publisher(runner).move(at: .evacuate)
        #expect(outcome.status == .failed && outcome.message.contains("not been simulated") && runner.writes.isEmpty)
    }

    @Test func aLevelThatDoesNotFitTheOrderIsRefused() async throws {
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        let outcomes = [
            try await publisher(runner).publish(.evacuate), try await publisher(runner).move(at: .avoid),
            try await publisher(runner).publish(HealthLevel(wireValue: 1)),
            try await publisher(runner).recordPermanent(1),
        ]
        #expect(outcomes.allSatisfy { $0.status == .refused } && runner.writes.isEmpty)
    }
}
