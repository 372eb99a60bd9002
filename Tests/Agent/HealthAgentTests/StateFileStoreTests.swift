import AgentCore
import FoundationEssentials
import Glibc
import HealthAgent
import HealthPolicy
import HealthStore
import Testing

/// A whole state is not lost to what surrounds its file.
@Suite struct StateFileStoreTests {
    private let directory: TemporaryDirectory
    private var path: String { "\(directory.path)/state" }
    private var kept = AgentState()

    init() throws {
        directory = try TemporaryDirectory()
        kept.mode = "shadow"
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
