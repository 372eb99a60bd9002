import FoundationEssentials
import Glibc
import HealthAgent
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

    @Test(.enabled(if: canMount, "no user namespaces here (unshare(1))"), .timeLimit(.minutes(2)))
    func itIsReadOnAFileSystemThatHasBecomeReadOnly() async throws {
        try await StateFileStore(path: path).save(kept)
        let script = """
            mount --bind -o ro "$1" "$1" && echo read-only && read go
            mount -o remount,bind,rw "$1" && echo writable && read go
            """
        let child = try ChildProgram(["unshare", "-rm", "sh", "-c", script, "sh", directory.path])
        try #require(child.line() == "read-only")
        let store = try StateFileStore(path: "/proc/\(child.processID)/root\(path)")
        #expect(try await store.load() == kept)
        let error = await #expect(throws: DecisionStateError.self) { try await store.save(AgentState()) }
        #expect(error?.underlying?.errno == EROFS)
        child.say("go")
        try #require(child.line() == "writable")
        try await store.save(AgentState())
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
