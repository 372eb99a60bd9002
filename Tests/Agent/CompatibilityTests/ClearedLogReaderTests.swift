import AgentCore
import FoundationEssentials
import HealthPolicy
import HealthStore
import Testing

@testable import Operations

/// `forewarn scan` reads the state file that the daemon writes.
@Suite final class ClearedLogReaderTests {
    private let folder: String = FileManager.default.temporaryDirectory.path + "/cleared-\(UUID())"
    private let position: SELAcknowledgement = SELAcknowledgement(lastErase: 5, recordID: 7, timestamp: 1_769_860_805)
    private var path: String { "\(folder)/decision.state" }

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
        try configure("installed", bmc: "192.0.2.1")
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    @discardableResult private func configure(_ name: String, bmc address: String) throws -> String {
        let text: String = """
            [bmc]
            driver = "lan"
            address = "\(address)"
            username = "monitor"
            password_file = "/etc/forewarn/bmc.password"
            [paths]
            state_directory = "\(folder)"
            """
        try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: "\(folder)/\(name)")
        return "\(folder)/\(name)"
    }

    private func read(_ configuration: String? = nil) -> ClearedLog {
        ClearedLogReader.read(configuration: configuration, installed: "\(folder)/installed")
    }

    private func save() async throws {
        try await DecisionStateFile(path: path).save(AgentState(assessor: AssessorMemory(acknowledged: position)))
    }

    @Test func whileTheDaemonHoldsTheFile() async throws {
        #expect(read() == .noDaemon && !FileManager.default.fileExists(atPath: path))
        let file: DecisionStateFile = try DecisionStateFile(path: path)
        #expect(read() == .known(.none))
        try await file.save(AgentState(assessor: AssessorMemory(acknowledged: position)))
        #expect(read() == .known(position))
        try await file.save(AgentState())
        #expect(read() == .known(.none))
    }

    @Test(arguments: [[40], [65_576], [12], [40, 65_576]])
    func oneWholeSlotIsEnough(damaged offsets: [Int]) async throws {
        try await save()
        var bytes: Data = try Data(contentsOf: URL(filePath: path))
        for offset in offsets { bytes[offset] ^= 0xFF }
        try bytes.write(to: URL(filePath: path))
        let refusal: ClearedLog = .unreadable("\(path) is damaged or from a newer version. Check forewarn status.")
        #expect(read() == (offsets.count == 1 ? .known(position) : refusal))
    }

    @Test func anotherBMCInheritsNothing() async throws {
        try await save()
        #expect(read(try configure("same", bmc: "192.0.2.1")) == .known(position))
        #expect(read(try configure("other", bmc: "192.0.2.2")) == .otherServer)
    }
}
