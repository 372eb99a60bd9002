import HealthModel
import Testing

@testable import SlurmAdapter

@Suite struct SlurmPlanTests {
    private static let own = "idle+drain|forewarn: CPU Temp"

    private func plan(_ verdict: NodeVerdict, _ node: String, other: String = "idle|none", drainedFor: Int64? = nil)
        -> SlurmPlan
    {
        let nodes = SlurmNode.all(in: "c1|\(node)\nc2|\(other)\nc2|\(other)\nc3|idle|none\n")
        #expect(nodes.count == 3)
        return SlurmPlan(verdict, node: nodes[0], among: nodes, budget: .standard, drainedFor: drainedFor)
    }

    @Test func aFailingNodeIsDrainedUntilItsDwellEnds() {
        let first = plan(verdict(.evacuate), "mixed|none")
        #expect(first.action == .drain(reason: "forewarn: CPU Temp") && first.record == nil)
        #expect(plan(verdict(.evacuate), Self.own).record == 1)
        for state in [NodeVerdict.State.evacuate, .recovering, .unknown] {
            let later = plan(verdict(state), Self.own, drainedFor: 1)
            #expect(later.action == nil && later.record == 1)
        }
        #expect(plan(verdict(.degraded), Self.own, drainedFor: 1).action == .undrain)
    }

    @Test(arguments: [
        "idle+drain|new disks | forewarn: ", "down|Not responding", "down+drain|forewarn: CPU Temp",
        "idle+drain+reboot_requested|forewarn: x",
    ])
    func whatOthersDidIsNeverChanged(node: String) {
        for state in [NodeVerdict.State.healthy, .evacuate, .recovering, .unknown] {
            #expect(plan(verdict(state), node).action == nil)
        }
    }

    @Test func aManualResumeHoldsForItsIncident() {
        #expect(plan(verdict(.evacuate), "idle|none", drainedFor: 1).action == nil)
        #expect(plan(verdict(.evacuate, failedAt: 2), "idle|none", drainedFor: 1).action != nil)
        #expect(plan(verdict(.recovering), "idle|none", drainedFor: 1).record == nil)
    }

    /// Also in a later run, if the count after the drain has failed.
    @Test func aDrainPastTheBudgetIsTakenBackUnlessItWasCounted() {
        let uncounted = plan(verdict(.evacuate), Self.own, other: Self.own)
        #expect(uncounted.action == .undrain && uncounted.record == nil)
        #expect(plan(verdict(.evacuate), Self.own, other: Self.own, drainedFor: 1).action == nil)
    }

    @Test func onlyForewarnsDrainsUseTheBudget() {
        #expect(plan(verdict(.evacuate), "idle|none", other: Self.own).outcome.contains("limit"))
        #expect(plan(verdict(.evacuate), "idle|none", other: "idle+drain|new disks").action != nil)
    }

    @Test(arguments: NodeVerdict.Block.allCases) func aBlockedVerdictDrainsNothing(block: NodeVerdict.Block) {
        let plan = plan(verdict(.evacuate, blockedBy: block), "idle|none")
        #expect(plan.action == nil && plan.outcome.hasSuffix(block.explanation))
    }

    @Test func theBudgetIsANumberOrAShare() {
        #expect(
            ["2", "10%", "25%", "0", "-1", "101%", "", "%"].map { DrainBudget($0)?.limit(among: 9) } == [
                2, 1, 2, nil, nil, nil, nil, nil,
            ])
    }
}
