import AgentAPI
import AgentCore
import Glibc
import HealthAgent
import HealthModel
import HealthPolicy
import HealthStore
import LinuxAccess
import Testing

/// A state file that is read-only or gone loses nothing in silence.
@Suite struct ReadOnlyStateTests {
    private let run: TemporaryDirectory

    init() throws {
        run = try TemporaryDirectory()
    }

    private func store(in directory: String) throws -> StateFileStore {
        try StateFileStore(path: "\(directory)/decision.state", runtimeDirectory: run.path)
    }

    private func readOnlyDisk(with state: AgentState) async throws -> TinyDisk {
        guard let disk: TinyDisk = try TinyDisk(kilobytes: 512) else {
            try Test.cancel("needs the right to mount a file system")
        }
        try await store(in: disk.path).save(state)
        // A child that another test is starting shares the open file for a moment.
        for _ in 0..<100 where (try? await disk.remount("ro")) != nil { return disk }
        try await disk.remount("ro")
        return disk
    }

    @Test func theNewestStateIsReadAndReachesTheDiskWhenItIsWritable() async throws {
        let (stored, newer): (AgentState, AgentState) = (AgentState(mode: "act"), AgentState(mode: "shadow"))
        let disk: TinyDisk = try await readOnlyDisk(with: stored)
        let first: StateFileStore = try store(in: disk.path)
        #expect(try await first.load() == stored)
        await #expect(throws: (any Error).self) { try await first.save(newer) }
        #expect(try await store(in: disk.path).load() == newer)
        try await disk.remount("rw")
        #expect(try await store(in: disk.path).load() == newer)
        #expect(!FileName.exists("\(run.path)/decision.state.unsaved"))
        #expect(try await StateFileStore(path: "\(disk.path)/decision.state").load() == newer)
    }

    @Test func aNodeIsEvacuatedAgainAfterARestart() async throws {
        let disk: TinyDisk = try await readOnlyDisk(with: AgentState())
        let decision: DecisionConfiguration = DecisionConfiguration(
            moveInterval: .seconds(1), recoveryDwell: .seconds(1), movesPerDay: nil)
        var earlier: AgentStage?
        for _ in 1...2 {
            let stage: AgentStage = await AgentStage(
                store: try store(in: disk.path), decision: decision, clock: earlier?.clock ?? ManualClock(),
                cluster: earlier?.cluster)
            await stage.settle()
            stage.judge.say(.red, [Judge.heat()])
            await stage.pass(.seconds(30))
            #expect(stage.cluster.service == "b")
            #expect(await stage.loop.status().alarms.contains { $0.contains("a reboot would lose") })
            stage.judge.say(.green)
            await stage.pass(.seconds(60))
            stage.cluster.change { $0.service = "a" }
            earlier = stage
        }
    }

    @Test(arguments: [#"{"decision":"#, #"{"format":99}"#])
    func anUnusableCopyIsALossThatOutlivesARestart(copy: String) async throws {
        let directory: TemporaryDirectory = try TemporaryDirectory()
        try await store(in: directory.path).save(AgentState(mode: "act"))
        try PrivateFile.replace("\(run.path)/decision.state.unsaved", with: Array(copy.utf8))
        for _ in 1...2 {
            let state: AgentState? = try await store(in: directory.path).load()
            #expect(state?.mode == "act" && state?.loss?.contains("decision.state.unsaved") == true)
        }
        #expect(FileName.exists("\(run.path)/decision.state.unsaved") == copy.contains("format"))
    }

    @Test func aMissingFileBesideAJournalIsDamage() async throws {
        let directory: TemporaryDirectory = try TemporaryDirectory()
        try PrivateFile.replace("\(directory.path)/journal", with: [])
        for _ in 1...2 {
            let error = await #expect(throws: DecisionStateError.self) { try await store(in: directory.path).load() }
            #expect(error?.code == .missing)
        }
    }

    @Test func aFileThatIsDeletedUnderTheDaemonIsMadeAgain() async throws {
        let (directory, state): (TemporaryDirectory, AgentState) = (try TemporaryDirectory(), AgentState(mode: "act"))
        do {
            let running: StateFileStore = try store(in: directory.path)
            #expect(try await running.load() == nil)
            unlink("\(directory.path)/decision.state")
            try await running.save(state)
        }
        #expect(try await store(in: directory.path).load() == state)
    }
}
