import AgentAPI
import AgentConfiguration
import AgentCore
import FoundationEssentials
import HealthAgent
import HealthModel
import HealthPolicy
import LinuxAccess
import Testing

@testable import HealthStore

/// The configuration changes under a daemon that runs, or is wrong when it starts; and a daemon that keeps failing.
@Suite struct ReloadTests {
    private let directory: TemporaryDirectory
    private var path: String { "\(directory.path)/forewarn.toml" }

    private var probation: Probation { Probation(directory: directory.path) }

    init() throws {
        directory = try TemporaryDirectory()
    }

    private func write(_ policy: String) throws {
        try PrivateFile.replace(path, with: Array("[node]\nname = \"a\"\n[policy]\n\(policy)\n".utf8))
    }

    private func start(_ mode: AgentMode) async throws -> (AgentStage, ConfigurationKeeper) {
        try write("mode = \"\(mode.rawValue)\"")
        let running = try AcceptedConfiguration(path: path, directory: directory.path).configuration
        let stage = await AgentStage(mode: mode)
        await stage.settle()
        let keeper = ConfigurationKeeper(
            loop: stage.loop, running: running, path: path, directory: directory.path, probation: probation)
        return (stage, keeper)
    }

    /// Where the service is ten seconds after node a has become too hot.
    private func serviceInTheHeat(_ stage: AgentStage) async -> String? {
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(.seconds(10))
        return stage.cluster.service
    }

    @Test func whatWasOnlyRecordedIsDoneAfterAReloadIntoAct() async throws {
        let (stage, keeper) = try await start(.shadow)
        #expect(await serviceInTheHeat(stage) == "a")
        try write("mode = \"act\"")
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "b")
        #expect(await stage.journal.first(.mode)?.message.hasPrefix("Mode act") == true)
        #expect(await keeper.summary.document["policy"]?["mode"] == "act")
    }

    @Test func theGateGoesByWhatWasReloaded() async throws {
        let (stage, keeper) = try await start(.act)
        try write("mode = \"act\"\nscore_margin = 100\nacknowledge = [\"wide-margin\"]")
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "a")
        try write("mode = \"act\"")
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "b")
    }

    @Test func aMoveThatIsAnnouncedEndsWithModeAct() async throws {
        let (stage, keeper) = try await start(.act)
        // A rival with a worse claim: ours stands, and waits for that one to be taken back.
        stage.cluster.change {
            $0.intentWhenWeAnnounce = PeerStatement.Intent(nonce: "p", value: -60000, moves: true)
            $0.scoreWhenWeAnnounce = 90
            $0.healthWhenWeAnnounce = .yellow
        }
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.wake()
        try #require(stage.cluster.ownStatement?.intent != nil && stage.cluster.service == "a")
        try write("mode = \"shadow\"")
        await keeper.reload()
        stage.cluster.change { $0.peer?.intent = nil }
        await stage.pass(.seconds(10))
        #expect(stage.cluster.ownStatement?.intent == nil)
        #expect(stage.cluster.service == "a")
    }

    @Test func nothingOfAFileThatIsRefusedIsSwitched() async throws {
        let (stage, keeper) = try await start(.shadow)
        try write("mode = \"act\"\nscore_margin = 101")
        await keeper.reload()
        let status = await stage.loop.status()
        #expect(status.mode == "shadow")
        #expect(status.alarms.count == 1 && status.alarms[0].contains("line 5: `score_margin`"), "\(status.alarms)")
        try write("")
        await keeper.reload()
        #expect(await stage.loop.status().alarms.isEmpty)
    }

    @Test(
        arguments: [
            (.act, .shadow, .shadow), (.shadow, .act, .shadow),
        ] as [(AgentMode, AgentMode, AgentMode)])
    func ofAFileThatTakesARestartOnlyAModeThatDoesLessIsSwitched(
        from: AgentMode, to: AgentMode, then: AgentMode
    ) async throws {
        let (stage, keeper) = try await start(from)
        try write("mode = \"\(to.rawValue)\"\nscore_margin = 30\n[bmc]\npoll_interval = \"5s\"")
        await keeper.reload()
        let status = await stage.loop.status()
        #expect(status.mode == then)
        #expect(status.alarms.contains { $0.contains("changes in [bmc];") && $0.contains("restart") })
        #expect(await keeper.summary.document["policy"]?["score_margin"] != .integer(30))
    }

    @Test func aServiceStartsOnWhatItAcceptedLast() throws {
        try write("score_margin = 20")
        #expect(try AcceptedConfiguration(path: path, directory: directory.path).refusal == nil)
        try write("score_margin = 30\nkey_of_a_newer_version = 1")
        for _ in 0..<2 {
            let found = try AcceptedConfiguration(path: path, directory: directory.path)
            #expect(found.configuration.policy.scoreMargin == 20)
            #expect(found.refusal?.contains("line 5: Unknown key `key_of_a_newer_version`") == true)
        }
        #expect(throws: ConfigurationError.self) { try AcceptedConfiguration(path: path, directory: nil) }
    }

    @Test(arguments: [true, false])
    func withoutACopyThatWillDoTheDaemonAloneStartsOnTheDefaults(hasCopy: Bool) async throws {
        for file in hasCopy ? [path, "\(directory.path)/accepted.toml"] : [path] {
            try PrivateFile.replace(file, with: Array("version = 2\n[policy]\nmode = \"act\"\n".utf8))
        }
        #expect(throws: ConfigurationError.self) { try AcceptedConfiguration(path: path, directory: directory.path) }
        let found = try AcceptedConfiguration(path: path, directory: directory.path, orDefaults: true)
        #expect(try found.configuration == Configuration.defaults())
        let stage = await AgentStage()
        await stage.loop.send(.observeOnly(reason: try #require(found.refusal), lacksConfiguration: found.isDefault))
        let alarms = await stage.loop.status().alarms
        #expect(alarms.contains { $0.contains("newer version") && $0.hasSuffix("restart 'forewarn*'") }, "\(alarms)")
    }

    @Test func theCheckWarnsOfAFileThatTheServicesMayNotRead() throws {
        try PrivateFile.replace(path, with: Array("version = 1\n".utf8))
        #expect(try Agent.checkConfiguration(path: path).hasSuffix("chmod 644 \(path)"))
        try FileManager.default.createSymbolicLink(atPath: path + ".link", withDestinationPath: path)
        #expect(try Agent.checkConfiguration(path: path + ".link").contains("chmod"))
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: path)
        #expect(try !Agent.checkConfiguration(path: path).contains("chmod"))
    }

    @Test func aDaemonOnProbationMovesNothingUntilItIsReloaded() async throws {
        let (stage, keeper) = try await start(.act)
        let now = MonotonicInstant(nanoseconds: 1)
        for _ in 0..<Probation.limit { _ = probation.begin(at: now) }
        await stage.loop.send(.observeOnly(reason: try #require(probation.begin(at: now)), lacksConfiguration: false))
        #expect(await serviceInTheHeat(stage) == "a")
        #expect(await stage.loop.status().alarms.contains { $0.contains("says why); this agent only observes") })
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "b")
        #expect(await !stage.loop.status().alarms.contains { $0.contains("only observes") })
        #expect(probation.begin(at: now) == nil)
    }

    @Test(arguments: [(.act, "b"), (.shadow, "a")] as [(AgentMode, String)])
    func twoVersionsInAPairOnlyObserve(reloadedInto mode: AgentMode, service: String) async throws {
        let (stage, keeper) = try await start(.act)
        #expect(stage.cluster.ownStatement?.release == "0.1.0")
        stage.cluster.change { $0.peer?.release = "9.0.0" }
        await stage.pass(.seconds(30))
        let alarms = await stage.loop.status().alarms
        #expect(alarms.count == 1 && alarms[0].hasPrefix("b runs Forewarn 9.0.0 and a runs "), "\(alarms)")
        #expect(await serviceInTheHeat(stage) == "a")
        try write("mode = \"\(mode.rawValue)\"")
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "a")
        stage.cluster.change {
            $0.peer?.release = PeerStatement.compatibilityLevel
            $0.peer?.version = AgentVersion.text
        }
        await stage.pass(.seconds(30))
        #expect(await serviceInTheHeat(stage) == service)
        #expect(await stage.loop.status().mode == mode)
    }

    @Test(
        arguments: [
            (nil, false), ("0.2.0", false), ("0.3.0", false), ("0.4.0", false), ("0.5.0", true), ("0.10.0", true),
        ]
            as [(String?, Bool)])
    func aPeerThatIsTooOldIsAMismatch(version: String?, acts: Bool) async {
        let stage = await AgentStage()
        stage.cluster.change {
            $0.peer?.release = "0.1.0"
            $0.peer?.version = version
        }
        await stage.settle()
        #expect(await stage.alarmCodes.contains("version-mismatch") != acts)
        #expect(await serviceInTheHeat(stage) == (acts ? "b" : "a"))
    }

    @Test func aDamagedStateIsOneSentence() async throws {
        let file = "\(directory.path)/state"
        try await StateFileStore(path: file).save(AgentState())
        let bytes = try #require(try PrivateFile.read(file, limit: 1 << 24))
        try PrivateFile.replace(file, with: bytes.map { $0 ^ 0x55 })
        let store = try StateFileStore(path: file)
        let stage = await AgentStage(store: store)
        await stage.loop.send(
            .observeOnly(reason: try #require(stage.loop.damagedState).reason, lacksConfiguration: false))
        await stage.settle()
        #expect(try await store.load()?.loss?.contains("is damaged") == true)
        let alarms = await stage.loop.status().alarms
        #expect(alarms.count == 1 && alarms[0].contains("is damaged"), "\(alarms)")
        // What it advises is enough.
        try write("mode = \"act\"")
        await stage.loop.send(.reloaded(AgentSettings(try Configuration.load(path: path))))
        #expect(await stage.loop.status().alarms.isEmpty)
    }

    @Test func aCompatibleVersionIsAWarningAndStillATarget() async {
        let stage = await AgentStage()
        stage.cluster.change {
            $0.peer?.release = PeerStatement.compatibilityLevel
            $0.peer?.version = "9.0.0"
        }
        await stage.settle()
        let status = await stage.loop.status()
        #expect(
            status.alarmDetails.map { "\($0.code.rawValue) \($0.subject) \($0.severity)" } == [
                "version-differs b warning"
            ])
        #expect(status.peer.first?.release == "9.0.0")
        stage.judge.say(.red, [Judge.heat()])
        await stage.loop.wake()
        #expect(stage.cluster.service == "b")
    }

    /// By the state itself, which is all that can be written on a full disk.
    @Test func aStateThatWasWrittenOverIsForgottenByAReloadAndByNoRestart() async throws {
        let store = MemoryStore()
        try await store.save(AgentState(loss: "Lost"))
        for isReloaded in [false, true] {
            let stage = await AgentStage(store: store)
            #expect(await stage.loop.damagedState?.reason == "Lost")
            await stage.settle()
            if isReloaded { await stage.loop.send(.reloaded(AgentSettings(try Configuration.defaults()))) }
            await stage.loop.stop()
        }
        #expect(await AgentStage(store: store).loop.damagedState == nil)
    }

    @Test(arguments: ["newer", "too long", "link", "directory"])
    func noReloadActsWhileAWholeStateLiesUnread(kind: String) async throws {
        let file = "\(directory.path)/state"
        let slot = StateSlot(version: kind == "newer" ? 99 : 1, generation: 9, content: [1]).bytes
        let bytes = slot + [UInt8](repeating: 0, count: (kind == "too long" ? 131_073 : 131_072) - slot.count)
        switch kind {
        case "link": try FileManager.default.createSymbolicLink(atPath: file, withDestinationPath: "elsewhere")
        case "directory": try PrivateFile.makeDirectory(file)
        default: try PrivateFile.replace(file, with: bytes)
        }
        let stage = await AgentStage(store: try StateFileStore(path: file))
        await stage.loop.send(
            .observeOnly(reason: try #require(stage.loop.damagedState).reason, lacksConfiguration: false))
        await stage.settle()
        try write("mode = \"act\"")
        await stage.loop.send(.reloaded(AgentSettings(try Configuration.load(path: path))))
        #expect(await serviceInTheHeat(stage) == "a")
        let status = await stage.loop.status()
        #expect(status.mode == "shadow")
        let alarms = status.alarms.filter { $0.contains("decision state") }
        #expect(alarms.count == 1 && alarms[0].hasSuffix("until systemctl restart forewarnd"), "\(status.alarms)")
    }

    @Test func aStateThatCouldNotBeOpenedIsNotWrittenOver() async throws {
        let (file, away) = ("\(directory.path)/later/state", "\(directory.path)/away")
        var held = AgentState()
        held.mode = "shadow"
        try PrivateFile.makeDirectory(away)
        try await StateFileStore(path: "\(away)/state").save(held)
        let store = try StateFileStore(path: file)
        await #expect(throws: DecisionStateError.self) { try await store.load() }
        try FileManager.default.moveItem(atPath: away, toPath: "\(directory.path)/later")
        let error = await #expect(throws: DecisionStateError.self) { try await store.save(AgentState()) }
        #expect(error?.code == .unread)
        #expect(try await store.load() == held)
    }

    @Test(arguments: ["dpkg --configure --pending", "systemctl restart 'forewarn*'", "dpkg-reconfigure forewarn"])
    func aFlawOfTheInstallationOnlyObserves(advice: String) async throws {
        let (stage, keeper) = try await start(.act)
        let (program, mark) = ("\(directory.path)/exe", "\(directory.path)/upgrading")
        let target = "/usr/sbin/forewarnd" + (advice.hasPrefix("systemctl") ? " (deleted)" : "")
        try FileManager.default.createSymbolicLink(atPath: program, withDestinationPath: target)
        if advice.hasSuffix("pending") { try PrivateFile.replace(mark, with: []) }
        let group = advice.hasSuffix(" forewarn") ? "forewarn-admin" : nil
        await stage.loop.watchInstallation(Installation(program: program, mark: mark, missingGroup: group))
        await stage.pass(.seconds(30))
        let alarms = await stage.loop.status().alarms
        #expect(alarms.count == 1 && alarms[0].contains(advice), "\(alarms)")
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "a")
        for file in [program, mark] { try? FileManager.default.removeItem(atPath: file) }
        #expect(await serviceInTheHeat(stage) == (group == nil ? "b" : "a"))
    }

    @Test func aPeerThatSpeaksAnotherFormatIsAnotherVersion() async throws {
        let stage = try await start(.act).0
        stage.cluster.change {
            $0.peer?.v = 2
            $0.peer?.release = "9.0.0"
        }
        await stage.pass(.seconds(30))
        let status = await stage.loop.status()
        #expect(status.mode == "shadow")
        #expect(status.alarms.contains { $0.hasPrefix("b runs Forewarn 9.0.0 and a runs ") }, "\(status.alarms)")
    }

    /// - Parameter code: of its failure; nil: it was read.
    private func bmcReports(_ code: String?, to stage: AgentStage) async {
        let outcome = code.map { ProbeOutcome(status: .failed, code: $0, message: "No way in.") } ?? .complete
        await stage.loop.send(
            .report(
                ProbeReport(
                    probe: "bmc", source: "/dev/ipmi0", sequence: 1, observedAt: MonotonicInstant(nanoseconds: 1),
                    wallTime: 0, durationMilliseconds: 1, outcome: outcome, readings: [])))
    }

    @Test(arguments: ["no-device", "permission", "configuration"])
    func withoutTheDeviceOrGroupOfItsBMCItOnlyObserves(code: String) async throws {
        let (stage, keeper) = try await start(.act)
        await bmcReports(code, to: stage)
        await stage.pass(.seconds(10))
        let sentence =
            "No way in; this agent only observes (mode shadow) until the BMC is read. On a server without a BMC, set required = false under [bmc] and restart forewarnd"
        #expect(await stage.loop.status().alarms == [sentence])
        await keeper.reload()
        #expect(await serviceInTheHeat(stage) == "a")
        #expect(await !stage.loop.status().alarms.contains { $0.contains("set policy.mode") })
        await bmcReports(nil, to: stage)
        #expect(await serviceInTheHeat(stage) == "b")
    }

    @Test(arguments: [([nil, "no-device"], true), (["timeout"], true), (["no-device"], false)] as [([String?], Bool)])
    func aBMCThatFailsOrIsNotNeededKeepsNoWorkload(codes: [String?], isRequired: Bool) async throws {
        let stage = try await start(.act).0
        try write("mode = \"act\"")
        var configuration = try Configuration.load(path: path)
        configuration.bmc.isRequired = isRequired
        await stage.loop.send(.reloaded(AgentSettings(configuration)))
        for code in codes { await bmcReports(code, to: stage) }
        #expect(await serviceInTheHeat(stage) == "b")
    }

    @Test(arguments: [true, false]) func aStartMovesNothingBeforeAFullPass(thatComes: Bool) async {
        let stage = await AgentStage()
        stage.judge.isComplete = false
        stage.judge.say(.red, [Judge.heat()])
        await stage.pass(StartupGuard.timeout - .seconds(20))
        #expect(stage.cluster.service == "a" && stage.cluster.ownStatement?.intent == nil)
        #expect(await stage.loop.status().alarms.contains { $0.contains("until every probe has reported") })
        stage.judge.isComplete = thatComes
        await stage.pass(.seconds(thatComes ? 10 : 30))
        #expect(stage.cluster.service == "b")
    }

    @Test(arguments: [nil, "0.0.1"]) func afterAnUpgradeNoTimeAndNoRestartStandsForAFullPass(from: String?) async throws
    {
        let store = MemoryStore()
        try await store.save(AgentState(mode: "act", release: from))
        for isLast in [false, true] {
            let stage = await AgentStage(store: store)
            stage.judge.isComplete = false
            stage.judge.say(.red, [Judge.heat()])
            await stage.pass(StartupGuard.timeout * 3)
            #expect(stage.cluster.service == "a")
            #expect(await stage.loop.status().alarms.contains { $0.contains("was upgraded") })
            stage.judge.isComplete = isLast
            #expect(await serviceInTheHeat(stage) == (isLast ? "b" : "a"))
        }
        #expect(await store.saved?.release == AgentVersion.text)
    }

    @Test(arguments: [(2, true), (200, true), (400, false)])
    func theSixthLifeWithinHalfAnHourIsOneTooMany(seconds: Int64, isTooMany: Bool) {
        func begin(_ life: Int64) -> Bool {
            probation.begin(at: MonotonicInstant(nanoseconds: life * seconds * 1_000_000_000)) != nil
        }
        #expect((1...5).allSatisfy { !begin($0) })
        #expect(begin(6) == isTooMany)
        // One more failure, a long time later, is no reason to trust it again.
        #expect(begin(6000) == isTooMany)
        probation.end()
        #expect(!begin(6001))
    }
}
