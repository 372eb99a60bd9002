import HealthModel
import LinuxAccess
import ProbeRuntime
import Testing

@testable import DiskProbe

extension DiskSenseTests {
    /// Else the drives are never read together again, and without a full pass the sense is not believed after an hour.
    @Test func aDriveThatIsReadOutOfStepDoesNotEndTheFullPasses() async throws {
        let fixture = try server()
        let (reader, clock) = (FakeReader(), HandClock())
        let sense = sense(fixture, reader, clock: clock)
        _ = await sense.read(.sweep)
        clock.advance(100)
        #expect(await sense.read(.devices(["sda"])).sweep == false)
        var sweeps = 0
        for _ in 0..<240 {
            clock.advance(30)
            if await sense.read(.due).sweep { sweeps += 1 }
        }
        #expect(sweeps >= 12, "in two hours")
    }

    @Test func aDriveThatIsSlowGetsAllItsTimeNowAndThen() async throws {
        let fixture = try server()
        let (reader, clock) = (FakeReader(), HandClock())
        reader.set("serial-SDA", .silent(isStuck: false))
        let sense = sense(fixture, reader, clock: clock)
        _ = await sense.read(.sweep)
        for _ in 0..<6 {
            clock.advance(60)
            _ = await sense.read(.due)
        }
        let deadlines = reader.calls.filter { $0.device == "serial-SDA" }.map(\.deadline)
        #expect(deadlines == [20, 5, 5, 20, 5, 5, 20].map { .seconds($0) })
    }

    /// A link reset takes a drive away and gives it back under another name: the mount still stands on what went.
    @Test func aDriveThatComesBackUnderAnotherNameIsStillLostToItsMount() async throws {
        let fixture = try FixtureTree()
        try fixture.scsiDisk("sda", host: 1, number: "8:0", serial: "A")
        try fixture.put("/proc/self/mountinfo", "25 1 8:0 / /srv rw - xfs /dev/sda rw\n")
        let sense = sense(fixture, FakeReader())
        #expect(await sense.read(.sweep).measurement("serial-A")?.states == [.smartPassed])
        try pull("sda", host: 1, from: fixture)
        #expect(await sense.read(.devices(["sda"])).measurement("serial-A")?.states == [.removed])
        try fixture.scsiDisk("sdd", host: 1, number: "8:48", serial: "A")
        #expect(await sense.read(.devices(["sdd"])).measurement("serial-A")?.states == [.removed])
        try fixture.put("/proc/self/mountinfo", "26 1 8:48 / /srv rw - xfs /dev/sdd rw\n")
        #expect(await sense.read(.due).measurement("serial-A")?.states == [.smartPassed])
    }

    @Test(arguments: [SenseRequest.sweep, .devices(["sdc"])])
    func aPulledDriveIsToldWhileAnotherHangs(first: SenseRequest) async throws {
        let fixture = try server()
        let (begun, begin) = AsyncStream.makeStream(of: Void.self)
        let (hang, end) = AsyncStream.makeStream(of: Void.self)
        let well = try ChildAnswer.document(FakeReader.measurement())
        let reader = OwnProgramReader { arguments, _, _ in
            guard arguments.contains("/dev/sdc") else { return (.exited(code: 0, output: well), "") }
            begin.finish()
            for await _ in hang {}
            return (.silent(isStuck: false), "")
        }
        let clock = HandClock()
        let sense = DiskSense(
            configuration: DiskConfiguration(tree: fixture.tree), reader: reader, smartctl: nil, eventPatience: .zero,
            clock: { clock.now }, devices: { [] })
        async let hurried = sense.read(first)
        for await _ in begun {}
        try pull("sda", host: 1, from: fixture)
        if first == .sweep { await sense.hurry() }
        #expect(await !hurried.sweep)
        #expect(await sense.read(.devices(["sda", "sdb"])).drives.map(\.states) == [[.removed]])
        end.finish()
        let rest = await sense.read(.due)
        #expect(rest.sweep && rest.measurement("serial-SDC")?.condition == .silent)
        #expect(rest.drives.filter { $0.says(.smartPassed) }.map(\.component.id) == ["serial-SDB"])
        // What it said may be older than its event.
        clock.advance(60)
        #expect(await sense.read(.due).measurement("serial-SDB") != nil)
    }

    @Test func aDriveThatWasLeftAsleepIsReadWhenItIsSeenAtWork() async throws {
        let (fixture, reader, clock) = (try server(), FakeReader(), HandClock())
        try reader.set("serial-SDA", Measurement(component: FakeReader.measurement().component, condition: .asleep))
        try fixture.put("/sys/class/block/sda/stat", "1 0 8 0 5 0 16 0 0 0 0\n")
        let sense = sense(fixture, reader, clock: clock)
        _ = await sense.read(.sweep)
        reader.forget()
        clock.advance(30)
        _ = await sense.read(.due)
        try fixture.put("/sys/class/block/sda/stat", "2 0 16 0 5 0 16 0 0 0 0\n")
        _ = await sense.read(.devices(["drbd"]))
        _ = await sense.read(.due)
        #expect(reader.calls.map(\.arguments) == [["disk", "--read-device", "/dev/sda"]])
    }

    /// As the service runs it, with an executor that it prefers: then a round can end just before its pass begins to wait.
    @Test func noPassWaitsForARoundThatHasEnded() async throws {
        let fixture = try FixtureTree()
        try fixture.scsiDisk("sda", host: 1, number: "8:0", serial: "A")
        let limits = SenseLimits(shortest: .seconds(1), longest: .seconds(1), deadline: .seconds(30))
        let runner = SenseRunner(sense(fixture, FakeReader()), limits: limits)
        for _ in 0..<500 { try #require(await runner.once().outcome == .complete) }
    }
}
