import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// What the assessor makes of the tests of a peer's fence devices.
@Suite struct FencingReadingTests {
    /// - Parameter failures: of each device; nil: the peer is gone.
    private func tell(_ bench: inout AssessorBench, _ failures: [String?]?) -> Assessment {
        let now = bench.clock.advance(by: .seconds(1))
        let test = failures.map { failures in
            FencingTest(
                target: "node-b", testedAt: now,
                ways: failures.map { FencingTest.Way(device: "fence-b", level: nil, failure: $0) })
        }
        let report = ProbeReport(
            probe: FencingTest.probe, source: "test", sequence: 0, observedAt: now, wallTime: 0,
            durationMilliseconds: 0, outcome: .complete, readings: test.map { [.measurement($0.measurement)] } ?? [],
            sweep: test == nil)
        bench.assessor.received(report, at: now)
        return bench.assessor.assess(at: now)
    }

    @Test(arguments: [(["No answer."], "fencing.lost"), (["No answer.", nil], "fencing.device-lost")])
    func aLossIsAFindingUntilThePeerIsGone(failures: [String?], rule: String) {
        var bench = AssessorBench()
        bench.passes(3)
        #expect(tell(&bench, [nil]).findings.isEmpty)
        #expect(tell(&bench, failures).findings.map(\.confidence) == [.suspected])
        let lost = tell(&bench, failures)
        #expect(lost.findings.map(\.rule) == [rule] && lost.findings.map(\.confidence) == [.confirmed])
        #expect(lost.health == .green && lost.score?.points == 100)
        #expect(tell(&bench, nil).findings.isEmpty)
    }

    @Test func itMakesNoNodeHealthyAndIsNotMissed() {
        var bench = AssessorBench(configuration: AssessorConfiguration(requiredProbes: []))
        for _ in 0..<3 { #expect(tell(&bench, [nil]).health == .unknown) }
        bench.clock.advance(by: .seconds(7200))
        #expect(bench.passes(3).health == .green)
    }
}
