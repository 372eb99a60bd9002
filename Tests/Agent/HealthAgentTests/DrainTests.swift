import AgentAPI
import HealthAgent
import HealthModel
import Synchronization
import Testing

@Suite struct DrainTests {
    /// What a drain of node a said, line by line; `seen` is called with each line.
    private func drain(
        _ stage: AgentStage, owner: String = "root", _ seen: @escaping @Sendable (ProgressLine) -> Void = { _ in }
    ) async -> [ProgressLine] {
        let said = Mutex<[ProgressLine]>([])
        await stage.loop.command(.drain, OperatorRequest(node: "a"), owner: owner) { line in
            said.withLock { $0.append(line) }
            seen(line)
        }
        return said.withLock { $0 }
    }

    @Test func theProofSaysWhereEveryMovedResourceRuns() async throws {
        let stage = await AgentStage()
        await stage.settle()
        let lines = await drain(stage)
        let proof = try #require(lines.first { $0.event == .proof })
        #expect(proof.message.contains("moved: svc (Started) on b"), "\(proof.message)")
        #expect(proof.moves == [MoveDocument(resource: "svc", role: "Started", from: "a", to: "b")])
        #expect(lines.last?.result == .ok)
    }

    @Test(arguments: [0, -86_400.0]) func aTimedDrainRemindsAndDoesNotUndrain(clockStep: Double) async {
        let stage = await AgentStage()
        await stage.settle()
        #expect(await stage.run(.drain, OperatorRequest(node: "a", duration: "1m")).last?.result == .ok)
        await stage.pass(.seconds(25))
        stage.clock.stepWall(by: clockStep)
        await stage.pass(.seconds(30))
        #expect(await stage.alarmCodes == [])
        await stage.pass(.seconds(10))
        #expect(await stage.alarmCodes == ["drain-reminder"])
        #expect(stage.cluster.marks["a"] != nil)
        #expect(await stage.run(.undrain, OperatorRequest(node: "a")).last?.result == .ok)
        await stage.pass(.seconds(10))
        #expect(await stage.alarmCodes == [])
    }

    @Test func aTimeoutReplacesTheVacateDeadline() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.failsOn = "b" }
        var request = OperatorRequest(node: "a")
        request.timeout = "10s"
        let lines = await stage.run(.drain, request) { if $0.event == .progress { stage.clock.advance(.seconds(6)) } }
        #expect(lines.map(\.event) == [.plan, .outcome, .progress, .progress, .done])
        #expect(lines.last?.result == .failed && lines.last?.message.contains("10 s (--timeout)") == true)
    }

    /// What will move is read before it moves.
    @Test func thePlanIsSaidBeforeAnythingIsDone() async {
        let stage = await AgentStage()
        await stage.settle()
        let before = Mutex<[String]?>(nil)
        _ = await drain(stage) { line in
            if line.event == .plan { before.withLock { $0 = stage.cluster.verbs } }
        }
        #expect(before.withLock { $0?.contains("standby a") } == false)
        #expect(stage.cluster.verbs.contains("standby a"))
    }

    /// What crm_simulate refuses cannot be told, and nothing is changed, in either direction.
    @Test func whatCannotBeSimulatedIsNotDone() async {
        let stage = await AgentStage()
        await stage.settle()
        let refusal = "crm_simulate refuses the CIB."
        stage.cluster.change { $0.refusesToSimulate = refusal }
        let refused = await drain(stage)
        #expect(refused.map(\.event) == [.plan, .done])
        #expect(refused.last?.result == .unknown && refused.last?.message.contains(refusal) == true)
        #expect(stage.cluster.marks["a"] == nil)
        stage.cluster.change { $0.refusesToSimulate = nil }
        #expect(await drain(stage).last?.result == .ok)
        stage.cluster.change { $0.refusesToSimulate = refusal }
        let last = Mutex<ProgressLine?>(nil)
        await stage.loop.command(.undrain, OperatorRequest(node: "a"), owner: "kim") { line in
            last.withLock { $0 = line }
        }
        #expect(last.withLock { $0?.result } == .unknown)
        #expect(last.withLock { $0?.message.contains("crm_standby -N a -D") } == true)
        #expect(stage.cluster.marks["a"] != nil)
    }

    /// The node is empty, and what ran there does not run anywhere: that is no success.
    @Test func aServiceThatDoesNotStartElsewhereFailsTheDrain() async throws {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.failsOn = "b" }
        let lines = await drain(stage) { line in
            if line.event == .progress { stage.clock.advance(.seconds(121)) }
        }
        #expect(lines.map(\.event) == [.plan, .outcome, .progress, .done])
        let last = try #require(lines.last)
        #expect(last.result == .failed)
        #expect(last.message.contains("not yet running elsewhere: svc"), "\(last.message)")
        #expect(last.message.contains("forewarn undrain a"), "\(last.message)")
        #expect(stage.cluster.marks["a"] != nil)
    }

    /// Something did not stop, and Pacemaker fenced the node: it is empty, in standby, and the service runs elsewhere.
    @Test func aNodeThatIsFencedWhileItIsDrainedIsNoSuccess() async throws {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.failsOn = "b" }
        let lines = await drain(stage) { line in
            if line.event == .progress {
                stage.cluster.change {
                    $0.online = ["b"]
                    $0.failsOn = nil
                }
            }
        }
        let last = try #require(lines.last)
        #expect(last.result == .failed)
        #expect(last.message.contains("a left the cluster while it was drained"), "\(last.message)")
    }

    /// The connection broke, or a script runs twice: the same order again ends with the same proof.
    @Test func aDrainThatStandsIsWatchedAgain() async throws {
        let stage = await AgentStage()
        await stage.settle()
        #expect(await drain(stage).last?.result == .ok)
        let mark = stage.cluster.marks["a"]
        let again = await drain(stage, owner: "kim")
        #expect(again.map(\.event) == [.plan, .proof, .done])
        #expect(again.last?.result == .ok)
        #expect(stage.cluster.marks["a"] == mark)
    }

    /// The other node was lost while this one was empty, and the same order is given again: that is no success.
    @Test func aDrainAfterWhichNothingRunsIsNone() async throws {
        let stage = await AgentStage()
        await stage.settle()
        #expect(await drain(stage).last?.result == .ok)
        stage.cluster.change {
            $0.online = ["a"]
            $0.failsOn = "b"
        }
        let last = try #require(await drain(stage).last)
        #expect(last.result == .failed)
        #expect(last.message.contains("svc is not running. Run forewarn undrain a"), "\(last.message)")
    }

    @Test func aServiceThatStartsLateIsWaitedFor() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.failsOn = "b" }
        let lines = await drain(stage) { line in
            if line.event == .progress { stage.cluster.change { $0.failsOn = nil } }
        }
        #expect(lines.map(\.event) == [.plan, .outcome, .progress, .proof, .done])
        #expect(lines.last?.result == .ok)
    }

    /// The actuator let the other node's drain go first.
    @Test(arguments: [ActionOutcome.Status.refused, .failed])
    func theLoserOfTwoDrainsIsNotDone(status: ActionOutcome.Status) async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.outcome = status }
        let lines = await drain(stage)
        #expect(lines.map(\.event) == [.plan, .outcome, .done])
        #expect(lines.last?.result == (status == .refused ? .refused : .failed))
        #expect(lines.last?.message.contains("simulated") == true)
    }

    /// The actuator died with the answer: the node may be in standby, and the person is told how to see and undo that.
    @Test func aDrainWhoseEndIsNotKnownSaysHowToTakeItBack() async throws {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.lost = "standby a" }
        let last = try #require(await drain(stage).last)
        #expect(last.result == .unknown)
        #expect(last.message.contains("a may be in standby"), "\(last.message)")
        #expect(last.message.contains("forewarn undrain a"), "\(last.message)")
        #expect(stage.cluster.marks["a"] != nil)
    }

    /// What a person orders is written down each time, also when it ends as the time before.
    @Test func eachRefusedOrderIsInTheJournal() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.outcome = .refused }
        for _ in 0..<2 { _ = await drain(stage) }
        #expect(await stage.journal.count(.refused) == 2)
    }

    /// Whatever the order, and whoever refuses it; a dry run is none.
    @Test func everyRefusalOfEveryOrderIsInTheJournal() async {
        let stage = await AgentStage()
        await stage.settle()
        let nope = OperatorRequest(node: "nope")
        await stage.loop.command(.hold, nope, owner: "eve") { _ in }
        await stage.loop.command(.unhold, nope, owner: "eve") { _ in }
        await stage.loop.command(.clear, nope, owner: "eve") { _ in }
        await stage.loop.command(.drain, nope, owner: "eve") { _ in }
        await stage.loop.command(.undrain, nope, owner: "eve") { _ in }
        await stage.loop.command(.verdict, OperatorRequest(node: "7", reason: "true"), owner: "eve") { _ in }
        await stage.loop.command(.drain, OperatorRequest(node: "nope", dryRun: true), owner: "eve") { _ in }
        let refused = await stage.journal.entries.filter { $0.kind == .refused }
        #expect(
            refused.map { $0.detail["verb"] } == ["hold", "unhold", "clear", "drain", "undrain", "verdict"])
        #expect(refused.prefix(5).allSatisfy { $0.detail["owner"] == "eve" && $0.detail["target"] == "nope" })
    }

    /// A login name is anything that the machine's administrator likes, `agent` too.
    @Test func aPersonIsNeverTakenForTheAgent() async {
        let stage = await AgentStage()
        await stage.settle()
        let lines = await drain(stage, owner: "agent")
        #expect(lines.last?.result == .ok)
        #expect(stage.cluster.marks["a"]?.owner == "user.agent")
        #expect(stage.cluster.marks["a"]?.displayName == "agent")
        let last = Mutex<ProgressLine?>(nil)
        await stage.loop.command(.undrain, OperatorRequest(node: "a"), owner: "kim") { line in
            last.withLock { $0 = line }
        }
        #expect(last.withLock { $0?.result } == .ok)
    }
}
