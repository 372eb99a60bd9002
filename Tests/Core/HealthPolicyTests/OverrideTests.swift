import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

extension AssessorBench {
    @discardableResult
    fileprivate mutating func set(_ component: String?, rule: String? = nil, _ effect: HealthOverride.Effect)
        -> Assessment
    {
        assessor.setOverrides([HealthOverride(component: component, rule: rule, effect: effect, reason: "test")])
        return assessment
    }

    fileprivate var use: OverrideUse? { OverrideUse.all(in: assessor, at: clock.now).first }
}

@Suite struct OverrideTests {
    @Test(arguments: [
        ("fan*", "FAN 1", true), ("FAN", "FAN 1", false), ("*1", "FAN 11", true), ("*1", "FAN 12", false),
        ("FAN ?", "FAN 12", false), ("FAN[4-6A]", "FAN5", true), ("FAN[!4-6]", "FAN5", false), ("a[", "A[", true),
        ("DIMM [A1]", "DIMM [A1]", true), ("[9-1]", "5", false), ("3.3V", "3x3V", false), ("*a*b*", "xaxxb", true),
        ("L?fter*", "LÜFTER 1", true), ("a\\*", "a\\b", true), ("*", ".a/b", true),
    ])
    func glob(pattern: String, name: String, matches: Bool) { #expect(NamePattern(pattern).matches(name) == matches) }

    @Test func anActiveFindingIsIgnoredCappedAndRestored() {
        var bench = AssessorBench()
        bench.passes(2, .temperature("CPU Temp", 95))
        #expect(bench.set("CPU*", .ignore).score?.points == 100)
        #expect(bench.use?.findings == ["temperature.upper-critical/temperature/CPU Temp#1"])
        #expect(bench.set("CPU Temp#1", .cap(severity: .degraded)).score?.points == 85)
        #expect(bench.set("CPU Temp", .cap(severity: .advisory)).health == .green)
        #expect(bench.set("CPU Temp", rule: "fan.*", .ignore).health == .red)
        #expect(bench.set("DIMM Temp", .ignore).health == .red)
    }

    @Test(arguments: [HealthOverride.Effect.ignore, .cap(severity: .advisory)])
    func anOverriddenRuleHidesNoMilderOne(effect: HealthOverride.Effect) {
        var bench = AssessorBench()
        bench.passes(2, .temperature("CPU Temp", 105))
        #expect(bench.set(nil, rule: "*non-recoverable", effect).rules.first == "temperature.upper-critical")
    }

    @Test func aLatchIsHiddenAndKept() {
        var bench = AssessorBench()
        bench.pass(status: .status(.first))
        bench.pass(entries: [.uncorrectableMemoryError(1)], status: .status(.appended))
        #expect(bench.set(nil, rule: "memory.*", .ignore).health == .green)
        #expect(bench.look(entries: [.uncorrectableMemoryError(2)], status: .status(.appended)).health == .green)
        #expect(bench.set(nil, rule: "memory.*", .cap(severity: .failing)).findings.map(\.consequence) == [.none])
        bench.assessor.setOverrides([])
        #expect(bench.assessment.findings.map(\.consequence) == [.corruptsData])
    }

    @Test(arguments: [HealthOverride.Effect.ignore, .cap(severity: .degraded)])
    func anOverriddenPartCountsAsWorkingInItsGroup(effect: HealthOverride.Effect) {
        var fans = AssessorBench()
        fans.pass()
        var supplies = AssessorBench()
        #expect(fans.passes(2, .fan("FAN 1", 0), .fan("FAN 2", 0, number: 5)).health == .red)
        #expect(fans.set("FAN 2", effect).health == .yellow)
        #expect(
            supplies.passes(2, .powerSupply("PSU1 Status", bits: 2), .powerSupply("PSU2 Status", bits: 3, number: 9))
                .health == .red)
        #expect(supplies.set("PSU1*", effect).health == .yellow)
    }

    @Test func ignoredSensorsDoNotDiscreditTheBMC() {
        var bench = AssessorBench()
        bench.sensors += (1...9).map { .temperature("AUX \($0)", 255, number: 50 + $0) }
        #expect(bench.passes(2).health == .unknown)
        #expect(bench.set(nil, rule: "bmc.*", .ignore).rules == ["bmc.implausible"])
        bench.set("AUX *", .ignore)
        #expect(bench.passes(2).score?.points == 100)
    }

    @Test func thresholdsReplaceThoseOfTheBMC() {
        var bench = AssessorBench()
        bench.passes(2, .temperature("CPU Temp", 101))
        #expect(bench.set("CPU Temp", .thresholds(values: ["upper_critical": 95])).health == .red)
        #expect(bench.set("CPU Temp", .thresholds(values: ["upper_critical": 102])).health == .yellow)
        #expect(bench.passes(3).rules == ["temperature.upper-non-critical"])
        #expect(bench.passes(2, .temperature("CPU Temp", 103)).health == .red)
        bench.set("CPU Temp", .thresholds(values: ["upper_critical": 60]))
        #expect(bench.passes(5, .temperature("CPU Temp", 65)).rules == ["temperature.upper-critical"])
    }

    @Test func aSlowFanIsAcceptedAndAStoppedOneIsNot() {
        var bench = AssessorBench()
        bench.set("FAN ?", .thresholds(values: ["lower_non_critical": 150]))
        #expect(bench.passes(3, .fan("FAN 1", 250)).findings.isEmpty)
        #expect(bench.passes(2, .fan("FAN 1", 0)).health == .yellow)
    }

    @Test(arguments: [HealthOverride.Effect.ignore, .thresholds(values: ["upper_critical": 95])])
    func hwmonIsOverriddenToo(effect: HealthOverride.Effect) {
        var bench = AssessorBench()
        let feature = HwmonFeature(
            chip: "lm90-i2c-0-4c", kind: .temperature, index: 1, label: nil,
            values: ["input": 88, "crit": 85, "crit_alarm": 1])
        func health() -> NodeHealth {
            for _ in 1...4 {
                bench.pass()
                var report = bench.builder.report(at: bench.clock.now, sensors: [])
                (report.probe, report.readings) = ("sensors", [.measurement(feature.measurement)])
                bench.assessor.received(report, at: bench.clock.now)
            }
            return bench.assessment.health
        }
        #expect(health() == .red)
        bench.set("lm90* temp1", effect)
        #expect(health() == .green)
    }

    @Test func anOverrideThatMatchesNothingSaysWhy() {
        var bench = AssessorBench()
        bench.pass()
        #expect(bench.set("Inlet*", .ignore).monitoredEnvironment == nil)
        #expect(bench.use?.components == ["Inlet Temp"] && bench.use?.mismatch == nil)
        bench.set("FAN 9", .ignore)
        #expect(bench.use?.mismatch == "no probe has reported such a component")
        bench.set("PSU1 Status", .thresholds(values: ["upper_critical": 1]))
        #expect(bench.use?.mismatch == "no probe has reported such a sensor with a numeric value")
        for rule in ["fan.slwo", "fencing.*"] {
            bench.set(nil, rule: rule, .ignore)
            #expect(bench.use?.mismatch == "no rule that can be overridden has such an id")
        }
    }
}
