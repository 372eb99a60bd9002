import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment

/// What a drive that stalls or crawls means for its node.
@Suite struct RequestRuleTests {
    private static let root = Carried(kind: .mount, name: "/")

    private static func mirror(isSpare: Bool? = nil) -> [Carried] {
        [
            Carried(
                kind: .array, name: "md0", redundancy: Redundancy(members: 2, working: 2, needed: 1), isSpare: isSpare),
            root,
        ]
    }

    private func assess(
        _ carries: [Carried], stalled: Int = 0, typical: Int = 0, best: Int = 0, attachment: DeviceUse.Attachment? = nil
    ) -> Assessment {
        var bench = MeasurementBench()
        bench.find(MeasurementBench.drive("sda"), MeasurementBench.drive("sdb"))
        bench.use("sda", carries)
        bench.use("sdb", carries)
        bench.uses["sda"]?.attachment = attachment
        bench.uses["sda"]?.requests = RequestTimes(
            stalledSeconds: stalled, typicalMilliseconds: typical, bestMilliseconds: best)
        return bench.passes(3)
    }

    @Test(arguments: [(25, NodeHealth.green), (30, .yellow), (70, .yellow), (75, .red)], [false, true])
    func aStallWorsensWithItsLengthAlsoInAMirror(stall: (seconds: Int, health: NodeHealth), isMirrored: Bool) {
        let assessment = assess(isMirrored ? Self.mirror() : [Self.root], stalled: stall.seconds)
        #expect(assessment.health == stall.health && assessment.stalls == (stall.health != .green))
        #expect(assessment.findings.allSatisfy { $0.component.name.contains("sda") })
    }

    @Test(arguments: [(99, 0, NodeHealth.green), (100, 0, .yellow), (900, 499, .yellow), (900, 500, .red)])
    func onlyAnUnbrokenCrawlMovesServices(typical: Int, best: Int, health: NodeHealth) {
        let assessment = assess(Self.mirror(), typical: typical, best: best)
        #expect(assessment.health == health && !assessment.stalls)
    }

    @Test func aStallFromBeforeTheRestartStopsNoMove() throws {
        var assessment = assess([Self.root], stalled: 80)
        try #require(assessment.stalls)
        assessment.findings = assessment.findings.compactMap {
            CarriedFinding($0, of: FaultyPart(), heldUntil: assessment.assessedAt, at: assessment.assessedAt)?.finding
        }
        #expect(!assessment.findings.isEmpty && !assessment.stalls)
    }

    private func hung(_ drive: Measurement) -> MeasurementBench {
        var bench = MeasurementBench()
        bench.find(drive, MeasurementBench.drive("sdb", [], condition: .unsupported))
        bench.use("sda", [Self.root])
        bench.uses["sda"]?.requests = RequestTimes(stalledSeconds: 80, typicalMilliseconds: 0, bestMilliseconds: 0)
        bench.passes(3)
        return bench
    }

    @Test func theCountersEndTheHangOfAVolumeWithoutHealthData() throws {
        var bench = hung(MeasurementBench.drive("sda", [], condition: .unsupported))
        let finding = try #require(bench.assessment.stall)
        #expect(bench.assessor.evidence(at: bench.clock.now).state(of: finding, FaultyPart()) == .standing)
        bench.uses["sda"]?.requests = nil
        bench.pass()
        #expect(bench.assessor.evidence(at: bench.clock.now).state(of: finding, FaultyPart()) == .good)
    }

    @Test func aDriveThatWasPulledNoLongerStalls() throws {
        var bench = hung(MeasurementBench.drive("sda"))
        try #require(bench.assessment.stalls)
        (bench.found["sda"], bench.uses["sda"]) = (nil, nil)
        #expect(!bench.passes(3).stalls)
    }

    @Test func theWatchedDrivesAreThoseWhoseHangMakesItRed() {
        var bench = MeasurementBench()
        for (name, carries) in ["sda": Self.mirror(), "sdb": Self.mirror(), "sdc": [], "sdd": [Self.root]] {
            bench.find(MeasurementBench.drive(name))
            bench.use(name, [Carried(kind: .blockDevice, name: name)] + carries)
        }
        bench.uses["sdd"]?.attachment = .shared
        bench.passes(3)
        #expect(bench.assessor.neededDrives(at: bench.clock.now) == [["sda"], ["sdb"]])
    }

    @Test func aDriveThatIsOnlyGuessedToBeNeededIsNotWatched() {
        var bench = MeasurementBench()
        bench.assessor.workloadUses(WorkloadPaths(named: ["/data/pg", "/dev/sde"], untold: ["pg"]))
        let raw = Carried(kind: .mapper, name: "raw access")
        let uses = [
            "sda": raw, "sdb": Carried(kind: .mount, name: "/backup"), "sdc": Carried(kind: .mount, name: "/data"),
            "sdd": Carried(kind: .drbd, name: "r0"), "sde": raw,
        ]
        for (name, carried) in uses {
            bench.find(MeasurementBench.drive(name))
            bench.use(name, [Carried(kind: .blockDevice, name: name), carried])
        }
        bench.passes(3)
        #expect(Set(bench.assessor.neededDrives(at: bench.clock.now)) == [["sdc"], ["sdd"], ["sde"]])
    }

    @Test func aDriveThatTheNodeDoesNotWaitForAloneNeverMakesItRed() {
        #expect(assess([], stalled: 600).health == .green && !assess([], stalled: 600).stalls)
        #expect(assess(Self.mirror(isSpare: true), typical: 900, best: 900).health == .yellow)
        #expect(assess([Self.root], stalled: 600, attachment: .shared).health == .yellow)
    }
}
