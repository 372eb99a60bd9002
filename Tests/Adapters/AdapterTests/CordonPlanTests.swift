import HealthModel
import Testing

@testable import KubernetesAdapter

@Suite struct CordonPlanTests {
    /// Applies the plans' real patches.
    private struct Cluster {
        var objects = Dictionary(uniqueKeysWithValues: ["a", "b", "c"].map { ($0, nodeObject($0)) })
        var budget = DrainBudget.standard
        var pods: [String: [KubePod]] = [:]

        var nodes: [KubeNode] { objects.values.map(KubeNode.init).sorted { $0.name < $1.name } }
        var cordoned: [String] { nodes.filter(\.isCordoned).map(\.name) }

        mutating func edit(_ name: String, _ patch: JSONValue) { objects[name] = objects[name]?.merged(patch) }

        mutating func cordon(_ name: String, _ isOn: Bool) { edit(name, ["spec": ["unschedulable": .bool(isOn)]]) }

        mutating func taint(_ name: String, _ key: String) {
            let taints = objects[name]?["spec", "taints"]?.array ?? []
            edit(name, ["spec": ["taints": .array(taints + [["key": .string(key), "effect": "NoSchedule"]])]])
        }

        mutating func untaint(_ name: String) { edit(name, ["spec": ["taints": []]]) }

        @discardableResult mutating func report(_ name: String, _ state: NodeVerdict.State) -> CordonPlan {
            edit(name, status(verdict(state)))
            return settle()
        }

        @discardableResult mutating func settle() -> CordonPlan {
            for _ in 0..<3 {
                for change in CordonPlan(nodes, budget: budget, pods: pods, at: now).changes {
                    edit(change.node.name, change.patch(at: now))
                }
            }
            let plan = CordonPlan(nodes, budget: budget, pods: pods, at: now)
            #expect(plan.changes.isEmpty, "it comes to rest")
            return plan
        }
    }

    @Test func aFailingNodeIsCordonedUntilItsDwellEnds() {
        var cluster = Cluster()
        #expect(cluster.report("a", .degraded).draining.isEmpty && cluster.cordoned == [])
        #expect(cluster.report("a", .evacuate).draining.map(\.name) == ["a"])
        for state in [NodeVerdict.State.recovering, .unknown] {
            #expect(cluster.report("a", state).draining.isEmpty && cluster.cordoned == ["a"])
        }
        cluster.report("a", .healthy)
        #expect(cluster.cordoned == [] && cluster.nodes[0].mark == nil)
    }

    @Test(arguments: [180, -180] as [Int64]) func aStaleConditionStartsAndEndsNothing(age: Int64) {
        var cluster = Cluster()
        cluster.budget = .nodes(3)
        cluster.report("a", .evacuate)
        cluster.edit("a", status(verdict(.healthy), age: age))
        cluster.edit("b", status(verdict(.evacuate), age: age))
        #expect(cluster.settle().draining.isEmpty && cluster.cordoned == ["a"])
    }

    @Test(arguments: NodeVerdict.Block.allCases) func aBlockedVerdictStartsAndContinuesNoDrain(block: NodeVerdict.Block)
    {
        var cluster = Cluster()
        cluster.edit("a", status(verdict(.evacuate, blockedBy: block)))
        #expect(cluster.settle().notices.map(\.message) == ["The node is not drained: \(block.explanation)"])
        #expect(cluster.cordoned == [])
        cluster.report("a", .evacuate)
        cluster.edit("a", status(verdict(.evacuate, blockedBy: block)))
        #expect(cluster.settle().draining.isEmpty)
    }

    @Test func anAdministratorsCordonAndTaintsStay() {
        var cluster = Cluster()
        cluster.edit("a", json("{'spec': {'unschedulable': true, 'taints': [{'key': 'own', 'effect': 'NoSchedule'}]}}"))
        #expect(cluster.report("a", .evacuate).draining.count == 1)
        cluster.report("a", .healthy)
        #expect(cluster.cordoned == ["a"] && cluster.nodes[0].taints.map(\.key) == ["own"])
    }

    @Test func anUncordonLetsNoPodIn() {
        var cluster = Cluster()
        cluster.cordon("a", true)
        for state in [NodeVerdict.State.evacuate, .unknown, .recovering, .evacuate] {
            cluster.report("a", state)
            cluster.cordon("a", false)
            #expect(cluster.nodes[0].taints == [.draining])
            cluster.settle()
            #expect(cluster.cordoned == ["a"])
        }
        cluster.report("a", .healthy)
        #expect(cluster.cordoned == [] && cluster.nodes[0].taints == [])
    }

    @Test(arguments: NodeVerdict.Block.allCases) func anUncordonStandsOnlyIfAnOperatorBlocksTheDrain(
        block: NodeVerdict.Block
    ) {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        cluster.edit("a", status(verdict(.evacuate, blockedBy: block)))
        cluster.cordon("a", false)
        cluster.settle()
        #expect(cluster.nodes[0].taints == [block == .startup ? .draining : .failing])
        #expect(cluster.cordoned == (block == .startup ? ["a"] : []))
    }

    @Test func aPreviewPassesOverTheNodesModeAndNotOverAHold() {
        for block in [NodeVerdict.Block.mode, .hold] {
            var cluster = Cluster()
            cluster.edit("a", status(verdict(.evacuate, blockedBy: block)))
            #expect(
                CordonPlan(cluster.nodes, budget: .standard, isPreview: true, at: now).draining.isEmpty
                    == (block == .hold))
        }
    }

    @Test func aRefusedCordonLeavesTheBudgetToAnotherNodeAndOneUnderWayKeepsIt() {
        var cluster = Cluster()
        for name in ["a", "b"] { cluster.edit(name, status(verdict(.evacuate))) }
        for plan in [
            CordonPlan(cluster.nodes, budget: .standard, refusals: ["a": "no"], at: now),
            CordonPlan(cluster.nodes, budget: .standard, underWay: ["b"], at: now),
        ] { #expect(plan.draining.map(\.name) == ["b"]) }
    }

    @Test(arguments: [(DrainBudget.standard, ["a", "g1"]), (.percent(100), ["a", "g1", "g2", "g3"])])
    func eachPoolHasItsOwnBudgetAndKeepsANode(budget: DrainBudget, expected: [String]) {
        var cluster = Cluster()
        cluster.budget = budget
        cluster.pods["g4"] = [
            pod(
                "t1", on: "g4",
                spec: "'tolerations': [{'key': 'gpu', 'operator': 'Exists'}], 'nodeSelector': {'host': 'g4'}")
        ]
        for number in 1...33 { cluster.objects["w\(number)"] = nodeObject("w\(number)") }
        let gpus = ["g1", "g2", "g3", "g4"]
        for name in gpus {
            cluster.objects[name] = nodeObject(
                name, .healthy, "{'spec': {'taints': [{'key': 'gpu', 'effect': 'NoSchedule'}]}}")
        }
        for name in gpus + ["a"] { cluster.report(name, .evacuate) }
        #expect(cluster.cordoned == expected)
    }

    /// Each order of two failures and a repair taint on either node.
    @Test(arguments: [["a"], ["b"], ["a", "b"]], 0...2) func aRepairTaintChangesNoPool(tainted: [String], moment: Int) {
        var cluster = Cluster()
        cluster.pods = ["a": [pod("w1", on: "a")], "b": [pod("w2", on: "b")]]
        for step in 0...2 {
            if step == moment { for name in tainted { cluster.taint(name, "example.org/repair") } }
            if step < 2 { cluster.report(["a", "b"][step], .evacuate) }
        }
        #expect(cluster.settle().draining.map(\.name) == ["a"] && cluster.cordoned == ["a"])
    }

    @Test(arguments: [true, false]) func theLastNodeOfAPoolStaysOnlyForAPodThatNeedsIt(isNeeded: Bool) {
        var cluster = Cluster()
        cluster.taint("a", "gpu")
        let request = isNeeded ? "'example.org/gpu': '1'" : "'cpu': '1'"
        let spec =
            "'tolerations': [{'key': 'gpu', 'operator': 'Exists'}], 'containers': [{'resources': {'requests': {\(request)}}}]"
        #expect(cluster.report("a", .evacuate).lastOfTheirKind == ["a"] && cluster.cordoned == [])
        cluster.pods["a"] = [pod("t1", on: "a", spec: spec)]
        #expect(cluster.settle().notices.map { $0.message.contains("pod n/t1 needs one") } == (isNeeded ? [true] : []))
        #expect(cluster.cordoned == (isNeeded ? [] : ["a"]))
    }

    @Test func noLimitKeepsANodeThatCorruptsDataSchedulable() {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        let failing = status(verdict(.evacuate))["status", "conditions"]?.array ?? []
        for name in ["b", "c"] {
            cluster.edit(
                name,
                ["status": ["conditions": .array(failing + [["type": "HardwareCorruptsData", "status": "True"]])]])
        }
        cluster.settle()
        #expect(cluster.cordoned == ["a", "b", "c"])
    }

    @Test func aHoldOutlastsTheDaemon() {
        let held = ConditionPlan.step(verdict(.healthy, blockedBy: .hold), trouble: nil, published: [], at: now) ?? []
        let statuses = ["down", nil].map {
            ConditionPlan.step(NodeVerdict(.unknown, expiresAt: 0), trouble: $0, published: held, at: now)?.first?
                .status
        }
        #expect(held.first?.type == HardwareCondition.onHold && statuses == ["True", "False"])
    }

    @Test func theRemovalOfTheTaintHoldsForTheIncident() {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        cluster.untaint("a")
        for state in [NodeVerdict.State.evacuate, .unknown, .recovering, .evacuate, .healthy] {
            #expect(cluster.report("a", state).draining.isEmpty && cluster.cordoned == [])
        }
        #expect(cluster.report("a", .evacuate).draining.count == 1)
    }

    @Test func theRemovalOfTheTaintDoesNotCoverAnotherPart() {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        cluster.untaint("a")
        cluster.settle()
        cluster.edit("a", status(verdict(.evacuate, failedAt: now + 1)))
        #expect(cluster.settle().draining.count == 1)
    }

    @Test func aCordonThatAPersonHasTakenOverLeavesTheBudget() {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        cluster.edit("a", json("{'metadata': {'annotations': {'forewarn/drain': null}}}"))
        cluster.settle()
        #expect(cluster.report("b", .evacuate).draining.map(\.name) == ["a", "b"])
    }

    @Test func anUndoDuringTheDwellCoversNoFurtherFailure() {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        cluster.untaint("a")
        cluster.report("a", .recovering)
        #expect(cluster.report("a", .evacuate).draining.count == 1)
    }

    @Test func aNodePastTheBudgetIsAvoidedUntilItsTurn() {
        var cluster = Cluster()
        cluster.report("a", .evacuate)
        #expect(cluster.report("b", .evacuate).notices.first?.message.contains("limit of 1") == true)
        #expect(cluster.cordoned == ["a"] && cluster.nodes.map(\.taints) == [[.draining], [.failing], []])
        cluster.report("a", .healthy)
        #expect(cluster.cordoned == ["b"] && cluster.nodes.map(\.taints) == [[], [.draining], []])
    }

    @Test func theLastWorkerIsNotCordoned() {
        var cluster = Cluster()
        cluster.budget = .percent(100)
        cluster.edit("c", json("{'spec': {'taints': [{'key': 'control-plane', 'effect': 'NoSchedule'}]}}"))
        cluster.report("a", .evacuate)
        #expect(cluster.report("b", .evacuate).notices.first?.message.contains("no other node") == true)
        #expect(cluster.cordoned == ["a"])
    }

    /// Every sequence of four verdicts and manual changes on two of the nodes.
    @Test func itKeepsItsBudgetAndLiftsNoCordonOfAPerson() {
        for number in 0..<1296 {
            var (cluster, rest, manual) = (Cluster(), number, false)
            for _ in 0..<4 {
                switch rest % 6 {
                case 0, 1, 2: cluster.edit("a", status(verdict([.evacuate, .recovering, .healthy][rest % 6])))
                case 3: cluster.edit("b", status(verdict(.evacuate)))
                case 4: cluster.edit("b", status(verdict(.healthy)))
                default:
                    manual = !cluster.nodes[0].isCordoned
                    cluster.cordon("a", manual)
                }
                rest /= 6
                let plan = cluster.settle()
                #expect(plan.draining.count <= (manual ? 2 : 1))
                #expect(cluster.nodes.count { $0.mark == .cordoned && $0.isCordoned } <= 1)
                for node in cluster.nodes where node.state(at: now) == .evacuate {
                    #expect(node.isAvoided, "sequence \(number)")
                }
                #expect(!manual || cluster.nodes[0].isCordoned, "sequence \(number)")
            }
        }
    }

    @Test func anIdleNodeWritesOnceAMinuteAndKeepsItsTransitionTime() {
        var (published, writes): ([HardwareCondition], Int) = ([], 0)
        for time in now..<now + 3600 {
            let current = NodeVerdict(.healthy, expiresAt: time + 45)
            guard let next = ConditionPlan.step(current, trouble: nil, published: published, at: time) else { continue }
            (published, writes) = (next.compactMap { HardwareCondition($0.json) }, writes + 1)
        }
        #expect(writes == 60 && published.map(\.changedAt) == [now, now, now, now])
    }

    @Test func theLastVerdictBridgesARestartOfTheDaemon() {
        let states = [44, 45].map {
            ConditionPlan.step(verdict(.evacuate), trouble: "down", published: [], at: now + $0)?.last
        }
        #expect(states.map { $0?.status } == ["True", "Unknown"] && states[1]?.message == "down")
    }
}
