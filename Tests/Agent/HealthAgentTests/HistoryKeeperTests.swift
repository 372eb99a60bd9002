import AgentAPI
import AgentConfiguration
import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import History
import LinuxAccess
import Logging
import PolicyConfiguration
import Replay
import Synchronization
import Testing

/// From the daemon's loop into a file, and from the file through `forewarn replay`.
@Suite struct HistoryKeeperTests {
    /// A loop with the real assessor, on a sensor that a test heats.
    struct Stand {
        let clock = ManualClock()
        let cluster: SimulatedCluster
        let inbox: HistoryInbox
        let loop: AgentRuntime
        let keeper: HistoryKeeper

        init(directory: String, configuration: Configuration) async {
            cluster = SimulatedCluster(clock)
            let assessor = AssessorConfiguration(configuration)
            inbox = HistoryInbox(assessor: assessor)
            var settings = AgentSettings(configuration)
            settings.node = "a"
            loop = await AgentRuntime(
                settings: settings, time: clock.time,
                actuators: Actuators(hand: cluster, voice: cluster, fencer: cluster), store: MemoryStore(),
                journal: MemoryJournal(), logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
                history: inbox
            ) { Assessor(configuration: assessor, memory: $0) }
            keeper = HistoryKeeper(
                loop: loop, inbox: inbox, signal: WakeSignal(),
                writer: HistoryWriter(directory: directory, limit: 16 << 20))
            await loop.send(.started)
        }

        func pass(_ rounds: Int, celsius: Double) async {
            for _ in 0..<rounds {
                clock.advance(.seconds(5))
                let now = clock.now
                await loop.send(
                    .report(
                        ProbeReport(
                            probe: "bmc", source: "/dev/ipmi0", sequence: UInt64(now.nanoseconds / 1_000_000_000),
                            observedAt: now.advanced(by: .milliseconds(-20)), wallTime: 1, durationMilliseconds: 7,
                            outcome: .complete,
                            readings: [Self.sensor("CPU", celsius), Self.sensor("Board", 30)])))
                await loop.beat()
                await loop.wake()
                clock.advance(.milliseconds(500))
                await loop.wake()
                await keeper.write()
            }
        }

        static func sensor(_ name: String, _ celsius: Double) -> Reading {
            .sensor(
                SensorReading(
                    component: Component(kind: .temperature, id: name, name: name), recordID: 1, sensorNumber: 1,
                    name: name, sensorType: "Temperature", entity: nil,
                    state: celsius > 90 ? .critical : .nominal, value: celsius, unit: .celsius,
                    eventBits: celsius > 90 ? 0x200 : 0, eventWords: [],
                    thresholds: SensorThresholds(upperNonCritical: 80, upperCritical: 90), eventTypeCode: 1))
        }
    }

    static let shipped = "[policy]\nmode = \"act\"\nmove_interval = \"10m\"\nrecovery_dwell = \"2m\"\n"

    /// A pass of health, an evacuation, recovery.
    static func story(in directory: String) async throws -> Stand {
        let stand = await Stand(directory: directory, configuration: try Configuration.parse(shipped, file: "x"))
        await stand.pass(10, celsius: 40)
        await stand.pass(10, celsius: 95)
        #expect(stand.cluster.service == "b")
        await stand.pass(60, celsius: 40)
        return stand
    }

    static func replay(
        _ path: String, _ configuration: String?, _ directory: String, _ format: ReplayRun.Format = .text
    ) throws -> (outcome: ReplayOutcome, lines: [String], complaints: [String]) {
        let file = "\(directory)/forewarn.toml"
        if let configuration {
            try PrivateFile.replace(file, with: Array(configuration.utf8))
        }
        let lines = Mutex<[String]>([])
        let complaints = Mutex<[String]>([])
        let run = ReplayRun(paths: [path], configurationPath: file, format: format) { line in
            lines.withLock { $0.append(line) }
        } complain: { line in
            complaints.withLock { $0.append(line) }
        }
        let outcome = run.run()
        return (outcome, lines.withLock { $0 }, complaints.withLock { $0 })
    }

    @Test func whatTheDaemonRecordedReplaysWithoutADifference() async throws {
        let directory = try TemporaryDirectory()
        _ = try await Self.story(in: directory.path)
        let answer = try Self.replay(directory.path, Self.shipped, directory.path)
        #expect(answer.outcome == .same, "\(answer)")
        #expect(
            answer.lines.contains { $0.contains("decided  announce, wants evacuate for temperature.upper-critical") })
        let summary = Array(answer.lines.suffix(2))
        #expect(summary[1].contains("80 reports, 1 starts, 0 gaps") && summary[1].hasSuffix(" 0 differences"))
        #expect(summary[0].hasPrefix("a, 2023-11-14T23:13:20Z to 2023-11-14T"), "\(answer.lines)")
        let json = try Self.replay(directory.path, Self.shipped, directory.path, .json)
        #expect(json.lines.last?.contains("\"kind\":\"summary\"") == true, "\(json.lines)")
    }

    @Test(arguments: [
        ("upper_critical = 99", "was red, would be yellow for temperature.upper-non-critical/temperature/CPU"),
        ("ignore = true", "was red, would be green"),
        ("upper_critical = 35", "was green, would be red for temperature.upper-critical/temperature/CPU"),
    ])
    func anOverrideShowsWhereHealthWouldDiffer(effect: String, difference: String) async throws {
        let directory = try TemporaryDirectory()
        _ = try await Self.story(in: directory.path)
        let changed: String = Self.shipped + "[[override]]\ncomponent = 'CPU'\n\(effect)\nreason = 'trial'\n"
        let answer = try Self.replay(directory.path, changed, directory.path)
        #expect(answer.outcome == .differs)
        #expect(answer.lines.contains { $0.hasSuffix("DIFFERS  \(difference)") }, "\(answer.lines)")
        #expect(answer.lines.contains { $0.hasPrefix("  overrides = ") })
    }

    @Test func commandsAboutOnePartAreReplayed() async throws {
        let directory = try TemporaryDirectory()
        let stand = await Stand(
            directory: directory.path, configuration: try Configuration.parse(Self.shipped, file: "x"))
        let (worn, other) = (
            Component(kind: .drive, id: "1", name: "sda"), Component(kind: .drive, id: "2", name: "sdb")
        )
        func health(after command: OperatorCommand? = nil, with drives: [Component]) async -> NodeHealth {
            if let command { await stand.loop.send(.command(1, command)) }
            for _ in 0..<5 {
                let now: MonotonicInstant = stand.clock.now
                let readings: [Reading] = drives.map {
                    let sectors = Quantity(.reallocatedSectors, $0 == worn ? 120 : 0, .count, kind: .counter)
                    return .measurement(Measurement(component: $0, quantities: [sectors]))
                }
                await stand.loop.send(
                    .report(
                        ProbeReport(
                            probe: "disk", source: "drives", sequence: UInt64(now.nanoseconds), observedAt: now,
                            wallTime: 1, durationMilliseconds: 1, outcome: .complete, readings: readings, sweep: true)))
                await stand.pass(1, celsius: 40)
            }
            return await stand.loop.status().health
        }
        #expect(await health(with: [worn, other]) != .green)
        #expect(await health(after: .acknowledge(component: "sda"), with: [worn, other]) == .green)
        #expect(await health(after: .revokeAcknowledgement([worn]), with: [worn, other]) != .green)
        #expect(await health(with: [other]) != .green)
        #expect(await health(after: .clearParts([worn]), with: [other]) == .green)
        let answer = try Self.replay(directory.path, Self.shipped, directory.path)
        #expect(answer.outcome == .same, "\(answer)")
    }

    /// No step of the engine runs there.
    @Test func aStandaloneServerIsComparedToo() async throws {
        let directory = try TemporaryDirectory()
        let text: String = "[node]\nstandalone = true\n"
        let stand = await Stand(directory: directory.path, configuration: try Configuration.parse(text, file: "x"))
        await stand.pass(10, celsius: 95)
        #expect(try Self.replay(directory.path, text, directory.path).outcome == .same)
        let ignoring: String = text + "[[override]]\ncomponent = 'CPU'\nignore = true\nreason = 'trial'\n"
        #expect(try Self.replay(directory.path, ignoring, directory.path).outcome == .differs)
    }

    /// The oldest file is gone, or something was lost: from the next chapter on, and once the assessor knows what the
    /// recorded one knew, health is compared again.
    @Test func fromAChapterInTheMiddleNothingDiffersEither() async throws {
        let directory = try TemporaryDirectory()
        let configuration = try Configuration.parse(Self.shipped, file: "x")
        let stand = await Stand(directory: directory.path, configuration: configuration)
        await stand.pass(10, celsius: 40)
        stand.inbox.askForChapter()
        await stand.pass(5, celsius: 40)
        await stand.pass(10, celsius: 95)
        stand.inbox.askForChapter()
        await stand.pass(60, celsius: 40)
        #expect(stand.cluster.service == "b")
        var entries: [HistoryEntry] = []
        var reader = HistoryReader()
        for file in try HistoryReader.files(at: directory.path) {
            try reader.read(file: file) { if case .entry(let entry) = $0 { entries.append(entry) } }
        }
        let chapters = entries.indices.filter { if case .chapter = entries[$0].event { true } else { false } }
        #expect(chapters.count == 3)
        for begin in chapters {
            var replayer = Replayer(AssessorConfiguration(configuration))
            let results = entries[begin...].compactMap { replayer.take($0) }
            #expect(replayer.summary.differences == 0 && replayer.summary.assessments > 0, "\(results)")
            #expect((replayer.summary.unheard > 0) == (begin != 0))
        }
        // A gap in the middle: what lies between it and the chapter behind it is not compared.
        entries.insert(HistoryEntry(at: entries[20].at, event: .lost(5)), at: 20)
        var replayer = Replayer(AssessorConfiguration(configuration))
        for entry in entries { _ = replayer.take(entry) }
        #expect(replayer.summary.gaps == 1 && replayer.summary.assessments > 0 && replayer.summary.differences == 0)
    }

    @Test func whatIsNoHistoryIsRefused() throws {
        let directory = try TemporaryDirectory()
        try PrivateFile.replace("\(directory.path)/journal", with: Array("{\"kind\":\"start\"}\n".utf8))
        for path in [directory.path, "\(directory.path)/journal", "\(directory.path)/nothing"] {
            let answer = try Self.replay(path, Self.shipped, directory.path)
            #expect(answer.outcome == .notAHistory && answer.complaints.count == 1, "\(path): \(answer)")
        }
        let wrong = try Self.replay(directory.path, "[policy]\nscore_margin = \"x\"\n", directory.path)
        #expect(wrong.outcome == .configuration)
    }

    @Test func aDamagedFileAmongOthersIsAGap() async throws {
        let directory = try TemporaryDirectory()
        _ = try await Self.story(in: directory.path)
        try PrivateFile.replace("\(directory.path)/history.00000002", with: [UInt8](repeating: 0, count: 5000))
        let answer = try Self.replay(directory.path, Self.shipped, directory.path)
        #expect(answer.outcome == .same && answer.complaints.isEmpty)
        #expect(answer.lines.contains { $0.hasPrefix("(gap)") } && answer.lines.last?.contains("1 gaps") == true)
    }

    /// A disk that takes nothing is an alarm and stops nothing.
    @Test func aDirectoryThatIsNotThereIsAnAlarm() async throws {
        let directory = try TemporaryDirectory()
        let configuration = try Configuration.parse(Self.shipped, file: "x")
        let stand = await Stand(directory: "\(directory.path)/gone", configuration: configuration)
        await stand.pass(3, celsius: 40)
        let alarms = await stand.loop.status().alarms
        #expect(alarms.contains { $0.contains("replay history") && $0.contains("No such file") }, "\(alarms)")
        try PrivateFile.makeDirectory("\(directory.path)/gone")
        await stand.pass(3, celsius: 40)
        #expect(await stand.loop.status().alarms.isEmpty)
        let answer = try Self.replay("\(directory.path)/gone", Self.shipped, directory.path)
        #expect(answer.outcome == .same, "\(answer)")
    }
}
