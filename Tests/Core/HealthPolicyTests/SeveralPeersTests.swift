import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct SeveralPeersTests {
    /// Green nodes from node-a on, which runs the service.
    private struct Cluster {
        let now = MonotonicInstant(nanoseconds: 1)
        var view: ClusterView
        var statements: [String: PeerStatement] = [:]

        init(_ count: Int) {
            view = SimulatedPair().view(of: "node-a", at: now)
            view.nodes = Array(repeating: view.nodes[0], count: count)
            for (index, letter) in "abcdefghijklmnop".prefix(count).enumerated() {
                view.nodes[index].name = "node-\(letter)"
                statements["node-\(letter)"] = PeerStatement(
                    boot: "b", seq: 0, health: .green, score: 100, mode: "act", rung: .observe, intent: nil,
                    powerOff: nil)
            }
        }

        var input: DecisionInput {
            SimulatedAgent(node: "node-a", configuration: DecisionConfiguration()).input(at: now)
        }

        var engine: DecisionEngine {
            var engine = DecisionEngine(configuration: DecisionConfiguration(), state: DecisionState())
            for sequence: UInt64 in 1...2 {
                for case (let node, var statement) in statements {
                    statement.seq = sequence
                    engine.hear(NodeStatement(node: node, reading: .statement(statement), readAt: now))
                }
            }
            return engine
        }

        var targets: TargetSelection { engine.targets(input, view) }

        func testers(of node: String) -> [String] {
            statements.keys.sorted().filter { local in
                var own = view
                own.localNode = local
                return engine.fencingTargets(in: own, at: now).contains(node)
            }
        }

        mutating func set(_ node: String, _ health: NodeHealth, _ score: Int) {
            statements[node]?.health = health
            statements[node]?.score = score
        }
    }

    @Test func everyNodeIsRankedOrExcludedWithItsReason() {
        var cluster = Cluster(8)
        cluster.set("node-b", .yellow, 70)
        cluster.set("node-c", .yellow, 85)
        cluster.set("node-d", .red, 50)
        cluster.statements["node-e"] = nil
        (cluster.view.nodes[5].online, cluster.view.nodes[6].standby) = (false, true)
        let targets = cluster.targets
        #expect(
            targets.limits
                == MoveLimits(avoided: ["node-c", "node-b"], excluded: ["node-d", "node-e", "node-f", "node-g"]))
        #expect(
            targets.verdicts.dropFirst().map(\.reason) == [
                "yellow, score 85: gets what healthier nodes cannot take", "node-d is red",
                "the agent on node-e has published no status",
                "node node-f is offline", "node node-g is in standby", "green, score 100: first choice",
            ])
        #expect([targets.keeper.peerOnline(), targets.keeper.peerAgentFresh(), targets.keeper.peerWell()].isOpen)
    }

    @Test func withoutATargetTheGateNamesEveryNode() {
        var cluster = Cluster(3)
        cluster.set("node-b", .red, 50)
        cluster.view.nodes[2].online = false
        #expect(
            [cluster.targets.keeper.peerWell()].closedInWords == "peer-better: node-b is red; node node-c is offline")
    }

    @Test func aQuorumOnlyNodeIsNoTarget() {
        var cluster = Cluster(3)
        cluster.view.constraints = [ConstraintView(kind: .ban, id: "ban", resources: ["app"], node: "node-c")]
        #expect(cluster.targets.limits.excluded == ["node-c"] && cluster.targets.strandedWorkload == nil)
        cluster.set("node-b", .red, 50)
        #expect(cluster.targets.strandedWorkload?.evidence == "app has no target: node-b is red")
    }

    @Test func statusSeesWhenTheEligibleNodesCannotTakeTheWorkload() {
        func shortage(_ change: (inout ClusterView) -> Void) -> String? {
            var cluster = Cluster(3)
            cluster.statements["node-b"]?.hold = true
            (cluster.view.resources[0].utilization, cluster.view.nodes[2].capacity) = (["cpu": 4], ["cpu": 5])
            change(&cluster.view)
            return cluster.targets.strandedWorkload?.evidence
        }
        #expect(shortage { _ in } == nil)
        #expect(shortage { $0.resources[0].notAllowedOn = ["node-c"] } == "app has no target: node-b is on hold")
        #expect(shortage { $0.resources[0].failedOn = ["node-c"] }?.hasSuffix("it cannot start on node-c") == true)
        #expect(shortage { $0.nodes[2].capacity = nil }?.hasSuffix("node-c has too little cpu") == true)
        #expect(shortage { $0.resources += $0.resources } == "the eligible nodes have too little cpu for its workload")
    }

    @Test func oneReplicaInSyncIsEnoughIfItsNodeIsEligible() {
        var cluster = Cluster(3)
        let database = ReplicatedResource(id: "app", why: "promotable clone", agent: "ocf:heartbeat:pgsql")
        cluster.view.replicated = [database]
        cluster.view.nodes[1].attributes = ["app-data-status": "STREAMING|POTENTIAL"]
        cluster.view.nodes[2].attributes = ReplicaJudge.attributesInSync(of: database)
        #expect(
            cluster.targets.keeper.replicaInSync().verdict == .yes
                && cluster.targets.limits.barred == ["app": ["node-b"]])
        cluster.set("node-c", .red, 50)
        #expect(cluster.targets.keeper.replicaInSync().verdict == .no)
    }

    @Test(arguments: [2, 3, 5, 16]) func eachNodeHasOneTesterAndTheBudgetGrows(count: Int) {
        let cluster = Cluster(count)
        #expect(cluster.view.nodes.allSatisfy { cluster.testers(of: $0.name).count == 1 })
        #expect(cluster.targets.keeper.budgetLeft().evidence.hasPrefix("0 of \(count) moves"))
    }

    @Test func aSecondTesterConfirmsAFailure() {
        var cluster = Cluster(5)
        cluster.statements["node-b"] = nil
        #expect(cluster.testers(of: "node-a") == ["node-c"])
        for (tester, verdict) in [("node-c", GateAnswer.Verdict.yes), ("node-d", .no)] {
            cluster.statements[tester]?.cannotFence = ["node-a"]
            #expect(cluster.testers(of: "node-a") == ["node-c", "node-d"])
            #expect(cluster.targets.keeper.fencePathProved(to: "node-a").verdict == verdict)
        }
    }

    @Test func onlyANodeThatMayUseTheDeviceTestsIt() {
        var cluster = Cluster(3)
        cluster.view.fencePaths[0].bannedHosts = ["node-b"]
        cluster.statements["node-c"]?.cannotFence = ["node-a"]
        #expect(cluster.testers(of: "node-a") == ["node-c"])
        #expect(cluster.targets.keeper.fencePathProved(to: "node-a").verdict == .no)
    }

    @Test func aLeavingNodeAndADeadQuorumDeviceDoNotVote() {
        var (three, five) = (Cluster(3).view, Cluster(5).view)
        #expect([three, five].allSatisfy { $0.quorumRisk(without: "node-a") == nil })
        (three.nodes[2].shutdown, five.hasQuorumDevice, five.quorumDeviceVotes) = (true, true, false)
        #expect([three, five].allSatisfy { $0.quorumRisk(without: "node-a") != nil })
    }
}
