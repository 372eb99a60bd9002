import AgentAPI
import AgentCore
import HealthAgent
import HealthModel
import Synchronization
import Testing

@Suite struct BeatTests {
    @Test func aBeatJudgesTheHardwareAnew() async {
        let stage = await AgentStage()
        await stage.settle()
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.beat()
        #expect(stage.cluster.ownStatement?.health == .red)
        #expect(stage.cluster.ownStatement?.score == 40)
    }

    /// A node whose loop hangs acts on nothing: its peer must not count on it.
    @Test func aLoopThatDoesNotTurnIsUnknownToThePeer() async throws {
        let made = Mutex<StallingPort?>(nil)
        let stage = await AgentStage { cluster in
            let port = StallingPort(cluster)
            made.withLock { $0 = port }
            return port
        }
        let port = try #require(made.withLock { $0 })
        await stage.settle()
        port.stall()
        await stage.loop.beat()
        let turn = Task { await stage.loop.wake() }
        await port.hangs()
        stage.clock.advance(.seconds(44))
        await stage.loop.beat()
        #expect(stage.cluster.ownStatement?.health == .green)
        stage.clock.advance(.seconds(2))
        await stage.loop.beat()
        #expect(stage.cluster.ownStatement?.health == .unknown)
        #expect(stage.cluster.ownStatement?.score == nil)
        #expect(await stage.loop.status().alarms.contains { $0.contains("has been stalled for 46 s") })
        port.release()
        await turn.value
        #expect(stage.cluster.ownStatement?.health == .green)
        #expect(await stage.loop.status().alarms.isEmpty)
    }

    /// Who would have to fence the peer says that it cannot, so that nothing is moved off there.
    @Test func aNodeThatCouldNotFenceItsPeerSaysSo() async throws {
        let stage = await AgentStage()
        await stage.settle()
        func test(_ failure: String?) async {
            stage.clock.advance(.seconds(60))
            await stage.loop.send(
                .fencingTested(
                    FencingTest(
                        target: "b", testedAt: stage.clock.now,
                        ways: [FencingTest.Way(device: "fence-b", level: nil, failure: failure)])))
            await stage.loop.wake()
        }
        await test("Wrong password.")
        #expect(stage.cluster.ownStatement?.cannotFence == nil, "one failure may be a BMC that is being reset")
        await test("Wrong password.")
        #expect(stage.cluster.ownStatement?.cannotFence == ["b"])
        #expect(await stage.loop.status().alarms.contains { $0.contains("cannot fence b") })
        await test(nil)
        #expect(stage.cluster.ownStatement?.cannotFence == nil)
    }

    @Test func aGreenNodeThatTellsItsPeerUnknownSaysWhy() async {
        let stage = await AgentStage()
        await stage.settle()
        var heat = Judge.heat()
        (heat.confidence, heat.penalty, heat.lastSeen) = (.suspected, 0, stage.clock.time.now())
        stage.judge.say(.green, [heat])
        await stage.pass(.seconds(5))
        #expect(stage.cluster.ownStatement?.health == .unknown)
        #expect(await stage.loop.status().notices?.first?.contains("whether CPU Temp is failing") == true)
        await stage.pass(.seconds(60))
        #expect(stage.cluster.ownStatement?.health == .green)
        #expect(await stage.loop.status().notices == [])
    }

    @Test func aLostPeerKeepsItsLastReasonAndIsNotReady() async {
        let stage = await AgentStage()
        stage.cluster.change { $0.peer?.why = "avoid: Fan 1" }
        await stage.settle()
        #expect(await stage.loop.status().readiness?["a"]?.allSatisfy { $0.verdict == .yes } == true)
        stage.cluster.change { ($0.peer, $0.statements["b"], $0.online) = (nil, nil, ["a"]) }
        await stage.pass(.seconds(10))
        let status = await stage.loop.status()
        #expect(status.peer.first?.reason == "avoid: Fan 1")
        #expect(status.readiness?["a"]?.first?.verdict == .no)
    }

    @Test(arguments: [(nil, true), (false, true), (true, false)] as [(Bool?, Bool)])
    func powerLossNeedsAWorkingSecondLevel(outletWorks: Bool?, isReported: Bool) async {
        let stage = await AgentStage()
        var bmc = FencePath(target: "a", device: "bmc", level: 1, node: "b", proved: true, since: nil, evidence: "")
        bmc.isBMC = true
        let outlet = outletWorks.map {
            FencePath(target: "a", device: "pdu", level: 2, node: "b", proved: $0, since: nil, evidence: "")
        }
        stage.cluster.change { $0.fencePaths = [bmc, outlet].compactMap(\.self) }
        await stage.settle()
        #expect(
            await stage.loop.status().notices?.contains { $0.hasPrefix("Power loss is not covered: if a loses") }
                == isReported)
    }

    @Test func aRestartOfTheLastNodeIsWarnedOf() async {
        let stage = await AgentStage()
        await stage.settle()
        #expect(await stage.loop.status().notices == [])
        stage.cluster.change { $0.online.remove("b") }
        await stage.loop.beat()
        await stage.loop.wake()
        let status = await stage.loop.status()
        #expect(status.notices?.first?.contains("If a is restarted meanwhile") == true)
        #expect(status.notices?.first?.contains("quorum.cancel_wait_for_all") == true)
    }
}
