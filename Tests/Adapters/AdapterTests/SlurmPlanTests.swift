import HealthModel
import Testing

@testable import SlurmAdapter

@Suite struct SlurmPlanTests {
    private static let own = "idle+drain|forewarn: CPU Temp"

    private func plan(_ verdict: NodeVerdict, _ node: String, other: String = "idle|none", isNewDrain: Bool = false)
        async
        -> SlurmPlan
    {
        let nodes = SlurmNode.all(in: "c1|all|\(node)\nc2|all|\(other)\nc2|short|\(other)\nc3|all|idle|none\n")
        #expect(nodes.count == 3)
        return await SlurmPlan(verdict, node: nodes[0], budget: .standard, isNewDrain: isNewDrain) { nodes }
    }

    @Test func aFailingNodeIsDrainedUntilItsDwellEndsWhoeverResumesIt() async {
        var rebooted = verdict(.unknown)
        rebooted.failedAt = 1
        for verdict in [verdict(.evacuate), verdict(.evacuate, blockedBy: .startup), verdict(.recovering), rebooted] {
            #expect(await plan(verdict, "mixed|none").action == .drain(reason: "forewarn: CPU Temp"))
            #expect(await plan(verdict, Self.own).action == nil)
        }
        #expect(await plan(verdict(.unknown), Self.own).action == nil)
        #expect(await plan(verdict(.unknown), "idle|none").action == nil)
        #expect(await plan(verdict(.degraded), Self.own).action == .undrain)
    }

    @Test(arguments: [
        "idle+drain|new disks | forewarn: ", "down|Not responding", "down+drain|forewarn: CPU Temp",
        "idle+drain+reboot_requested|forewarn: x",
    ])
    func whatOthersDidIsNeverChanged(node: String) async {
        for state in [NodeVerdict.State.healthy, .evacuate, .recovering, .unknown] {
            #expect(await plan(verdict(state), node).action == nil)
        }
    }

    @Test func onlyANewDrainPastTheBudgetIsTakenBack() async {
        #expect(await plan(verdict(.evacuate), Self.own, other: Self.own, isNewDrain: true).action == .undrain)
        #expect(await plan(verdict(.evacuate), Self.own, other: Self.own).action == nil)
    }

    @Test func noLimitKeepsANodeThatCorruptsDataInService() async {
        var corrupting = verdict(.evacuate)
        corrupting.corruptsData = true
        #expect(await plan(corrupting, "idle|none", other: Self.own).action == .drain(reason: "forewarn: CPU Temp"))
        #expect(await plan(corrupting, Self.own, other: Self.own, isNewDrain: true).action == nil)
        let alone = SlurmNode.all(in: "c1|big|idle|none")
        #expect(await SlurmPlan(corrupting, node: alone[0], budget: .standard) { alone }.action != nil)
    }

    @Test(arguments: [("idle+not_responding", true), ("down+not_responding", false)])
    func aPeerIsInServiceUntilItIsDown(state: String, isDrained: Bool) async {
        let nodes = SlurmNode.all(in: "c1|all|idle|none\nc2|all|\(state)|none")
        let plan = await SlurmPlan(verdict(.evacuate), node: nodes[0], budget: .standard) { nodes }
        #expect((plan.action != nil) == isDrained)
    }

    @Test func onlyForewarnsDrainsUseTheBudget() async {
        #expect(await plan(verdict(.evacuate), "idle|none", other: Self.own).outcome.contains("limit"))
        #expect(await plan(verdict(.evacuate), "idle|none", other: "idle+drain|new disks").action != nil)
    }

    @Test(arguments: [(DrainBudget.standard, ["g1", "c1"]), (.percent(100), ["g1", "g2", "c1"])])
    func eachPartitionHasItsOwnBudgetAndKeepsANode(budget: DrainBudget, expected: [String]) async {
        var drained: [String] = []
        for name in ["g1", "g2", "g3", "c1"] {
            let lines = (1...3).map { ("g\($0)", "gpu") } + (1...37).map { ("c\($0)", "cpu") }
            let nodes = SlurmNode.all(
                in: lines.map { "\($0)|\($1)|\(drained.contains($0) ? Self.own : "idle|none")\n" }.joined())
            for node in nodes where node.name == name {
                if await SlurmPlan(verdict(.evacuate), node: node, budget: budget, all: { nodes }).action != nil {
                    drained.append(name)
                }
            }
        }
        #expect(drained == expected)
    }

    @Test func onlyADrainReadsTheOtherNodes() async {
        for (state, line) in [(NodeVerdict.State.healthy, "idle|none"), (.healthy, Self.own), (.evacuate, Self.own)] {
            var reads = 0
            _ = await SlurmPlan(verdict(state), node: SlurmNode.all(in: "c1|all|\(line)")[0], budget: .standard) {
                reads += 1
                return []
            }
            #expect(reads == 0)
        }
    }

    @Test(arguments: [NodeVerdict.Block.hold, .mode]) func aBlockedVerdictDrainsNothing(block: NodeVerdict.Block) async
    {
        let plan = await plan(verdict(.evacuate, blockedBy: block), "idle|none")
        #expect(plan.action == nil && plan.outcome.hasSuffix(block.explanation))
    }

    @Test func theBudgetIsANumberOrAShare() {
        #expect(
            ["2", "10%", "25%", "0", "-1", "101%", "", "%"].map { DrainBudget($0)?.limit(among: 9) } == [
                2, 1, 2, nil, nil, nil, nil, nil,
            ])
    }
}
