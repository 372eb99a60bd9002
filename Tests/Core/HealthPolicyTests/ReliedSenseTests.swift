import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

/// A node of which less is known than before is not healthy for that.
@Suite struct ReliedSenseTests {
    private static func configuration(optional: Set<String> = []) -> AssessorConfiguration {
        AssessorConfiguration(optionalProbes: optional, readingTimeToLive: .seconds(10))
    }

    private static let link = Measurement(
        component: Component(kind: .nic, id: "a", name: "a"),
        quantities: [Quantity(.linkSpeed, 1000, .megabitsPerSecond)])

    private static func report(_ probe: String, at now: MonotonicInstant, _ readings: [Reading]) -> ProbeReport {
        ProbeReport(
            probe: probe, source: "s", sequence: 1, observedAt: now, wallTime: 0, durationMilliseconds: 0,
            outcome: .complete, readings: readings)
    }

    /// A green node whose link sense told something once.
    private func bench(optional: Set<String> = [], probe: String = "nic", readings: [Reading]? = nil) -> AssessorBench {
        var bench = AssessorBench(configuration: Self.configuration(optional: optional))
        bench.pass()
        bench.assessor.received(
            Self.report(probe, at: bench.clock.now, readings ?? [.measurement(Self.link)]), at: bench.clock.now)
        return bench
    }

    @Test func aSenseThatToldSomethingOnceIsMissedWhenItFallsSilent() {
        var bench = bench()
        #expect(bench.pass().health == .green)
        #expect(bench.passes(10).health == .unknown)
        #expect(bench.assessment.senses.first { $0.probe == "nic" }?.freshness == .stale)
        bench.assessor.received(
            Self.report("nic", at: bench.clock.now, [.measurement(Self.link)]), at: bench.clock.now)
        #expect(bench.assessment.health == .green)
    }

    @Test func itIsStillMissedAfterARestartOfTheDaemon() {
        let relied = bench().assessor.relied
        #expect(relied == ["bmc", "nic"])
        var bench = AssessorBench(configuration: Self.configuration())
        bench.assessor = Assessor(configuration: Self.configuration(), relied: relied)
        #expect(bench.pass().health == .unknown)
        #expect(bench.assessment.senses.map(\.freshness) == [.fresh, .never])
    }

    /// A fault that is seen is acted upon, whatever else cannot be told.
    @Test func aMissingSenseDoesNotHideARedOne() {
        var bench = bench()
        bench.passes(11)
        #expect(bench.passes(3, .temperature("CPU Temp", 95)).health == .red)
    }

    @Test func aPersonSaysThatItWasTakenAway() {
        var bench = bench()
        #expect(bench.passes(11).health == .unknown)
        #expect(bench.assessor.clear(at: bench.clock.now) == .cleared(lifted: ["the silent probe nic"], remaining: []))
        #expect(bench.pass().health == .green)
        #expect(bench.assessor.relied == ["bmc"])
        #expect(bench.assessment.senses.map(\.probe) == ["bmc"])
    }

    /// The BMC is required: nobody clears blind.
    @Test func aRequiredSenseIsNotForgotten() {
        var bench = bench()
        bench.clock.advance(by: .seconds(11))
        guard case .refused = bench.assessor.clear(at: bench.clock.now) else {
            Issue.record("cleared blind")
            return
        }
        #expect(bench.assessor.relied == ["bmc", "nic"])
    }

    /// A start beside an installed disk service.
    private func start(_ memory: AssessorMemory = AssessorMemory()) -> AssessorBench {
        var bench = AssessorBench(configuration: Self.configuration())
        bench.assessor = Assessor(configuration: Self.configuration(), memory: memory.awaiting(["disk"]))
        bench.pass()
        return bench
    }

    @Test func aServiceThatNeverStartedIsMissedUntilAPersonLetsItGo() {
        var bench = start(start().assessor.memory)
        #expect(bench.pass().health == .unknown)
        #expect(bench.assessment.senses.last?.message?.hasPrefix("The disk probe has not reported yet.") == true)
        #expect(bench.assessor.clear(at: bench.clock.now) == .cleared(lifted: ["the silent probe disk"], remaining: []))
        #expect(start(bench.assessor.memory).assessment.health == .green)
    }

    @Test func aLookThatDidNotReachEveryDriveEndsNoWait() {
        var bench = start()
        var report = Self.report("disk", at: bench.clock.now, [])
        report.outcome = ProbeOutcome(status: .partial, code: "timeout", message: "2 of 3 drives were not reached.")
        bench.assessor.received(report, at: bench.clock.now)
        #expect(bench.pass().health == .unknown)
        // Nor does the answer to an event.
        report = Self.report("disk", at: bench.clock.now, [])
        report.sweep = false
        bench.assessor.received(report, at: bench.clock.now)
        #expect(bench.pass().health == .unknown)
    }

    @Test(arguments: [ReadCondition.refused, .silent, .garbled])
    func aLookAtWhichNoDriveCouldBeReadEndsNoWait(condition: ReadCondition) {
        var bench = start()
        let drive = MeasurementBench.drive("a", [], condition: condition)
        bench.assessor.received(Self.report("disk", at: bench.clock.now, [.measurement(drive)]), at: bench.clock.now)
        #expect(bench.pass().health == .unknown)
        _ = bench.assessor.clear(at: bench.clock.now)
        #expect(bench.pass().health == .green)
    }

    /// What the kernel builds on drives says nothing of their health.
    @Test(arguments: [ComponentKind.array, .replica], [false, true])
    func whatLiesOnUnreadableDrivesEndsNoWait(kind: ComponentKind, isOneRead: Bool) {
        var bench = start()
        let layer = Measurement(component: Component(kind: kind, id: "r0", name: "r0"))
        let drives = [MeasurementBench.drive("a", [], condition: .refused), MeasurementBench.drive("b")]
        let readings = ([layer] + drives.prefix(isOneRead ? 2 : 1)).map(Reading.measurement)
        bench.assessor.received(Self.report("disk", at: bench.clock.now, readings), at: bench.clock.now)
        #expect(bench.pass().health == (isOneRead ? .green : .unknown))
        // Who does without the drives still needs the replica's state for a move.
        _ = bench.assessor.clear(at: bench.clock.now)
        bench.assessor.received(Self.report("disk", at: bench.clock.now, readings), at: bench.clock.now)
        #expect(bench.pass().health == .green)
        #expect(bench.assessment.senses.map(\.freshness) == [.fresh, .fresh])
    }

    /// A RAID controller as the package finds it (docs/guide/install.md), and a DRBD that cannot be asked (docs/reference/probes/disk.md).
    @Test(arguments: [(ComponentKind.storageController, NodeHealth.yellow), (.replica, .green)])
    func whatIsNoDriveAndRefusesHasItsFindingAndEndsTheWait(kind: ComponentKind, health: NodeHealth) {
        var bench = start()
        let refusing = Measurement(component: Component(kind: kind, id: "c", name: "c"), condition: .refused)
        let readings = [refusing, MeasurementBench.drive("a", [], condition: .unsupported)].map(Reading.measurement)
        for _ in 0..<5 {
            bench.assessor.received(Self.report("disk", at: bench.clock.now, readings), at: bench.clock.now)
            bench.pass()
        }
        #expect(bench.assessment.health == health)
        #expect(bench.assessment.findings.count == 1)
    }

    @Test func aReportThatContradictsItselfEndsNoWait() {
        var bench = start()
        let readings = [MeasurementBench.drive("a"), MeasurementBench.drive("a", [], condition: .asleep)]
        bench.assessor.received(
            Self.report("disk", at: bench.clock.now, readings.map(Reading.measurement)), at: bench.clock.now)
        #expect(bench.pass().health == .unknown)
    }

    @Test(arguments: [ReadCondition.unsupported, .answered])
    func oneLookEndsTheWaitAlsoAfterARestart(condition: ReadCondition) throws {
        let kept = try JSONEncoder().encode(start().assessor.memory)
        var bench = start(try JSONDecoder().decode(AssessorMemory.self, from: kept))
        var failure = Self.report("disk", at: bench.clock.now, [])
        failure.outcome = ProbeOutcome(status: .failed, code: "timeout", message: "Too late.")
        bench.assessor.received(failure, at: bench.clock.now)
        #expect(bench.pass().health == .unknown)
        let drive =
            condition == .answered ? MeasurementBench.drive("a") : MeasurementBench.drive("a", [], condition: condition)
        bench.assessor.received(Self.report("disk", at: bench.clock.now, [.measurement(drive)]), at: bench.clock.now)
        #expect(bench.pass().health == .green)
        #expect(bench.assessor.relied.contains("disk") == (condition == .answered))
    }

    @Test func anOptionalSenseAndASenseWithNothingToSayAreNotReliedOn() {
        #expect(bench(optional: ["nic"]).assessor.relied == ["bmc"])
        #expect(bench(readings: []).assessor.relied == ["bmc"])
    }
}
