import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// A finding ends when what raised it is well again, also on a part that has not everything which its row asks for.
@Suite struct RepertoireTests {
    private var bench = AssessorBench()

    /// The rules that are found after so many readings, ten seconds apart.
    private mutating func rules(after count: Int = 4, of measurement: Measurement) -> [String] {
        for _ in 0..<count {
            bench.clock.advance(by: .seconds(10))
            let now = bench.clock.now
            bench.assessor.received(
                ProbeReport(
                    probe: "sensors", source: "hwmon", sequence: 1, observedAt: now, wallTime: 0,
                    durationMilliseconds: 1, outcome: .complete, readings: [.measurement(measurement)]), at: now)
        }
        return bench.assessor.assess(at: bench.clock.now).findings.map(\.rule)
    }

    private func chip(_ kind: HwmonFeature.Kind, _ values: [String: Double]) -> Measurement {
        HwmonFeature(chip: "lm75-i2c-1-48", kind: kind, index: 1, values: values).measurement
    }

    @Test mutating func aChipWithOneLimitCoolsDown() {
        #expect(rules(of: chip(.temperature, ["input": 90, "max": 80])) == ["hwmon.temperature-high"])
        #expect(rules(of: chip(.temperature, ["input": 79, "max": 80])) == ["hwmon.temperature-high"])
        #expect(rules(of: chip(.temperature, ["input": 26, "max": 80])).isEmpty)
    }

    @Test mutating func aFanWithOneLimitTurnsAgain() {
        #expect(rules(of: chip(.fan, ["input": 400, "min": 1000])) == ["hwmon.fan-slow"])
        #expect(rules(of: chip(.fan, ["input": 4000, "min": 1000])).isEmpty)
    }

    @Test mutating func aLimitThatGoesEndsNothing() {
        #expect(rules(of: chip(.temperature, ["input": 90, "max": 80])) == ["hwmon.temperature-high"])
        #expect(rules(of: chip(.temperature, ["input": 90])) == ["hwmon.temperature-high"])
    }

    @Test mutating func aLinkOutsideOfABondStopsFlapping() {
        func link(changes: Double) -> Measurement {
            Measurement(
                component: Component(kind: .nic, id: "eth0", name: "eth0"),
                quantities: [
                    Quantity(.carrierChanges, changes, .count, kind: .counter),
                    Quantity(.receivedPackets, 1000, .count, kind: .counter),
                ], states: [.carrierUp])
        }
        #expect(rules(of: link(changes: 1)).isEmpty)
        #expect(rules(of: link(changes: 21)) == ["link.flapping"])
        #expect(rules(after: 800, of: link(changes: 21)).isEmpty)
    }
}
