import AgentAPI
import HealthAgent
import HealthModel
import HealthPolicy
import Testing

/// Changes between observe and avoid: announced, simulated, and counted in a budget of their own.
@Suite struct MildChangeTests {
    private static var warm: Finding {
        var finding = Judge.heat()
        (finding.severity, finding.penalty) = (.degraded, 15)
        return finding
    }

    /// What is asked of the cluster once the node is yellow, or green again.
    private func turns(_ health: NodeHealth, _ stage: AgentStage) async -> [String] {
        stage.judge.say(health, health == .green ? [] : [Self.warm])
        await stage.loop.beat()
        _ = stage.cluster.takeVerbs()
        await stage.loop.wake()
        return stage.cluster.takeVerbs()
    }

    @Test func itIsSaidAndSimulatedAgainBeforeItIsPublished() async {
        let stage = await AgentStage()
        await stage.settle()
        #expect(
            await turns(.yellow, stage) == [
                "observe", "preview publish a -500", "say yellow observe next -500", "preview publish a -500",
                "publish -500", "observe", "say yellow avoid",
            ])
        #expect(await turns(.green, stage).contains("say green avoid next 0"))
        #expect(stage.cluster.ownStatement?.nextValue == nil)
    }

    @Test func itWaitsForOneThatThePeerHasAnnounced() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.cluster.change { $0.whenWeAnnounceAValue = { $0.peer?.nextValue = 0 } }
        #expect(await !turns(.yellow, stage).contains("publish -500"))
        #expect(stage.cluster.ownStatement?.nextValue == nil, "or the peer would wait for us in turn")
        #expect(await stage.journal.first(.refused)?.message.contains("b announced a change") == true)
        stage.cluster.change { $0.whenWeAnnounceAValue = nil }
        stage.cluster.change { $0.peer?.nextValue = nil }
        await stage.pass(.seconds(5))
        #expect(stage.cluster.verbs.contains("publish -500"))
    }

    @Test func itMakesWayForAnEvacuationThatIsCalledForMeanwhile() async {
        let stage = await AgentStage()
        await stage.settle()
        let judge = stage.judge
        stage.cluster.change { $0.whenWeAnnounceAValue = { _ in judge.say(.red, [Judge.heat()]) } }
        #expect(await turns(.yellow, stage).filter { $0.hasPrefix("publish") } == ["move -60000"])
    }

    @Test func thatOfThePeerHoldsUpNoEvacuation() async {
        let stage = await AgentStage()
        stage.cluster.change { $0.peer?.nextValue = -500 }
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.wake()
        #expect(stage.cluster.service == "b")
    }

    @Test(arguments: [false, true]) func aWarningThatComesAndGoesEndsOnAvoidForADay(restarts: Bool) async {
        var stage = await AgentStage()
        await stage.settle()
        for _ in 0..<DecisionEngine.mildChangesPerDay / 2 {
            #expect(await turns(.yellow, stage).contains("publish -500"))
            #expect(await turns(.green, stage).contains("publish 0"))
        }
        if restarts {
            stage = await AgentStage(store: stage.store, clock: stage.clock, cluster: stage.cluster)
            await stage.settle()
        }
        #expect(await turns(.yellow, stage).contains("publish -500"), "the careful side is never refused")
        #expect(await !turns(.green, stage).contains("publish 0"))
        #expect(await stage.loop.status().decision.reason.contains("has changed 24 times in 24 hours"))
        stage.cluster.change { $0.transient["a"] = .absent }
        #expect(await turns(.green, stage).contains("publish -500"), "nor does a lost value end it")
        stage.clock.advance(.seconds(86_400))
        await stage.pass(.seconds(10))
        #expect(stage.cluster.verbs.contains("publish 0"))
    }

    @Test func theBudgetOfMovesIsLeftForAnEvacuation() async {
        let stage = await AgentStage()
        await stage.settle()
        for _ in 0...DecisionEngine.mildChangesPerDay {
            for health in [NodeHealth.yellow, .green] { _ = await turns(health, stage) }
        }
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(5))
        #expect(stage.cluster.service == "b")
    }
}
