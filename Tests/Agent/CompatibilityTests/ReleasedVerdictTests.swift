import AgentCore
import FoundationEssentials
import HealthModel
import HealthStore
import Testing

@testable import HealthAssessment
@testable import KubernetesAdapter
@testable import SlurmAdapter

/// The stored verdict, and the marks that the adapters leave for it, keep their meaning.
@Suite struct ReleasedVerdictTests {
    @Test(arguments: ReleasedFiles.since("0.4.0")) func theIncidentIsStillOpen(release: String) async throws {
        let files = try ReleasedFiles(release)
        let bytes = try await DecisionStateFile(path: files.path("node-a/decision.state")).loadBytes()
        let state = try ReleasedFiles.whole(AgentState.self, Data(#require(bytes)))
        let record = try #require(state.verdict)
        #expect(record.causes == [NodeVerdict.Cause(part: "DIMM ECC", rule: "memory.uncorrectable-error")])
        #expect(record.starts.count == 1 && record.failedAt?.values.first == record.starts.first)
    }

    @Test(arguments: ReleasedFiles.since("0.4.0"), [KubeNode.Mark.cordoned, .avoided, .evicting, .overruled])
    func aKubernetesNodeStaysAsItWasLeft(release: String, mark: KubeNode.Mark) throws {
        let files = try ReleasedFiles(release)
        let node = try KubeNode(JSONValue(Array(files.data("kubernetes/\(mark.rawValue).json"))))
        let now: Int64 = try #require(node.markedAt)
        #expect(node.mark == mark && node.state(at: now) == .evacuate && node.isAvoided == (mark == .avoided))
        let plan = CordonPlan([node], budget: .standard, at: now)
        #expect(plan.changes.isEmpty && plan.draining.isEmpty != mark.isDrain)
    }

    @Test(arguments: ReleasedFiles.since("0.4.0"), ["drained", "resumed"])
    func aSlurmNodeStaysAsItWasLeft(release: String, state: String) throws {
        let files = try ReleasedFiles(release)
        let verdict = try ReleasedFiles.whole(NodeVerdict.self, files.data("slurm/verdict.json"))
        let nodes = try SlurmNode.all(in: String(decoding: files.data("slurm/\(state).txt"), as: UTF8.self))
        let record = try #require(Int64(String(decoding: try files.data("slurm/record"), as: UTF8.self)))
        let plan = SlurmPlan(verdict, node: nodes[0], among: nodes, budget: .standard, drainedFor: record)
        #expect(nodes[0].isDrainedByForewarn == (state == "drained"))
        #expect(plan.action == nil && plan.record == record)
    }
}
