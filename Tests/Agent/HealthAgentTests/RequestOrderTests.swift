import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import Testing

/// The state machine alone, with the test choosing which requests are answered and when.
@Suite struct RequestOrderTests {
    private final class Driver {
        let cluster = SimulatedCluster(ManualClock())
        let judge = Judge()
        var machine: AgentStateMachine
        var open: [(id: RequestID, request: Request)] = []
        var answers: [String] = []

        var kinds: [String] { open.map { Self.name($0.request) } }

        init() async throws {
            machine = AgentStateMachine(
                settings: AgentSettings(
                    mode: .act, watchInterval: .seconds(1), heartbeatInterval: .seconds(5),
                    decision: DecisionConfiguration()),
                run: AgentRun(boot: "boot-a", release: "1", noncePrefix: "n"), stored: .none,
                assessor: ScriptedAssessor(judge: judge, memory: AssessorMemory()),
                at: Moment(cluster.clock.now, wall: 0))
            for event in [AgentEvent.wake, .heartbeat, .wake] {
                cluster.clock.advance(.milliseconds(100))
                try await run(event)
            }
        }

        private static func name(_ value: Any) -> String {
            Mirror(reflecting: value).children.first?.label ?? "\(value)"
        }

        func send(_ event: AgentEvent) {
            for effect in machine.handle(event, Moment(cluster.clock.now, wall: 0)) {
                if case .request(let id, let request) = effect { open.append((id, request)) }
                if case .answer(_, let answer) = effect { answers.append(Self.name(answer)) }
            }
        }

        func run(_ event: AgentEvent? = nil, except held: String...) async throws {
            if let event { send(event) }
            while let index = kinds.firstIndex(where: { !held.contains($0) }) {
                let (id, request) = open.remove(at: index)
                send(.reply(id, try await reply(to: request)))
            }
        }

        private func reply(to request: Request) async throws -> Reply {
            switch request {
            case .observe: Reply(try await cluster.observe())
            case .revision: .revision("")
            case .preview(let change): .preview(try await cluster.preview(change))
            case .state(let statement, _): Reply(statements: try await cluster.state(statement))
            case .perform(let action, _): .outcome(try await cluster.perform(try #require(ActuatorVerb(action))))
            case .save, .repair, .upkeep: .saved
            }
        }
    }

    private let drain = OperatorCommand.cluster(
        .drain(
            node: "a", mark: StandbyMark(owner: "user.kim", reason: "test", since: 0, until: nil, id: "d"),
            options: DrainOptions(), isDryRun: false))

    @Test func anActionWaitsForTheWriteThatContainsIt() async throws {
        let driver = try await Driver()
        driver.judge.say(.red, [Judge.heat()])
        try await driver.run(.wake, except: "save")
        var savedMoves: [Int] = []
        while case (let id, .save(let state))? = driver.open.first {
            #expect(driver.kinds == ["save"])
            savedMoves.append(state.decision.moves.count)
            driver.open = []
            driver.send(.reply(id, .saved))
        }
        #expect(savedMoves == [0, 1])
        #expect(driver.kinds == ["perform"])
    }

    @Test func aHeartbeatCannotOverwriteAnAnnouncement() async throws {
        let driver = try await Driver()
        driver.judge.say(.red, [Judge.heat()])
        try await driver.run(.wake, except: "state")
        driver.send(.heartbeat)
        #expect(driver.kinds == ["state"])
        _ = driver.cluster.takeVerbs()
        try await driver.run(except: "perform")
        #expect(driver.cluster.verbs == Array(repeating: "say red observe intent -60000", count: 2))
    }

    @Test func aDrainWaitsForTheMutationInFlight() async throws {
        let driver = try await Driver()
        driver.judge.say(.red, [Judge.heat()])
        try await driver.run(.wake, except: "perform")
        try await driver.run(.command(1, drain), except: "perform")
        #expect(driver.kinds == ["perform"] && driver.answers.isEmpty)
        try await driver.run(.commandTimedOut(1))
        #expect(driver.answers == ["unplanned"] && driver.cluster.marks.isEmpty)
    }

    @Test func commandsThatKeepComingDoNotStarveAnEvaluation() async throws {
        let driver = try await Driver()
        driver.judge.say(.red, [Judge.heat()])
        for id: CommandID in 1...3 { driver.send(.command(id, .cluster(.read))) }
        try await driver.run(.wake, except: "perform")
        #expect(driver.kinds == ["perform"] && driver.answers.count { $0 == "finished" } == 1)
    }

    @Test func thePeerLearnsOfAMoveThatAModeChangeOvertakes() async throws {
        let driver = try await Driver()
        driver.judge.say(.red, [Judge.heat()])
        try await driver.run(.wake, except: "perform")
        try await driver.run(.modeLowered(.shadow))
        driver.cluster.clock.advance(.seconds(1))
        try await driver.run(.heartbeat)
        #expect(driver.machine.engine.state.moves.map { $0.nonce != nil } == [true])
        #expect(driver.cluster.ownStatement?.moved != nil && driver.cluster.ownStatement?.intent == nil)
    }

    @Test func aClearIsRefusedWhileAnActionWouldUndoIt() async throws {
        let driver = try await Driver()
        driver.judge.say(.red, [Judge.heat()])
        try await driver.run(.wake, except: "perform")
        let effects = driver.machine.handle(.command(1, .clear), Moment(driver.cluster.clock.now, wall: 0))
        #expect(effects.contains { if case .answer(_, .cleared(.refused)) = $0 { true } else { false } })
    }

    @Test func aReadFromBeforeAPowerOffIsDiscarded() async throws {
        let driver = try await Driver()
        driver.cluster.change { $0.peerAsks("x1") }
        for event in [AgentEvent.heartbeat, .wake, .heartbeat] { try await driver.run(event, except: "perform") }
        driver.send(.wake)
        try #require(driver.kinds == ["perform", "observe"])
        let late = (id: driver.open.removeLast().id, view: try await driver.cluster.observe())
        try await driver.run()
        driver.send(.reply(late.id, Reply(late.view)))
        #expect(driver.machine.cluster.view?.node(named: "b")?.online == false)
    }

    @Test func aHoldIsSavedAndAnsweredWhileAttrdHangs() async throws {
        let driver = try await Driver()
        driver.send(.heartbeat)
        driver.send(.command(1, .hold(owner: "kim", reason: "test", duration: nil)))
        driver.send(.commandTimedOut(1))
        #expect(driver.answers == ["holdSet"])
        try await driver.run(except: "state")
        #expect(driver.answers == ["holdSet", "finished"])
        try await driver.run()
        #expect(driver.cluster.ownStatement?.hold == true)
    }
}
