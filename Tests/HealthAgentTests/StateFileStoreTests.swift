import AgentAPI
import FoundationEssentials
import Glibc
import HealthAgent
import HealthModel
import HealthPolicy
import HealthStore
import HealthTestKit
import LinuxAccess
import Testing

/// A whole state is not lost to what surrounds its file.
@Suite struct StateFileStoreTests {
    private let directory: TemporaryDirectory
    private var path: String { "\(directory.path)/state" }
    private var kept = AgentState()

    init() throws {
        directory = try TemporaryDirectory()
        kept.mode = "advise"
    }

    private static let canMount = system("unshare -rm true >/dev/null 2>&1") == 0

    /// The directory as a child sees it: read-only, and writable again once it is told anything.
    private func readOnly() throws -> (child: ChildProgram, path: String) {
        let script = """
            mount --bind -o ro "$1" "$1" && echo read-only && read go
            mount -o remount,bind,rw "$1" && echo writable && read go
            """
        let child = try ChildProgram(["unshare", "-rm", "sh", "-c", script, "sh", directory.path])
        try #require(child.line() == "read-only")
        return (child, "/proc/\(child.processID)/root\(path)")
    }

    @Test(.enabled(if: canMount), .timeLimit(.minutes(10)), arguments: ["whole", "short", "replaced"])
    func itIsReadOnAFileSystemThatHasBecomeReadOnly(kind: String) async throws {
        for name in [path, path + "-backup"] { try await StateFileStore(path: name).save(kept) }
        if kind == "short" { try #require(truncate(path, 70_000) == 0) }
        let (child, seen) = try readOnly()
        let store = try StateFileStore(path: seen)
        #expect(try await store.load() == kept)
        let error = await #expect(throws: DecisionStateError.self) { try await store.save(AgentState()) }
        #expect(error?.underlying?.errno == EROFS)
        child.say("go")
        try #require(child.line() == "writable")
        if kind == "replaced" { try #require(rename(path + "-backup", path) == 0) }
        let isSaved = (try? await store.save(AgentState())) != nil
        #expect(isSaved == (kind == "whole"))
        _ = child.finish()
    }

    @Test(.enabled(if: canMount), .timeLimit(.minutes(10)))
    func aRestartOnAReadOnlyStateDoesNotEvacuateAgain() async throws {
        // One for each life, because the first keeps its lock.
        for life in 1...2 { try await StateFileStore(path: "\(path)\(life)").save(AgentState()) }
        let (child, seen) = try readOnly()
        let patient = DecisionConfiguration(moveInterval: .seconds(1), recoveryDwell: .seconds(1), movesPerDay: nil)
        let first = await AgentStage(store: try StateFileStore(path: seen + "1"), decision: patient)
        await first.settle()
        first.judge.say(.red, [Judge.heat()])
        await first.pass(.seconds(30))
        #expect(first.cluster.service == "b")
        first.judge.say(.green)
        await first.pass(.seconds(60))
        first.cluster.change { $0.service = "a" }

        let second = await AgentStage(
            store: try StateFileStore(path: seen + "2"), decision: patient, clock: first.clock, cluster: first.cluster)
        await second.settle()
        #expect(await second.loop.status().alarms.contains { $0.contains("was read-only when this agent started") })
        second.judge.say(.red, [Judge.heat()])
        await second.pass(.seconds(60))
        #expect(second.cluster.service == "a")
        #expect(await second.journal.first(.refused)?.message.contains("may have been evacuated once") == true)
        _ = child.finish()
    }

    @Test func oneThatIsPutBackInThePlaceOfALinkIsNotWrittenOver() async throws {
        let away = "\(directory.path)/away"
        try await StateFileStore(path: away).save(kept)
        try #require(symlink(away, path) == 0)
        let store = try StateFileStore(path: path)
        await #expect(throws: DecisionStateError.self) { try await store.load() }
        unlink(path)
        await #expect(throws: DecisionStateError.self) { try await store.save(AgentState()) }
        #expect(!FileManager.default.fileExists(atPath: path))
        try #require(rename(away, path) == 0)
        await #expect(throws: DecisionStateError.self) { try await store.save(AgentState()) }
        #expect(try await StateFileStore(path: path).load() == kept)
    }
}
