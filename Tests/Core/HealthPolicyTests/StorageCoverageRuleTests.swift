import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct StorageCoverageRuleTests {
    private func controller(_ id: String, _ state: StateName) -> Measurement {
        Measurement(component: Component(kind: .storageController, id: id, name: id), states: [state])
    }

    @Test func aConfiguredRAIDProbeMustReport() {
        var bench = MeasurementBench(book: .standard)
        bench.find(controller("host0", .raidProbeExpected), controller("c0", .working))
        for _ in 0..<3 { bench.pass(only: ["host0"]) }
        #expect(bench.assessment.health == .yellow && bench.assessment.findings.map(\.rule) == ["raid.not-reporting"])
        bench.pass(only: ["c0"], probe: "raid")
        #expect(bench.assessment.health == .green && bench.assessment.findings.isEmpty)
        for _ in 0..<4 { bench.pass(only: ["host0"]) }
        #expect(bench.assessment.health == .unknown)
    }

    @Test func gapsInCoverageAreAdvisories() {
        var bench = MeasurementBench(book: .standard)
        bench.find(
            controller("host0", .volumesUnmonitored), MeasurementBench.drive("sda"),
            MeasurementBench.drive("sdb", [], states: [.healthUnmonitored], condition: .unsupported))
        let assessment = bench.passes(3)
        #expect(assessment.health == .green)
        #expect(assessment.findings.map(\.rule).sorted() == ["drive.unmonitored", "raid.unmonitored"])
    }

    @Test func aDisconnectedTiebreakerLeavesTheReplicaInSync() {
        var bench = MeasurementBench(book: .standard)
        bench.find(
            Measurement(
                component: Component(kind: .replica, id: "r0", name: "r0"),
                states: [.replicaClientDisconnected, .replicaInSync, .replicaPeerCurrent]))
        let assessment = bench.passes(3)
        #expect(assessment.health == .green && assessment.replicas.map(\.sync) == [.inSync])
        #expect(assessment.findings.map(\.rule) == ["replica.client-disconnected"])
    }
}
