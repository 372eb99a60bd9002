import AgentAPI
import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import Testing

/// A peer is blamed for its silence only after `peer_time_to_live` of listening, and never counts as ready before it is heard.
@Suite struct UnheardPeerTests {
    private static let timeToLive: Duration = DecisionConfiguration().peerTimeToLive

    private func views(_ status: StatusDocument) -> String {
        let metrics: Metrics = Metrics(status: status, sensors: SensorsDocument(node: "a", components: []))
        return (CheckResult(status).lines + Protection(status).reasons.map(\.message)).joined() + metrics.text
    }

    private func expectUndecided(_ status: StatusDocument) {
        #expect(CheckResult(status).state == .unknown, "\(CheckResult(status).lines)")
        #expect(!Protection(status).isProtected)
        let text: String = views(status)
        let blames: [String] = ["not reporting", "forewarn_peer_up{", "forewarn_protection_faults{node=\"a\"} 1"]
        #expect(blames.filter { text.contains($0) } == [])
    }

    @Test func nothingIsCriticalBeforeTheFirstRead() async {
        expectUndecided(await AgentStage().loop.status())
    }

    @Test(arguments: [false, true], [false, true])
    func silenceCountsFromWhenThePeerCouldBeHeard(isAfterOutage: Bool, isAlive: Bool) async {
        let stage: AgentStage = await AgentStage()
        if isAfterOutage {
            await stage.settle()
            stage.cluster.change { $0.away = RequestFailure(code: "no-cluster", message: "It is stopped.") }
            await stage.pass(Self.timeToLive * 3)
            stage.cluster.change { $0.away = nil }
            stage.clock.advance(.seconds(5))
        }
        var voice: PeerStatement?
        stage.cluster.change { voice = $0.peer.take() }
        await stage.loop.beat()
        await stage.loop.wake()
        expectUndecided(await stage.loop.status())
        await stage.pass(Self.timeToLive - .seconds(10))
        expectUndecided(await stage.loop.status())
        stage.cluster.change { $0.peer = isAlive ? voice : nil }
        await stage.pass(.seconds(15))
        let status: StatusDocument = await stage.loop.status()
        #expect(CheckResult(status).state == (isAlive ? .ok : .critical), "\(CheckResult(status).lines)")
        #expect(Protection(status).isProtected == isAlive)
        #expect(views(status).contains("the agent on b is not reporting") != isAlive)
    }
}
