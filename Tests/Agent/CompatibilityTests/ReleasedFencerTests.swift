import FoundationEssentials
import HealthModel
import Testing

@testable import KubernetesAdapter

/// A new leader continues from what the Kubernetes fencer of a release left on a Node.
@Suite struct ReleasedFencerTests {
    private func node(_ name: String, of release: String) throws -> KubeNode {
        try KubeNode(JSONValue(Array(ReleasedFiles(release).data("kubernetes/fencing/\(name).json"))))
    }

    /// What a new leader knows of it, without a Lease.
    private func fenceCase(of node: KubeNode) -> FenceCase? {
        var plan: FencePlan = FencePlan(budget: .standard, role: .act)
        let wall: Int64 = node.hardware?.writtenAt ?? 0
        _ = plan.next([node], LeaseClock(), at: MonotonicInstant(nanoseconds: 0), wall: wall)
        return plan.cases[node.name]
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aBegunPowerOffCountsAndGoesOn(release: String) throws {
        let node: KubeNode = try self.node("powering-off", of: release)
        #expect(node.fence.stage == .poweringOff && node.fence.hasCutPower && !node.fence.hasOwnTaint)
        #expect(fenceCase(of: node)?.phase == .corrupting)
    }

    @Test(arguments: ReleasedFiles.since("0.5.0"), ["powered-off", "found-off"])
    func theTaintsAreStillItsOwn(release: String, stage: String) throws {
        let node: KubeNode = try self.node(stage, of: release)
        #expect(node.fence.stage?.rawValue == stage && node.fence.hasCutPower == (stage == "powered-off"))
        #expect(fenceCase(of: node)?.phase == .fenced && node.fence.bootID == node.machine.bootID)
        let remaining: [JSONValue] = try #require(FenceRecord.release(node)["spec", "taints"]).array
        let removed: Set<String> = Set(node.taints.filter { !remaining.contains($0.json) }.map(\.key))
        #expect(removed == ["node.kubernetes.io/out-of-service", "forewarn/fenced"])
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aBootForTheRepairIsLeftAlone(release: String) throws {
        let node: KubeNode = try self.node("released", of: release)
        #expect(node.corruptsData && node.fence.fault != nil && node.fence.fault == node.hardware?.changedAt)
        #expect(node.fence.stage == nil && fenceCase(of: node)?.phase == .alive)
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aBMCThatLiedStaysDisproved(release: String) throws {
        let node: KubeNode = try self.node("disproved", of: release)
        #expect(fenceCase(of: node)?.isDisproved == true)
    }
}
