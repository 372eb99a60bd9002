import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

@Suite struct AssessorThresholdTests {
    @Test func aNominalNodeIsGreenWithAFullScore() {
        var bench = AssessorBench()
        let assessment = bench.pass()
        #expect(assessment.health == .green)
        #expect(assessment.score == HealthScore(points: 100))
        #expect(assessment.findings.isEmpty)
        #expect(assessment.complete)
    }

    @Test(arguments: [
        (79.0, nil, NodeHealth.green, Finding.Consequence.none), (80.0, "non-critical", .yellow, .none),
        (89.9, "non-critical", .yellow, .none), (90.0, "critical", .red, .none),
        (99.0, "critical", .red, .none), (100.0, "non-recoverable", .red, .imminentStop),
    ])
    func theTemperatureOfAPartGoesByItsThresholds(
        value: Double, level: String?, health: NodeHealth, consequence: Finding.Consequence
    ) {
        var bench = AssessorBench()
        bench.pass()
        let assessment = bench.passes(2, .temperature("CPU Temp", value))
        #expect(assessment.health == health)
        #expect(assessment.rules == (level.map { ["temperature.upper-\($0)"] } ?? []))
        #expect(assessment.findings.first?.consequence ?? .none == consequence)
    }

    @Test func evidenceHasValueUnitAndThreshold() throws {
        var bench = AssessorBench()
        bench.pass()
        let finding = try #require(bench.passes(2, .temperature("CPU Temp", 93.5)).findings.first)
        #expect(finding.evidence == ["CPU Temp reads 93.5 celsius; its upper critical threshold is 90 celsius"])
        #expect(finding.id == "temperature.upper-critical/temperature/CPU Temp#1")
        #expect(finding.severity == .failing)
        #expect(!finding.advice.repair.isEmpty)
    }

    @Test func oneBadReadingIsSuspectedAndCostsNothing() {
        var bench = AssessorBench()
        bench.pass()
        let once = bench.pass(.temperature("CPU Temp", 95))
        #expect(once.health == .green)
        #expect(once.score == HealthScore(points: 100))
        #expect(once.findings.allSatisfy { $0.confidence == .suspected && $0.penalty == 0 })
        #expect(once.rules.contains("temperature.upper-critical"))
        #expect(bench.pass().health == .red)
    }

    @Test func twoOfThreeConfirmAlsoWithAGoodReadingBetween() {
        var bench = AssessorBench()
        bench.pass(.temperature("CPU Temp", 95))
        #expect(bench.pass(.temperature("CPU Temp", 45)).health == .green)
        #expect(bench.pass(.temperature("CPU Temp", 95)).health == .red)
    }

    /// A look at a sensor near its limit, news in the log, and the sweep that follows at once: one sample of the BMC's.
    @Test func whatIsReadTwiceWithinAMomentIsOneReading() {
        var bench = AssessorBench()
        bench.pass()
        let hot = SensorReading.temperature("CPU Temp", 95)
        for _ in 0..<3 {
            let now = bench.clock.advance(by: .milliseconds(50))
            bench.assessor.received(
                bench.builder.report(at: now, outcome: .complete, sensors: bench.sensors.with(hot), entries: []),
                at: now)
        }
        #expect(bench.assessment.health == .green)
        #expect(bench.pass(hot).health == .red)
    }

    @Test func twoOfFourDoNotConfirm() {
        var bench = AssessorBench()
        bench.pass(.temperature("CPU Temp", 95))
        bench.passes(2, .temperature("CPU Temp", 45))
        let assessment = bench.pass(.temperature("CPU Temp", 95))
        #expect(assessment.health == .green)
        #expect(bench.passes(3, .temperature("CPU Temp", 45)).findings.isEmpty)
    }

    @Test func recoveryTakesThreeConsecutiveReadingsInsideTheMargin() {
        var bench = AssessorBench()
        bench.passes(2, .temperature("CPU Temp", 95))
        // 89 is inside the threshold of 90, but not by 2: no recovery, however long.
        #expect(bench.passes(10, .temperature("CPU Temp", 89)).health == .red)
        bench.passes(2, .temperature("CPU Temp", 87))
        #expect(bench.pass(.temperature("CPU Temp", 89)).health == .red, "the run begins anew")
        #expect(bench.passes(2, .temperature("CPU Temp", 87)).health == .red)
        #expect(bench.pass().health == .yellow, "87 is still above the non-critical 80")
        #expect(bench.passes(2, .temperature("CPU Temp", 45)).health == .yellow)
        #expect(bench.pass().health == .green)
    }

    @Test func theWorstConfirmedLevelIsTheOneThatIsListed() {
        var bench = AssessorBench()
        bench.passes(2, .temperature("CPU Temp", 85))
        #expect(bench.pass(.temperature("CPU Temp", 95)).confirmedRules == ["temperature.upper-non-critical"])
        #expect(bench.pass().rules == ["temperature.upper-critical"])
        #expect(bench.assessment.score == HealthScore(points: 50))
    }

    @Test func theRoomIsNeverRed() throws {
        var bench = AssessorBench()
        let warm = bench.passes(2, .inlet(39))
        #expect(warm.health == .yellow)
        let assessment = bench.passes(2, .inlet(55))
        #expect(assessment.health == .yellow)
        let finding = try #require(assessment.findings.first)
        #expect(finding.scope == .environment)
        #expect(finding.consequence == .imminentStop)
        #expect(finding.penalty == 15)
    }

    @Test(arguments: [
        ("Ambient Temp", String?.none, true), ("01-Inlet Ambient", "system board 1", true),
        ("Temp 3", "air inlet 1", true), ("MB_TEMP1", "system board 1", false), ("CPU Inlet", "processor 1", false),
        ("Front Panel Temp", "front panel board 1", true),
    ])
    func aBoardSensorIsNotTheRoom(name: String, entity: String?, isRoom: Bool) {
        var bench = AssessorBench()
        let assessment = bench.passes(2, .temperature(name, 95, number: 77, entity: entity))
        #expect(assessment.health == (isRoom ? .yellow : .red))
    }

    /// One of two that dies moves nothing: neither does one that is about to.
    @Test(arguments: [("PS1 Inlet Temp", "power supply 1"), ("PSU1_TEMP", nil), ("PS2 Temperature", "system board 1")])
    func aHotPowerSupplyIsNoHotNode(name: String, entity: String?) {
        var bench = AssessorBench()
        let assessment = bench.passes(2, .temperature(name, 105, number: 77, entity: entity))
        #expect(assessment.health == .yellow)
        #expect(assessment.rules == ["power-supply.inside-upper-non-recoverable"])
        #expect(assessment.findings.allSatisfy { $0.consequence == .none })
    }

    /// The other one has failed, or there never was one.
    @Test(arguments: [[], [SensorReading.powerSupply("PSU2 Status", bits: 3, number: 9)]])
    func theOnlyPowerSupplyThatOverheatsTakesTheNodeWithIt(others: [SensorReading]) {
        var bench = AssessorBench()
        if others.isEmpty { bench.sensors.removeAll { $0.name == "PSU2 Status" } }
        for reading in others { bench.sensors = bench.sensors.with(reading) }
        #expect(bench.passes(2).health != .red)
        let assessment = bench.passes(2, .temperature("PSU1_TEMP", 95, number: 77, entity: "system board 1"))
        #expect(assessment.health == .red)
        #expect(assessment.rules.contains("power-supply.no-reserve"))
    }

    /// One reading that is missing makes no second failure of the first.
    @Test func aSupplyThatIsMissedOnceIsStillThere() {
        var bench = AssessorBench()
        bench.pass()
        #expect(bench.passes(2, .powerSupply("PSU1 Status", bits: 3)).health == .yellow)
        let all = bench.sensors
        bench.sensors.removeAll { $0.name == "PSU2 Status" }
        #expect(bench.pass().health == .yellow)
        bench.sensors = all
        #expect(bench.pass().health == .yellow)
    }

    @Test(arguments: ["M2NVMeSSD Temp1", "HDD_TEMP_0", "04-HD Max"])
    func aDriveThatItsBoardCallsHotMovesNothing(name: String) {
        var bench = AssessorBench()
        let assessment = bench.passes(2, .temperature(name, 105, number: 77, entity: "system board 1"))
        #expect(assessment.health == .yellow)
        #expect(assessment.rules == ["temperature.drive-upper-non-recoverable"])
    }

    /// A board files its own rails under its supply's entity.
    @Test func aRailIsNoPartOfASupplyByItsEntityAlone() {
        var bench = AssessorBench()
        for (name, health) in [("PS1 Voltage", NodeHealth.yellow), ("Vcore", .red)] {
            var reading = SensorReading.voltage(name, 10.5, number: 77)
            reading.entity = "power supply 1"
            #expect(bench.passes(2, reading).health == health)
        }
    }

    /// Half of the headers of many a board have no fan, and some BMCs call them non-recoverable at 0 of 0 rpm.
    @Test func headersWithoutAFanAreNoLostFans() {
        var bench = AssessorBench()
        let none = SensorThresholds(lowerNonRecoverable: 0, lowerCritical: 0, lowerNonCritical: 0)
        for number in 60..<65 {
            bench.sensors.append(
                .analog(
                    .fan, "Fan", "SYS_FAN\(number)", 0, .rpm, number: number, entity: "fan 1", thresholds: none,
                    state: .critical, eventBits: 0x07))
        }
        #expect(bench.passes(3).health == .green)
        #expect(bench.passes(2, .fan("FAN 1", 0), .fan("FAN 2", 0, number: 5)).health == .red, "of two, both")
    }

    /// Somebody who wanted them quiet set every limit to 0, and they stop.
    @Test func aFanThatHasTurnedStopsAlsoWithoutALimit() {
        var bench = AssessorBench()
        func fans(_ speed: Double) {
            for number in 4..<6 {
                let none = SensorThresholds(lowerNonRecoverable: 0, lowerCritical: 0, lowerNonCritical: 0)
                bench.sensors = bench.sensors.with(
                    .analog(
                        .fan, "Fan", "FAN \(number - 3)", speed, .rpm, number: number, entity: "fan 1",
                        thresholds: none,
                        state: nil, eventBits: nil))
            }
        }
        fans(600)
        #expect(bench.passes(2).health == .green)
        fans(0)
        #expect(bench.passes(2).health == .red)
    }

    @Test func aMarginBelowFreezingIsNoNonsense() {
        var bench = AssessorBench()
        for name in ["P1 DTS Therm Mgn", "DIMM Thrm Mrgn 1", "P1 Therm Margin"] {
            #expect(bench.passes(2, .temperature(name, -63, number: 77, thresholds: nil)).findings.isEmpty)
        }
    }

    @Test func aBMCThatCallsEverythingWellIsOverruledByItsOwnNumbers() {
        var bench = AssessorBench()
        let reading = SensorReading.temperature("CPU Temp", 95, state: .nominal, eventBits: 0)
        #expect(bench.passes(2, reading).health == .red)
    }

    @Test func withoutThresholdsTheBitsOfTheBMCCount() {
        var bench = AssessorBench()
        let reading = SensorReading.temperature("CPU Temp", 95, thresholds: nil, eventBits: 0x18)
        let assessment = bench.passes(2, reading)
        #expect(assessment.health == .red)
        #expect(assessment.rules == ["temperature.upper-critical"])
    }

    @Test func aThresholdOfMinusOneMakesNothingFatal() {
        var bench = AssessorBench()
        let reading = SensorReading.temperature(
            "CPU Temp", 47,
            thresholds: SensorThresholds(upperNonCritical: 80, upperCritical: -1, upperNonRecoverable: -1),
            state: .critical, eventBits: 0x30)
        let assessment = bench.passes(5, reading)
        #expect(assessment.health == .green)
        #expect(assessment.rules == ["sensor.alarm-discounted"])
    }

    @Test func aBitThatItsOwnValueContradictsIsNotRed() {
        var bench = AssessorBench()
        let assessment = bench.passes(3, .temperature("CPU Temp", 45, state: .critical, eventBits: 0x10))
        #expect(assessment.health == .yellow)
        #expect(assessment.rules == ["sensor.contradicted"])
    }

    @Test func theBMCsOwnHysteresisIsNoContradiction() {
        var bench = AssessorBench()
        let assessment = bench.passes(2, .temperature("CPU Temp", 88, state: .critical, eventBits: 0x18))
        #expect(assessment.health == .red)
    }

    @Test func aRailOutsideItsRangeIsRedBothWays() {
        for (value, rule) in [(10.5, "voltage.lower-critical"), (13.3, "voltage.upper-critical")] {
            var bench = AssessorBench()
            let assessment = bench.passes(2, .voltage("P12V", value))
            #expect(assessment.health == .red)
            #expect(assessment.rules == [rule])
        }
        var bench = AssessorBench()
        #expect(bench.passes(2, .voltage("P12V", 14)).findings.first?.consequence == .imminentStop)
    }

    @Test(arguments: ["P_VBAT", "P3V_BAT_SCALED", "SIOC1_RTC_BAT", "BAT", "CMOS Battery"])
    func theClocksBatteryMovesNothing(name: String) {
        var bench = AssessorBench()
        let assessment = bench.passes(2, .voltage(name, 2.2, number: 60))
        #expect(assessment.health == .green)
        #expect(assessment.rules == ["battery.lower-non-recoverable"])
        #expect(assessment.score == HealthScore(points: 98))
    }

    @Test func aSensorOfATypeThatNoRuleKnowsIsListedOnly() {
        var bench = AssessorBench()
        let reading = SensorReading.discrete(
            .other, "Cable/Interconnect", "Riser", bits: 8, words: ["transition to Non-recoverable from less severe"],
            number: 90, state: .critical, eventTypeCode: nil)
        let assessment = bench.passes(2, reading)
        #expect(assessment.rules == ["other.critical"])
        #expect(assessment.health == .green)
    }

    /// What a BMC says of the whole server can be one of two power supplies: avoided, not left.
    @Test func aServerThatCallsItselfNonRecoverableIsYellow() {
        var bench = AssessorBench()
        let reading = SensorReading.discrete(
            .other, "Chassis", "SysHealth_Stat", bits: 8, words: ["transition to Non-recoverable from less severe"],
            number: 90, state: .critical, eventTypeCode: nil)
        let assessment = bench.passes(2, reading)
        #expect(assessment.rules == ["chassis.non-recoverable"])
        #expect(assessment.health == .yellow)
    }

    /// Intel's boards tell a processor's internal error as a state, and reset the node: the log is what is left of it.
    @Test func aCatastrophicErrorIsAnInternalError() {
        var bench = AssessorBench()
        bench.pass()
        let reading = SensorReading.discrete(
            .processor, "Processor", "CATERR", bits: 2, words: ["State Asserted"], number: 0x80, state: .critical,
            eventTypeCode: 0x03)
        let assessment = bench.passes(2, reading)
        #expect(assessment.rules == ["processor.internal-error"])
        #expect(assessment.health == .red)
        var well = reading
        (well.eventBits, well.eventWords, well.state) = (1, ["State Deasserted"], .nominal)
        #expect(bench.passes(5, well).health == .red, "until somebody clears it")
    }
}
