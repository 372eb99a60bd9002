import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// What node-b decides when a drive of node-a hangs, and its agent with it.
@Suite struct HangGateTests {
    private func decide(own: NodeHealth = .green, _ edit: (inout ClusterView) -> Void = { _ in }) -> Decision {
        var world = DecisionScenarioTests.World()
        world.later(.seconds(80))
        world.b.assessment = Assessments.of(own)
        world.b.run(&world.pair, at: world.now)
        var (input, view) = (world.b.input(at: world.now), world.pair.view(of: "node-b", at: world.now))
        view.nodes[0].stall = StallView(id: "7", device: "sda", phase: .hung)
        view.nodes[0].stall?.lost = []
        edit(&view)
        input.cluster = .view(view)
        return world.b.engine.step(input)
    }

    private func fences(_ decision: Decision) -> Bool {
        if case .act(let action) = decision.step {
            action.kind == .fencePeer(node: "node-a", nonce: "7", reason: StallView.reason)
        } else {
            false
        }
    }

    private func isRefused(_ decision: Decision, by question: GateQuestion) -> Bool {
        !fences(decision)
            && decision.alarmDetails.contains { $0.code == .peerHung && $0.remedy == "stonith_admin --fence node-a" }
            && decision.gate.contains { $0.question == question && $0.verdict != .yes }
    }

    private static func addDatabase(_ agent: String, _ attributes: [String: String], to view: inout ClusterView) {
        view.resources += [("Promoted", "node-a"), ("Unpromoted", "node-b")].map {
            ResourceView(
                id: "db", agent: agent, role: $0, nodes: [$1], managed: true, blocked: false, failed: false,
                clone: "db-clone", group: nil)
        }
        view.replicated = [ReplicatedResource(id: "db-clone", kind: .promotableClone, agent: agent, primitive: "db")]
        view.nodes[1].attributes = attributes.merging(["master-db": "100", "db-lag-status": "current"]) { own, _ in own
        }
    }

    @Test func aHungNodeIsPoweredOffAlthoughItsAgentAndTheDCAreSilent() {
        let decision = decide { $0.transition = .unknown }
        #expect(fences(decision) && !decision.alarmDetails.contains { $0.code == .peerHung })
        #expect(!fences(decide { $0.nodes[0].stall?.phase = .stalled }))
    }

    @Test func everyCheckLeavesAnAlarmWithTheCommand() {
        #expect(isRefused(decide { $0.quorate = false }, by: .quorate))
        #expect(isRefused(decide { $0.maintenanceMode = true }, by: .notInMaintenance))
        #expect(isRefused(decide { $0.stonithEnabled = false }, by: .fencePathProved))
        #expect(isRefused(decide { $0.nodes[0].stall?.objection = "it is on hold" }, by: .peerConsents))
        #expect(isRefused(decide { $0.nodes[0].stall?.lost = ["app"] }, by: .everythingMoves))
        #expect(isRefused(decide { $0.nodes[0].stall?.lost = nil }, by: .everythingMoves))
        #expect(
            isRefused(
                decide { $0.nodes[1].stall = StallView(id: "8", device: "sdb", phase: .brief) }, by: .storageResponds))
        #expect(isRefused(decide(own: .yellow), by: .selfGreen))
    }

    @Test(arguments: [
        ("pgsql", ["db-data-status": "STREAMING|SYNC", "db-status": "HS:sync", "db-lag-status": "unknown"], true),
        ("pgsql", ["db-data-status": "STREAMING|ASYNC", "db-status": "HS:async"], false),
        ("pgsql", ["db-data-status": "DISCONNECT", "db-status": "HS:alone"], false),
        ("pgsqlms", [:], false), ("mysql", [:], false), ("redis", [:], false), ("Stateful", [:], false),
        ("galera", [:], true),
        ("drbd", ["master-db": "10000"], true), ("drbd", ["master-db": "1000"], false),
    ])
    func onlyASynchronousCopyTakesOver(agent: String, attributes: [String: String], isEnough: Bool) {
        let decision = decide { Self.addDatabase("ocf:heartbeat:\(agent)", attributes, to: &$0) }
        #expect(isEnough ? fences(decision) : isRefused(decision, by: .replicaInSync), "\(decision.gate)")
    }

    /// The copy is up to date by Pacemaker's attributes, and the simulation recovers everything.
    @Test(arguments: [
        (CheckCode.drbdProtocol, GateQuestion.replicaInSync), (.drbdFencing, .replicaInSync),
        (.databaseSetting, .replicaInSync), (.databaseAgent, .replicaInSync), (.guestDefinition, .everythingMoves),
        (CheckCode(rawValue: "of-a-later-release"), .everythingMoves),
    ])
    func aKnownFaultOfCrashRecoveryPreventsIt(code: CheckCode, question: GateQuestion) {
        func decision(_ affects: Check.Effect) -> Decision {
            decide {
                Self.addDatabase("ocf:linbit:drbd", ["master-db": "10000"], to: &$0)
                $0.faults = [Check(code, subject: "node-a/db", affects: affects, "db has a fault")]
            }
        }
        #expect(isRefused(decision(.crashRecovery), by: question) && fences(decision(.evacuation)))
    }

    @Test func aGuestOutsideTheClusterAndADrainPreventIt() {
        #expect(isRefused(decide { $0.nodes[0].outsideGuests = ["build"] }, by: .everythingMoves))
        let drained = decide { view in
            for index in view.resources.indices where view.resources[index].isWorkload {
                view.resources[index].nodes = ["node-b"]
            }
            view.nodes[0].standby = true
            view.nodes[0].stall?.isControllerSilent = true
        }
        #expect(isRefused(drained, by: .peerConsents))
    }

    @Test(arguments: [false, true])
    func aStandbyStaysOnWhileItsPacemakerAnswers(isSilent: Bool) {
        let decision = decide { view in
            Self.addDatabase("ocf:heartbeat:redis", [:], to: &view)
            for index in view.resources.indices {
                view.resources[index].nodes = [view.resources[index].role == "Unpromoted" ? "node-a" : "node-b"]
            }
            view.nodes[0].stall?.isControllerSilent = isSilent ? true : nil
        }
        #expect(fences(decision) == isSilent && !decision.alarmDetails.contains { $0.code == .peerHung })
    }
}
