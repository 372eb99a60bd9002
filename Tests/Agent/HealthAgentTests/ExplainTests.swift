import AgentAPI
import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// `forewarn explain`: what was seen, what it means, what was decided and done, and what would be decided otherwise.
@Suite struct ExplainTests {
    /// A loop with a real assessor, fed by a BMC.
    private struct Node {
        let stage: AgentStage
        var builder = ReportBuilder()
        var sensors = ReportBuilder.nominalSensors()

        init(mode: AgentMode = .act) async {
            stage = await AgentStage(
                mode: mode,
                assessor: { memory in
                    Assessor(configuration: AssessorConfiguration(readingTimeToLive: .seconds(30)), memory: memory)
                })
            await read()
            await stage.settle()
            await stage.settle()
        }

        /// Five passes of the BMC's probe, and then the loop looks.
        mutating func read(_ changed: SensorReading...) async {
            for reading in changed { sensors = sensors.with(reading) }
            for _ in 0..<5 {
                stage.clock.advance(.seconds(1))
                await stage.loop.send(.report(builder.report(at: stage.clock.now, sensors: sensors)))
            }
            await stage.loop.beat()
            await stage.loop.wake()
        }

        func explain() async -> ExplainDocument { await stage.loop.explain() }
    }

    @Test func oneSupplyOfTwoFailedAndTheOtherOneWouldMeanAnEvacuation() async {
        var node = await Node()
        await node.read(.powerSupply("PSU1 Status", bits: 0b11))
        _ = node.stage.cluster.takeVerbs()
        let explain = await node.explain()
        #expect(node.stage.cluster.takeVerbs().isEmpty, "asking asks nobody")
        let text = ExplainText.lines(explain)
        #expect(
            text.contains {
                $0.hasPrefix("  would evacuate svc (red with score 20) if ")
                    && $0.contains("PSU2 Status (power-supply) failed as well")
            }, "\(text.joined(separator: "\n"))")
        #expect(text.contains("Findings; score 85 = 100 - 15 (PSU1 Status, power-supply.failed)"))
        #expect(
            text.contains { $0.hasPrefix("  PSU1 Status (power-supply): degraded, scope node, confirmed, 15 points") })
        #expect(text.contains("      reserve  power supplies: 1 of 2 work and 1 is needed, none may fail"))
        #expect(text.contains("      advice   Replace this power supply."))
        #expect(text.contains { $0.hasPrefix("      evidence PSU1 Status says: ") && $0.contains("last seen ") })
        #expect(
            explain.changes.map(\.alternatives.first?.count)
                == explain.changes.map(\.alternatives.first?.count)
                .sorted { ($0 ?? 0) < ($1 ?? 0) })
        // And so it is.
        let evacuation = explain.changes.first { $0.moves == ["svc"] }
        #expect(evacuation?.value == "-60000" && evacuation?.carriedOut == true)
        await node.read(.powerSupply("PSU2 Status", bits: 0b11, number: 9))
        #expect(node.stage.cluster.service == "b")
        #expect(await node.stage.loop.status().score == evacuation?.score)
    }

    @Test func inModeShadowItIsSaidThatItWouldOnlyBeRecorded() async {
        var node = await Node(mode: .shadow)
        await node.read(.temperature("CPU Temp", 95))
        let explain = await node.explain()
        #expect(explain.changes.first?.alternatives == [["policy.mode were act"]])
        #expect(explain.changes.first?.moves == ["svc"] && explain.changes.first?.carriedOut == true)
        #expect(node.stage.cluster.service == "a")
        let healthy = await Node(mode: .shadow)
        let changes = await healthy.explain().changes
        #expect(changes.contains { $0.moves == ["svc"] && !$0.carriedOut && $0.sentence.contains("only be recorded") })
    }

    @Test func aGateThatIsShutIsExplainedByWhatWouldOpenIt() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change {
            $0.peer?.health = .red
            $0.peer?.score = 30
        }
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.beat()
        await stage.loop.wake()
        let explain = await stage.loop.explain()
        #expect(
            explain.changes.first?.alternatives == [["the agent on b reported green with at least 50 points"]],
            "\(explain.changes.map(\.sentence))")
        stage.cluster.change {
            $0.peer?.health = .green
            $0.peer?.score = 50
        }
        await stage.loop.beat()
        await stage.loop.wake()
        #expect(stage.cluster.service == "b")
    }

    // MARK: - At a time that is over

    private func past(_ stage: AgentStage, _ time: Double) async -> PastDocument? {
        guard case .past(let document) = await stage.loop.explain(at: time, node: nil) else { return nil }
        return document
    }

    @Test func whatStoodThenIsToldAndHowItEnded() async throws {
        let stage = await AgentStage()
        await stage.loop.send(.started)
        await stage.settle()
        let begin = stage.clock.time.wall()
        stage.clock.advance(.seconds(60))
        var warm = Judge.heat()
        warm.severity = .degraded
        stage.judge.say(.yellow, [warm])
        await stage.pass(.seconds(5))
        let yellow = stage.clock.time.wall() + 1
        stage.clock.advance(.seconds(60))
        stage.judge.say(.red, [Judge.heat(.imminentStop)])
        await stage.pass(.seconds(10))
        #expect(stage.cluster.service == "b")
        let then = try #require(await past(stage, yellow))
        #expect(then.health == "yellow" && then.mode == "act")
        #expect(then.findings.map(\.finding) == ["temperature.upper-critical:cpu"])
        #expect(then.findings.first?.evidence == ["CPU Temp reads 93 celsius"])
        #expect(then.decision?.detail["step"]?.string == "wait" || then.decision?.detail["held"]?.string != nil)
        #expect(then.actions.allSatisfy { $0.wallTime <= stage.clock.time.wall() })
        let before = try #require(await past(stage, begin))
        #expect(before.health == "green" && before.findings.isEmpty)
        let text = PastText.lines(then)
        #expect(text.first?.hasSuffix("UTC: yellow, score 40; mode act") == true, "\(text)")
        #expect(text.contains { $0.hasPrefix("Decision in force, made at ") })
        // The evacuation came later, and is told as such.
        #expect(then.journal.contains { $0.wallTime > yellow })
    }

    /// The report cuts the time down to the second, a person to the minute, and the move is over a moment later.
    @Test func theGateOfAMoveIsToldShortlyBeforeItAndForAsLongAsItHolds() async throws {
        let stage = await AgentStage()
        await stage.loop.send(.started)
        await stage.settle()
        let begin = stage.clock.time.wall()
        stage.clock.advance(.seconds(120))
        stage.judge.say(.red, [Judge.heat(.imminentStop)])
        await stage.pass(.seconds(30))
        let moved = Double(try #require(await stage.loop.ledgerDocument().entries.first).wall)
        for time in [moved - 50, moved, stage.clock.time.wall()] {
            let text = PastText.lines(try #require(await past(stage, time)))
            #expect(text.contains { $0.contains("fence-path-proved") }, "\(text.joined(separator: "\n"))")
            let evacuation = try #require(await past(stage, time)?.evacuation)
            #expect(evacuation.gate.count > 5 && evacuation.gate.allSatisfy { $0.verdict == .yes })
            #expect(evacuation.actions.contains { $0.detail["verb"]?.string == "publish-health" })
        }
        #expect(try #require(await past(stage, begin)).evacuation == nil)
    }

    /// Tried when the decision had come to rest, and written down once.
    @Test func whatWouldHaveBeenDecidedOtherwiseIsInTheJournal() async throws {
        var node = await Node()
        await node.read(.powerSupply("PSU1 Status", bits: 0b11))
        func entries() async -> Int { await node.stage.journal.count(.otherwise) }
        await node.stage.loop.noteOtherwise()
        #expect(await entries() == 0, "a decision of a moment ago may be the beginning of a move")
        node.stage.clock.advance(Explanation.alternativesDelay)
        node.stage.cluster.change { $0.transition = .active }
        await node.stage.loop.beat()
        await node.stage.loop.wake()
        await node.stage.loop.noteOtherwise()
        #expect(await entries() == 0, "a transition runs, and needs the processor")
        node.stage.cluster.change { $0.transition = .idle }
        await node.stage.loop.beat()
        await node.stage.loop.wake()
        node.stage.clock.advance(Explanation.alternativesDelay)
        await node.stage.loop.noteOtherwise()
        let then = try #require(await past(node.stage, node.stage.clock.time.wall()))
        #expect(then.changes.contains { $0.contains("PSU2 Status (power-supply) failed as well") } == true)
        #expect(PastText.lines(then).contains("What would have changed the decision"))
        await node.stage.loop.noteOtherwise()
        #expect(await entries() == 1)
    }

    @Test func soItIsForADecisionThatIsOnlyRecorded() async {
        var node = await Node(mode: .shadow)
        await node.read(.powerSupply("PSU1 Status", bits: 0b11))
        node.stage.clock.advance(Explanation.alternativesDelay)
        await node.stage.loop.noteOtherwise()
        #expect(await node.stage.journal.count(.otherwise) == 1)
    }

    @Test func scoreAndFindingsAreFollowedWithinOneColour() async throws {
        let stage = await AgentStage()
        await stage.settle()
        var heat = Judge.heat()
        stage.judge.say(.red, [heat])
        await stage.pass(.seconds(10))
        (heat.severity, heat.latched, heat.penalty) = (.failed, true, 70)
        stage.judge.say(.red, [heat])
        await stage.pass(.seconds(20))
        let then = try #require(await past(stage, stage.clock.time.wall()))
        #expect(then.score == 30)
        let found = try #require(then.findings.first)
        #expect(found.severity == "failed" && found.latched && found.penalty == 70)
        #expect(await stage.journal.count(.changed) == 1)
        #expect(await stage.journal.count(.score) == 1)
    }

    @Test(arguments: [true, false]) func nothingIsInForceBetweenTwoLives(stops: Bool) async throws {
        let stage = await AgentStage()
        await stage.loop.send(.started)
        await stage.settle()
        if stops { await stage.loop.stop() }
        stage.clock.advance(.seconds(600))
        await AgentStage(journal: stage.journal, clock: stage.clock).loop.send(.started)
        let then = try #require(await past(stage, stage.clock.time.wall() - 300))
        let text = PastText.lines(then)
        #expect(text[0].contains(stops ? "was not running" : "last sign of life at"))
        #expect(!text.contains { $0.hasPrefix("Decision in force") })
        #expect((then.decision == nil) == stops)
        let again = try #require(await past(stage, stage.clock.time.wall()))
        #expect(again.stoppedAt == nil && again.lastSignOfLife == nil)
    }

    /// A finding came before the time and went after it; then the clock showed that time once more.
    @Test func aTimeThatWasThereTwiceIsOneOfTheTwo() async throws {
        let stage = await AgentStage(mode: .shadow)
        await stage.loop.send(.started)
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(100))
        let asked = stage.clock.time.wall()
        await stage.pass(.seconds(10))
        stage.judge.say(.green, [])
        await stage.pass(.seconds(10))
        stage.clock.stepWall(by: -40)
        stage.judge.say(.unknown, [])
        await stage.pass(.seconds(60))
        let then = try #require(await past(stage, asked))
        #expect(then.health == "unknown" && then.findings.isEmpty)
        #expect(PastText.lines(then).contains { $0.hasPrefix("The clock was set back") })
    }

    @Test func aTimeAfterTheClockWasCorrectedIsNotThatOfBefore() async throws {
        let stage = await AgentStage(mode: .shadow)
        await stage.loop.send(.started)
        await stage.settle()
        stage.clock.stepWall(by: -7200)
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(30))
        stage.clock.advance(.seconds(10_800))
        let then = try #require(await past(stage, stage.clock.time.wall()))
        #expect(then.health == "red" && then.isAmbiguous == nil)
    }

    @Test func aStartIn1970HidesNothingOfBefore() async throws {
        let stage = await AgentStage(mode: .shadow)
        await stage.loop.send(.started)
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(30))
        let asked = stage.clock.time.wall() + 1
        stage.clock.stepWall(by: -1_700_000_000)
        await stage.loop.send(.started)
        stage.clock.stepWall(by: 1_700_000_600)
        stage.judge.say(.green, [])
        await stage.pass(.seconds(30))
        let then = try #require(await past(stage, asked))
        #expect(then.health == "red" && then.isAmbiguous == true)
        #expect(await past(stage, stage.clock.time.wall())?.isAmbiguous == nil)
    }

    /// The action ends after the time that is asked for.
    @Test func anActionThatWasBegunIsToldToItsEnd() async throws {
        let stage = await AgentStage()
        await stage.loop.send(.started)
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        stage.clock.advance(.seconds(10))
        await stage.loop.beat()
        await stage.loop.wake()
        let entries = await stage.journal.entries
        let decision = try #require(
            entries.last { $0.kind == .decision && $0.detail["step"]?.string == "publish-health" })
        let then = try #require(await past(stage, decision.wallTime))
        #expect(then.decision?.detail["step"]?.string == "publish-health")
        #expect(then.actions.contains { $0.detail["status"]?.string == "confirmed" })
        #expect(then.gate.count > 8 && then.gate.allSatisfy { $0.verdict == .yes })
    }

    @Test func aTimeOfWhichNothingIsKnownIsOneSentence() async {
        let stage = await AgentStage()
        await stage.settle()
        func refusal(_ time: Double?, _ node: String?) async -> String? {
            guard case .refused(let sentence) = await stage.loop.explain(at: time, node: node) else { return nil }
            return sentence
        }
        #expect(await refusal(1_600_000_000, nil)?.hasPrefix("The journal of a begins at 20") == true)
        #expect(await refusal(stage.clock.time.wall() + 60, nil)?.contains("in the future") == true)
        #expect(await refusal(.nan, nil) != nil)
        #expect(await refusal(nil, "c") == "There is no node c in this cluster; it has a, b")
    }

    // MARK: - Another node

    @Test func aPeerThatWasSwitchedOffIsExplainedAfterwards() async throws {
        let stage = await AgentStage()
        await stage.settle()
        let before = stage.clock.time.wall()
        stage.cluster.change { $0.peerAsks("9f") }
        stage.clock.advance(.seconds(5))
        await stage.loop.beat()
        await stage.wakeAndFence()
        guard case .past(let early) = await stage.loop.explain(at: before, node: "b"),
            case .past(let late) = await stage.loop.explain(at: stage.clock.time.wall(), node: "b")
        else {
            Issue.record("no past")
            return
        }
        #expect(early.about?.journal.contains { $0.kind == "fence" } == false)
        #expect(late.about?.journal.contains { $0.kind == "fence" } == true)
        #expect(PastText.lines(late).first?.hasPrefix("The findings of b are in its own journal") == true)
        let entries = await stage.loop.ledgerDocument().withoutMove
        #expect(entries.map(\.causes) == [["request 9f of b"]] && entries.first?.outcome == "confirmed")
        #expect(entries.first?.gate?.contains("self-green") == true)
    }

    @Test func ofThePeerItIsToldWhatThisNodeKnows() async throws {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.peerAsks("9f") }
        stage.clock.advance(.seconds(5))
        await stage.loop.beat()
        await stage.wakeAndFence()
        guard case .peer(let document) = await stage.loop.explain(at: nil, node: "b") else {
            Issue.record("no peer")
            return
        }
        #expect(document.askedNode == "a" && document.peer.node == "b")
        #expect(document.powerOffReason == "memory")
        #expect(document.fenced.map(\.nonce) == ["9f"] && document.fenced.first?.succeeded == true)
        #expect(document.journal.contains { $0.kind == "power-off.requested" })
        #expect(document.journal.contains { $0.kind == "fence" })
        let text = PeerExplainText.lines(document)
        #expect(text.first?.hasPrefix("b: ") == true)
        #expect(text.last?.contains("run forewarn explain there") == true)
        for name in [".", "a"] {
            guard case .now = await stage.loop.explain(at: nil, node: name) else {
                Issue.record("\(name) is this node")
                return
            }
        }
    }

    // MARK: - The reason in the attribute

    /// It rides along with what is said anyway: no message, no write and no wake of its own.
    @Test func theReasonIsSaidWithTheStatementAndCostsNothing() async {
        let stage = await AgentStage()
        await stage.settle()
        #expect(stage.cluster.ownStatement?.why == nil, "nothing is wrong")
        stage.cluster.change {
            $0.peer?.health = .red
            $0.peer?.score = 30
        }
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.beat()
        await stage.loop.wake()
        await stage.loop.beat()
        let why = stage.cluster.ownStatement?.why
        #expect(why == "evacuate: CPU Temp temperature.upper-critical; stopped by peer-better")
        #expect((why?.utf8.count ?? 0) <= PeerStatement.longestWhy)
        // What it says does not make the loop speak.
        await stage.loop.wake()
        _ = stage.cluster.takeVerbs()
        await stage.loop.wake()
        #expect(!stage.cluster.takeVerbs().contains { $0.hasPrefix("say") })
    }

    @Test func whatAPeerSaysIsMadePrintable() async {
        let stage = await AgentStage()
        stage.cluster.change { $0.peer?.why = "a\u{1B}[2Jb\u{2603}" + String(repeating: "x", count: 500) }
        await stage.settle()
        guard case .peer(let document) = await stage.loop.explain(at: nil, node: "b") else {
            Issue.record("no peer")
            return
        }
        #expect(document.why?.hasPrefix("a?[2Jb?x") == true && document.why?.utf8.count == 120)
    }
}
