import FoundationEssentials
import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// A node does not get better because its drives cannot be read, or because its daemon starts anew.
@Suite struct UnreadDriveTests {
    private static let failing = MeasurementBench.drive("a", states: [.smartFailed])

    /// Two drives that were read.
    private func bench(_ first: Measurement = MeasurementBench.drive("a")) -> MeasurementBench {
        var bench = MeasurementBench(book: .standard)
        bench.find(first, MeasurementBench.drive("b"))
        bench.passes(3)
        return bench
    }

    private func restart(_ bench: inout MeasurementBench) throws {
        let memory = try JSONDecoder().decode(AssessorMemory.self, from: JSONEncoder().encode(bench.assessor.memory))
        bench.assessor = Assessor(configuration: bench.assessor.configuration, memory: memory)
    }

    @Test(arguments: [ComponentKind.array, .replica], [ReadCondition.refused, .garbled])
    func whatLiesOnDrivesDoesNotHideThatNoneIsRead(kind: ComponentKind, condition: ReadCondition) {
        var bench = bench()
        bench.find(Measurement(component: Component(kind: kind, id: "r0", name: "r0")))
        bench.find(MeasurementBench.drive("a", [], condition: condition))
        #expect(bench.passes(3).health == .green)
        bench.find(MeasurementBench.drive("b", [], condition: condition))
        #expect(bench.pass().health == .green, "one reading may be a glitch")
        #expect(bench.passes(2).health == .yellow)
        #expect(bench.assessment.confirmedRules.contains("drive.none-read"))
        #expect(bench.assessment.senses.map(\.freshness) == [.fresh])
        bench.find(MeasurementBench.drive("new", [], condition: condition))
        #expect(bench.pass().health == .yellow)
        bench.find(MeasurementBench.drive("b"))
        #expect(bench.pass().health == .green)
    }

    /// Its scan is nonsense; or its drives are named, and the right to read them is missing.
    @Test(arguments: [ReadCondition.garbled, .answered])
    func aControllerThatIsHalfSetUpIsNoHealth(condition: ReadCondition) {
        var bench = MeasurementBench(requiredProbes: [], book: .standard)
        bench.find(Measurement(component: Component(kind: .nic, id: "n", name: "n")))
        bench.pass(nextWithin: 3000, probe: "nic")
        bench.found = [:]
        let controller = Component(kind: .storageController, id: "c", name: "c")
        bench.find(Measurement(component: controller, condition: condition))
        bench.find(MeasurementBench.drive("volume", [], condition: .unsupported))
        if condition == .answered { bench.find(MeasurementBench.drive("a", [], condition: .refused)) }
        #expect(bench.passes(3).health == .yellow)
        // And the service is stopped for good.
        bench.clock.advance(by: .seconds(600))
        #expect(bench.assessment.health == .unknown)
        _ = bench.assessor.clear(at: bench.clock.now)
        #expect(bench.assessment.health == .green)
    }

    @Test func aDriveThatDiesDuringABootIsMissedAfterEveryRestart() throws {
        var bench = bench()
        bench.found["a"] = nil
        try restart(&bench)
        try restart(&bench)
        #expect(bench.pass().health == .green, "it may yet spin up")
        #expect(bench.pass().confirmedRules == ["read.part-vanished"])
        try restart(&bench)
        #expect(bench.pass().health == .yellow)
        bench.find(MeasurementBench.drive("a"))
        #expect(bench.pass().findings.isEmpty)
    }

    @Test(arguments: [MeasurementBench.drive("a"), failing])
    func aDriveThatWasReplacedIsClearedAfterOnePass(old: Measurement) throws {
        var bench = bench(old)
        bench.found["a"] = nil
        try restart(&bench)
        bench.pass()
        #expect(bench.assessor.clear(at: bench.clock.now) == .cleared(lifted: [], remaining: []))
        try restart(&bench)
        #expect(bench.passes(3).findings.isEmpty)
    }

    @Test(arguments: [ReadCondition.garbled, .refused, .asleep, .unsupported])
    func aFailingDriveIsNotWellUntilItIsReadAgain(condition: ReadCondition) throws {
        var bench = bench(Self.failing)
        #expect(bench.assessment.health == .red)
        bench.find(MeasurementBench.drive("a", [], condition: condition))
        for _ in 0..<2 {
            try restart(&bench)
            #expect(bench.pass().health == .yellow)
            let evidence = bench.assessment.finding("drive.unread-since-fault")?.evidence.first
            #expect(evidence?.contains("drive.smart-failed") == true)
        }
        bench.find(MeasurementBench.drive("a"))
        #expect(bench.passes(4).findings.isEmpty)
    }

    /// On a drained node the drive of the data carries nothing.
    @Test(arguments: [true, false])
    func anUnusedDriveIsMissedUnlessItWasSeenToGo(wasSeen: Bool) throws {
        var bench = bench()
        bench.use("a", [])
        bench.pass()
        (bench.found["a"], bench.uses) = (nil, [:])
        if wasSeen { bench.pass() }
        try restart(&bench)
        #expect(bench.passes(3).health == (wasSeen ? .green : .yellow))
    }

    @Test func aSpareThatWasReplacedAndSleepsCanBeCleared() throws {
        var bench = bench(Self.failing)
        bench.find(MeasurementBench.drive("a", [], condition: .asleep))
        try restart(&bench)
        #expect(bench.pass().health == .yellow)
        _ = bench.assessor.clear(at: bench.clock.now)
        #expect(bench.pass().health == .green)
    }

    @Test func aDriveWhoseIDHasChangedIsKnownByItsSerialNumber() throws {
        var bench = bench(MeasurementBench.drive("a", serial: "S1"))
        bench.found["a"] = MeasurementBench.drive("c", serial: "S1")
        try restart(&bench)
        #expect(bench.passes(3).findings.isEmpty)
    }

    @Test func manyDrivesLeaveRoomInTheStateAndTheFailingOneIsKept() throws {
        var bench = bench(Self.failing)
        for number in 0..<500 { bench.find(MeasurementBench.drive(String(repeating: "0", count: number + 1))) }
        bench.pass()
        #expect(try JSONEncoder().encode(bench.assessor.memory).count < 16 * 1024)
        #expect(bench.assessor.memory.drives?.first?.name == "a")
    }
}
