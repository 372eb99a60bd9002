import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

@Suite struct ComponentReadingTests {
    private func sensor(_ value: Double, _ unit: SensorUnit = .celsius, critical: Double = 90) -> SensorReading {
        SensorReading(
            component: Component(kind: .temperature, id: "PCH#99", name: "PCH"), recordID: 99, sensorNumber: 99,
            name: "PCH",
            sensorType: "Temperature", entity: nil, state: .nominal, value: value, unit: unit, eventBits: 0,
            eventWords: [],
            thresholds: SensorThresholds(upperCritical: critical, upperNonRecoverable: 0))
    }

    private func reading(_ bench: AssessorBench) throws -> ComponentReading {
        try #require(bench.assessor.readings(at: bench.clock.now).first { $0.component.name == "PCH" })
    }

    @Test func theVerdictFollowsConfirmation() throws {
        var bench = AssessorBench()
        for (value, verdict) in [(50.0, Verdict.healthy), (95, .unknown), (96, .failing)] {
            bench.pass(sensor(value))
            #expect(try reading(bench).verdict == verdict)
            #expect(try reading(bench).values.map(\.value) == [value])
        }
        #expect(try reading(bench).findings.map(\.rule) == ["temperature.upper-critical"])
    }

    @Test func anImplausibleOrSilentSensorKeepsItsLastValueAndIsNotFresh() throws {
        var bench = AssessorBench()
        bench.pass(sensor(50))
        bench.pass(sensor(255))
        #expect(try reading(bench).values.map(\.value) == [50])
        #expect(try !reading(bench).isFresh)
        bench.pass(sensor(51))
        #expect(try reading(bench).isFresh)
        _ = bench.clock.advance(by: .seconds(60))
        #expect(try reading(bench).verdict == .unknown)
    }

    @Test func thresholdsAreThoseInForceInCelsius() throws {
        var bench = AssessorBench()
        bench.pass(sensor(122, .fahrenheit, critical: 194))
        #expect(try reading(bench).values.first?.value == 50)
        #expect(try reading(bench).values.first?.thresholds == SensorThresholds(upperCritical: 90))
        bench.assessor.setOverrides([
            HealthOverride(component: "PCH", effect: .thresholds(values: ["upper_critical": 212]), reason: "test")
        ])
        #expect(try reading(bench).values.first?.thresholds == SensorThresholds(upperCritical: 100))
    }

    @Test func aMeasurementListsItsFiniteQuantitiesAndStates() throws {
        var bench = MeasurementBench()
        let heat = Quantity(.temperature, 35, .celsius, limits: QuantityLimits(upperWarning: 60))
        bench.find(
            MeasurementBench.drive("sda", [heat, Quantity(.pendingSectors, .nan, .count)], states: [.smartPassed]))
        bench.pass()
        let drive = try #require(bench.assessor.readings(at: bench.clock.now).first)
        #expect(drive.probe == "disk" && drive.verdict == .healthy && drive.states == ["smart-passed"])
        #expect(drive.values.map(\.thresholds) == [SensorThresholds(upperNonCritical: 60)])
    }
}
