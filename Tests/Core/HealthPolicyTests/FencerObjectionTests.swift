import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// A dangerous node asks to be switched off only if its peer would do it: it stays out of standby for as long as not.
@Suite struct FencerObjectionTests {
    typealias World = DecisionScenarioTests.World

    enum Objection: CaseIterable {
        case shadow, held, silent, yellow, quorum, quorumDevice, maintenance, fencePath, reboots

        var words: String {
            switch self {
            case .shadow: "node-b is in mode shadow"
            case .held: "an operator holds node-b"
            case .silent: "the agent on node-b sends no heartbeat"
            case .yellow: "node-b is yellow"
            case .quorum: "quor"
            case .quorumDevice: "unless the quorum device votes"
            case .maintenance: "maintenance"
            case .fencePath: "the monitor of fence-node-a failed"
            case .reboots: "stonith-action is not off"
            }
        }
    }

    private func set(_ objection: Objection, _ stands: Bool, _ world: inout World) {
        switch objection {
        case .shadow: world.b.mode = stands ? "shadow" : "act"
        case .held:
            let since = DecisionState.Stamp(boot: "boot-1", at: world.now, node: "node-b")
            world.b.engine.setHold(
                stands ? DecisionState.OperatorHold(owner: "root", reason: "test", since: since) : nil)
        case .silent: break
        case .yellow: world.b.assessment = Assessments.of(stands ? .yellow : .green)
        case .quorum: world.pair.quorate = !stands
        case .quorumDevice: world.pair.hasQuorumDevice = stands
        case .maintenance: world.pair.maintenance = stands
        case .fencePath: world.pair.fencingProved = !stands
        case .reboots: world.pair.stonithAction = stands ? "reboot" : "off"
        }
    }

    @Test(arguments: Objection.allCases)
    func whomNobodyWouldSwitchOffStaysOutOfStandby(objection: Objection) {
        var world = World()
        world.a.assessment = Assessments.of(.red)
        world.rounds(3)
        #expect(world.pair.service == "node-b")
        set(objection, true, &world)
        if objection == .silent {
            // Its last word is old by now.
            for _ in 0..<8 {
                world.later(.seconds(1))
                world.a.run(&world.pair, at: world.now)
            }
        } else {
            world.rounds(2)
        }
        world.a.assessment = Assessments.of(.red, consequence: .corruptsData)
        for _ in 0..<40 {
            world.a.run(&world.pair, at: world.now)
            if objection != .silent { world.b.run(&world.pair, at: world.now) }
            world.later(.seconds(1))
        }
        let last = world.a.decisions.last
        #expect(world.pair.standby["node-a"] == nil && world.pair.statements["node-a"]?.powerOff == nil)
        #expect(world.pair.online["node-a"] == true)
        #expect(last?.reason.contains(objection.words) == true, "\(last?.reason ?? "")")
        #expect(last?.alarms.contains { $0.contains("no peer would do it") } == true)
        #expect(last?.alarms.contains { $0.contains("only if corosync-quorumtool") } == (objection == .quorumDevice))
        set(objection, false, &world)
        world.rounds(6)
        #expect(world.pair.online["node-a"] == false, "\(world.a.decisions.last?.reason ?? "")")
    }
}
