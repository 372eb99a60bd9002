import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct SecondSourceTests {
    private var bench = AssessorBench()

    /// The kernel reads one temperature of each processor now.
    @discardableResult
    private mutating func read(
        _ values: [Double], driver: String = "coretemp", index: Int = 1, probe: String = "sensors"
    ) -> Assessment {
        let now = bench.clock.now
        let readings = values.enumerated().map { place, value in
            Reading.measurement(
                HwmonFeature(
                    chip: "\(driver)-isa-000\(place)", kind: .temperature, index: index, values: ["input": value]
                )
                .measurement)
        }
        bench.assessor.received(
            ProbeReport(
                probe: probe, source: "hwmon", sequence: 1, observedAt: now, wallTime: 0, durationMilliseconds: 1,
                outcome: .complete, readings: readings), at: now)
        return bench.assessor.assess(at: now)
    }

    @Test(arguments: [85.0, 95, 101]) mutating func whatIsContradictedCountsAsTheWarning(celsius: Double) throws {
        bench.passes(3, .temperature("CPU Temp", celsius))
        let assessment = read([40, 60])
        let finding = try #require(assessment.findings.first)
        #expect(assessment.health == .yellow && assessment.score?.points == 85)
        #expect(finding.consequence == .none)
        let says = finding.evidence.contains { $0.hasPrefix("hwmon contradicts it: coretemp-isa-0001 temp1 reads 60") }
        #expect(says == (celsius > 90))
    }

    @Test(arguments: [[], [61], [40, 94], [0], [40, 3_892_314]] as [[Double]])
    mutating func everyProcessorHasToBeCool(values: [Double]) {
        bench.passes(3, .temperature("CPU Temp", 95))
        #expect(read(values).health == .red)
    }

    @Test(arguments: ["CPU1 VR Temp", "CPU Margin", "CPU1 DIMM Temp", "Temp"])
    mutating func anotherThingIsNotContradicted(name: String) {
        bench.passes(3, .temperature(name, 95, number: 40))
        #expect(read([40, 40]).health == .red)
    }

    @Test(arguments: [("nct6793", 1, "sensors"), ("coretemp", 2, "sensors"), ("coretemp", 1, "x-mine")])
    mutating func anotherSourceDoesNotContradict(driver: String, index: Int, probe: String) {
        bench.passes(3, .temperature("CPU Temp", 95))
        #expect(read([40], driver: driver, index: index, probe: probe).health == .red)
    }

    @Test mutating func aProcessorThatTheKernelDoesNotShowMayBeHot() {
        bench.passes(3, .temperature("CPU2 Temp", 95, number: 40))
        #expect(read([40]).health == .red)
    }

    @Test(arguments: [(40.0, NodeHealth.yellow), (94, .red)])
    mutating func aCoolReadingOfBeforeCountsUntilTheNext(next: Double, health: NodeHealth) {
        read([40])
        #expect(bench.passes(2, .temperature("CPU Temp", 95)).health == .yellow)
        #expect(read([next]).health == health)
    }

    @Test mutating func theNextReadingIsNotAwaitedForEver() {
        read([40])
        #expect(bench.passes(11, .temperature("CPU Temp", 95)).health == .red)
    }

    @Test mutating func whatIsAboutToStopDoesNotWait() {
        read([40])
        #expect(bench.passes(2, .temperature("CPU Temp", 101)).health == .red)
    }

    @Test mutating func aStaleReadingSaysNothing() {
        bench.passes(3, .temperature("CPU Temp", 95))
        #expect(read([40], driver: "k10temp").health == .yellow)
        #expect(bench.passes(11).health == .red)
    }

    @Test mutating func aSensorThatWasContradictedIsNotBelievedForReadingMore() {
        bench.passes(2, .temperature("CPU Temp", 95))
        read([40])
        #expect(bench.passes(2, .temperature("CPU Temp", 101)).health == .yellow)
    }

    /// Load alone moves nothing, whichever chip tells of it.
    @Test(
        arguments: [("PECI Agent 0", 100, .yellow), ("PECI Agent 0", 110, .red), ("SYSTIN", 100, .red)]
            as [(String, Double, NodeHealth)])
    func aProcessorThatSlowsDownIsNotFailingForABoardChip(label: String, celsius: Double, health: NodeHealth) {
        var bench = MeasurementBench(book: .standard)
        bench.find(
            HwmonFeature(
                chip: "nct6776-isa-0290", kind: .temperature, index: 7, label: label,
                values: ["input": celsius, "max": 80, "crit": 98]
            ).measurement)
        #expect(bench.passes(3).health == health)
    }
}
