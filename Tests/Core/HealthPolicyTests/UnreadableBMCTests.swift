import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// A BMC that answers, and reads none of its sensors any more ("reading unavailable", IPMI 2.0 section 35.14): a sick BMC,
/// and neither sick hardware nor health.
@Suite struct UnreadableBMCTests {
    private static let unavailable = ReportBuilder.nominalSensors().map { sensor in
        var sensor = sensor
        sensor.state = .unknown
        sensor.value = nil
        sensor.eventBits = 0
        sensor.eventWords = []
        sensor.eventTypeCode = nil
        return sensor
    }

    @Test func sensorsThatCannotBeReadAreNoLostPowerSupplies() {
        var bench = AssessorBench()
        bench.passes(3)
        #expect(bench.assessment.health == .green)
        bench.sensors = Self.unavailable
        for _ in 0..<6 {
            let assessment = bench.pass()
            #expect(assessment.health != .red, "\(assessment.rules)")
            #expect(!assessment.rules.contains { $0.hasPrefix("power-supply") }, "\(assessment.rules)")
        }
        #expect(bench.assessment.health == .unknown)
        #expect(LadderChoice.wanted(by: bench.assessment) == nil)
    }

    /// The daemon was started anew and knows nothing of what the BMC could read before.
    @Test func aNodeOfWhichNothingWasEverReadIsNotHealthy() {
        var bench = AssessorBench()
        bench.sensors = Self.unavailable
        #expect(bench.passes(5).health == .unknown)
        #expect(bench.assessment.score == nil)
        guard case .refused = bench.assessor.clear(at: bench.clock.now) else {
            Issue.record("cleared blind")
            return
        }
        bench.sensors = []
        #expect(bench.passes(5).health == .unknown, "an empty list is no reading either")
    }

    @Test(arguments: [2, 12])
    func sensorsThatGoOverToNonsenseOneByOneAreNoHealth(count: Int) {
        var bench = AssessorBench()
        let well = (0..<count).map { SensorReading.temperature("T\($0)", 40, number: $0) }
        let slots = (20..<40).map { SensorReading.driveSlot("Drive \($0)", number: $0) }
        bench.sensors = well + slots
        #expect(bench.pass().health == .green)
        for index in 0..<count { bench.passes(2, .temperature("T\(index)", 255, number: index)) }
        #expect(bench.assessment.health == .unknown)
        #expect(bench.assessment.confirmedRules.contains("bmc.sensors-lost"))
        bench.sensors = well + slots
        #expect(bench.pass().health == .green)
    }

    @Test(arguments: [(1, NodeHealth.unknown), (5, .unknown), (12, .green)])
    func aRestartDoesNotForgetHowManySensorsThereWere(left: Int, health: NodeHealth) {
        var bench = AssessorBench()
        func restart() {
            bench.assessor = Assessor(configuration: bench.assessor.configuration, memory: bench.assessor.memory)
        }
        bench.pass()
        bench.sensors = Array(bench.sensors.prefix(left))
        for _ in 0..<2 {
            restart()
            #expect(bench.pass().health == health)
            #expect(bench.passes(3).confirmedRules.contains("bmc.sensors-lost") == (health == .unknown))
        }
        _ = bench.assessor.clear(at: bench.clock.now)
        #expect(bench.assessment.health == .green)
        restart()
        #expect(bench.passes(3).health == .green, "a person has accepted the new inventory")
    }

    @Test func sensorsThatComeBackAfterARestartEndTheDoubt() {
        var bench = AssessorBench()
        let all = bench.sensors
        bench.pass()
        bench.assessor = Assessor(configuration: bench.assessor.configuration, memory: bench.assessor.memory)
        bench.sensors = Array(all.prefix(2))
        #expect(bench.passes(2).health == .unknown)
        bench.sensors = all
        #expect(bench.pass().health == .green)
    }

    @Test func nothingButNonsenseIsNoPass() {
        var bench = AssessorBench()
        bench.sensors = [.temperature("CPU Temp", 255), .inlet(255)]
        #expect(bench.passes(3).health == .unknown)
    }

    @Test func anotherSenseDoesNotMakeUpForAnEmptySweep() {
        var bench = MeasurementBench(requiredProbes: ["bmc"])
        bench.find(MeasurementBench.drive("sda"))
        bench.pass()
        let assessment = bench.pass(only: [], probe: "bmc")
        #expect(assessment.health == .unknown)
        #expect(assessment.senses.first?.message == "The bmc probe reports, but none of its devices answers.")
    }
}
