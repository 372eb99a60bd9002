import AgentAPI
import AgentConfiguration
import AgentCore
import Cluster
import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthStore
import History
import Replay
import Synchronization
import Testing

/// What the programs of commit 8bbcd48 stored and answered opens whole. `lab/record_fixtures.py` recorded the files; they
/// are never edited, and a later release gets a folder of its own.
@Suite final class ReleasedDataTests {
    private let folder = FileManager.default.temporaryDirectory.path + "/released-\(UUID())"

    /// The stores write, and refuse files that others may read, so each test has a private copy.
    init() throws {
        let source = URL(filePath: #filePath).deletingLastPathComponent().path + "/Fixtures/0.1.0"
        try FileManager.default.copyItem(atPath: source, toPath: folder)
        for name in try FileManager.default.subpathsOfDirectory(atPath: folder) {
            try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: "\(folder)/\(name)")
        }
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func data(_ name: String) throws -> Data { try Data(contentsOf: URL(filePath: "\(folder)/\(name)")) }

    /// A renamed optional member decodes as absent without any error, so the value is encoded again and compared.
    @discardableResult
    private func whole<Value: Codable>(_ type: Value.Type, _ data: Data) throws -> Value {
        let value = try JSONDecoder().decode(type, from: data)
        let lost = try lost(of: JSONValue(Array(data)), in: JSONValue(Array(JSONEncoder().encode(value))), "\(type)")
        #expect(lost.isEmpty)
        return value
    }

    private func lost(of old: JSONValue, in new: JSONValue?, _ path: String) -> [String] {
        switch (old, new) {
        case (.object(let members), .object): members.flatMap { lost(of: $1, in: new?[$0], "\(path).\($0)") }
        // A set, whose order differs from run to run.
        case _ where path.hasSuffix(".relied"): old.strings?.sorted() == new?.strings?.sorted() ? [] : [path]
        case (.array(let old), .array(let new)) where old.count == new.count:
            zip(old, new).flatMap { lost(of: $0, in: $1, "\(path)[]") }
        default: old == new ?? .null ? [] : [path]
        }
    }

    private func state(_ node: String) async throws -> AgentState {
        let bytes = try await DecisionStateFile(path: "\(folder)/\(node)/decision.state").loadBytes()
        return try whole(AgentState.self, Data(#require(bytes)))
    }

    @Test func decisionState() async throws {
        let (failed, survivor) = try await (state("node-a"), state("node-b"))
        #expect(failed.decision.hold?.reason == "DIMM on order")
        #expect(failed.assessor.latches.map(\.finding.rule) == ["memory.uncorrectable-error"])
        #expect(survivor.decision.fenced.map(\.node) == ["node-a"])
    }

    @Test(arguments: [("node-a", 190, 16), ("node-b", 199, 9)])
    func historyReplaysToTheSameDecisions(node: String, reports: Int, decisions: Int) throws {
        let lines = Mutex<[String]>([])
        _ = ReplayRun(paths: ["\(folder)/\(node)"], configurationPath: "\(folder)/forewarn.toml", format: .json) {
            line in
            lines.withLock { $0.append(line) }
        } complain: {
            Issue.record("\($0)")
        }.run()
        let all = lines.withLock { $0 }
        let summary = try JSONValue(Array(#require(all.last).utf8))
        let counts = ["reports", "decisions", "gaps", "differences"].map { summary[$0]?.integer }
        #expect(counts == [reports, decisions, 0, 0], "\(all)")
    }

    @Test func historyCheckpoints() throws {
        let events = try data("node-a/history.00000001").split { $0 == 0x0A || $0 == 0x09 }
        let checkpoints = events.filter { $0.contains(#""engine":"#.utf8) }.map { $0.drop { $0 != UInt8(ascii: "{") } }
        #expect(checkpoints.count >= 2)
        for checkpoint in checkpoints { try whole(HistoryChapter.self, checkpoint) }
    }

    @Test func driveHistory() async throws {
        let ledger = try #require(try await DriveHistoryFile(path: "\(folder)/node-a/drives.history").load())
        #expect(ledger.driveCount == 1 && ledger.dayCount == 1)
        try await DriveHistoryFile(path: "\(folder)/again").save(ledger)
        #expect(try data("again") == data("node-a/drives.history"))
    }

    @Test(arguments: ["node-a", "node-b"]) func journal(node: String) async throws {
        let written = try data("\(node)/journal").split(separator: 0x0A).map { try whole(JournalRecord.self, $0) }
        #expect(written.count > 20)
        #expect(Journal(path: "\(folder)/\(node)/journal", tailLimit: 1000).tail() == written)
    }

    @Test func powerOffLedger() async throws {
        let ledger = FencingLedger(
            path: "\(folder)/power-offs.json", budget: 2, boot: "later",
            clock: ActuatorClock(
                now: { MonotonicInstant(nanoseconds: 0) }, wallSeconds: { 1_798_709_100 }, pause: { _ in }))
        #expect(await ledger.trouble() == nil)
        #expect(await ledger.order(of: "93c13298fc4483")?.at == 1_798_709_015)
    }

    @Test func configuration() throws {
        let configuration = try Configuration.load(path: "\(folder)/forewarn.toml")
        #expect(configuration.policy.mode == .act && configuration.cluster.heartbeatInterval == .seconds(2))
    }

    @Test func statementAndAnswers() throws {
        #expect(try whole(PeerStatement.self, data("statement.json")).release == "0.1.0")
        #expect(try whole(StatusDocument.self, data("status.json")).hold?.reason == "DIMM on order")
        try whole(ExplainDocument.self, data("explain.json"))
        try whole(PastDocument.self, data("explain-past.json"))
        try whole(PeerExplainDocument.self, data("explain-peer.json"))
        try whole(LedgerDocument.self, data("ledger.json"))
    }
}
