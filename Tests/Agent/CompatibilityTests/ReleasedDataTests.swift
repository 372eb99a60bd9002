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

/// What the daemon and the actuator of each release stored and answered opens whole.
@Suite struct ReleasedDataTests {
    private func state(_ node: String, in files: ReleasedFiles) async throws -> AgentState {
        let bytes = try await DecisionStateFile(path: files.path("\(node)/decision.state")).loadBytes()
        return try ReleasedFiles.whole(AgentState.self, Data(#require(bytes)))
    }

    @Test(arguments: ReleasedFiles.releases) func decisionState(release: String) async throws {
        let files = try ReleasedFiles(release)
        let (failed, survivor) = try await (state("node-a", in: files), state("node-b", in: files))
        #expect(failed.decision.hold?.reason == "DIMM on order")
        #expect(failed.assessor.latches.map(\.finding.rule) == ["memory.uncorrectable-error"])
        #expect(survivor.decision.fenced.map(\.node) == ["node-a"])
    }

    @Test(arguments: [
        ("0.1.0", "node-a", 190, 16), ("0.1.0", "node-b", 199, 9), ("0.2.0", "node-a", 187, 15),
        ("0.2.0", "node-b", 188, 8), ("0.3.0", "node-a", 168, 14), ("0.3.0", "node-b", 176, 9),
        ("0.4.0", "node-a", 173, 15), ("0.4.0", "node-b", 178, 9), ("0.5.0", "node-a", 75, 14),
        ("0.5.0", "node-b", 76, 9),
    ])
    func historyReplaysToTheSameHealthAndListsItsDecisions(release: String, node: String, reports: Int, decisions: Int)
        throws
    {
        let files = try ReleasedFiles(release)
        let lines = Mutex<[String]>([])
        _ = ReplayRun(paths: [files.path(node)], configurationPath: files.path("forewarn.toml"), format: .json) {
            line in
            lines.withLock { $0.append(line) }
        } complain: {
            Issue.record("\($0)")
        }.run()
        let all = lines.withLock { $0 }
        let summary = try JSONValue(Array(#require(all.last).utf8))
        let counts = ["reports", "decisions", "gaps", "differences"].map { summary[$0]?.integer }
        #expect(counts == [reports, decisions, 0, 0], "\(all)")
        #expect(summary["assessments"]?.integer ?? 0 > 50)
        let steps = try all.compactMap { try JSONValue(Array($0.utf8))["decision", "step"]?.string }
        #expect(steps.count == decisions && steps.contains(node == "node-a" ? "request-power-off" : "fence-peer"))
    }

    @Test(arguments: ReleasedFiles.releases) func historyCheckpoints(release: String) throws {
        let events = try ReleasedFiles(release).data("node-a/history.00000001").split { $0 == 0x0A || $0 == 0x09 }
        let checkpoints = events.filter { $0.contains(#""isStart":"#.utf8) }.map { $0.drop { $0 != UInt8(ascii: "{") } }
        #expect(checkpoints.count >= 2)
        for checkpoint in checkpoints { try ReleasedFiles.whole(HistoryChapter.self, checkpoint) }
    }

    @Test(arguments: ReleasedFiles.releases, ["node-a", "node-b"])
    func journal(release: String, node: String) async throws {
        let files = try ReleasedFiles(release)
        let written = try files.data("\(node)/journal").split(separator: 0x0A).map {
            try ReleasedFiles.whole(JournalRecord.self, $0)
        }
        #expect(written.count > 20)
        #expect(Journal(path: files.path("\(node)/journal"), tailLimit: 1000).tail() == written)
    }

    @Test(arguments: [
        ("0.1.0", "93c13298fc4483", Int64(1_798_709_015)), ("0.2.0", "2aad4f5651v", 1_798_748_662),
        ("0.3.0", "a064ca0395k", 1_798_949_397), ("0.4.0", "2202b40f6bl", 1_799_118_253),
        ("0.5.0", "998b85efefs", 1_799_488_184),
    ])
    func powerOffLedger(release: String, nonce: String, time: Int64) async throws {
        let files = try ReleasedFiles(release)
        let ledger = FencingLedger(
            path: files.path("power-offs.json"), budget: 2, boot: "later",
            clock: ActuatorClock(now: { MonotonicInstant(nanoseconds: 0) }, wallSeconds: { time + 85 }, pause: { _ in })
        )
        #expect(await ledger.trouble() == nil)
        #expect(await ledger.order(of: nonce)?.at == time)
    }

    @Test(arguments: ReleasedFiles.releases) func configuration(release: String) throws {
        let files = try ReleasedFiles(release)
        let configuration = try Configuration.load(path: files.path("forewarn.toml"))
        #expect(configuration.policy.mode == .act && configuration.cluster.heartbeatInterval == .seconds(2))
    }

    @Test(arguments: ReleasedFiles.releases) func statementAndAnswers(release: String) throws {
        let files = try ReleasedFiles(release)
        let statement = try ReleasedFiles.whole(PeerStatement.self, files.data("statement.json"))
        #expect(statement.release == "0.1.0" && statement.version ?? "0.1.0" == release)
        let isSupported: Bool = ReleasedFiles.since("0.5.0").contains(release)
        #expect(statement.incompatibleVersion == (isSupported ? nil : release))
        // Answers are not stored, and no program talks to a daemon of an unsupported release.
        guard isSupported else { return }
        #expect(try ReleasedFiles.whole(StatusDocument.self, files.data("status.json")).hold?.reason == "DIMM on order")
        try ReleasedFiles.whole(ExplainDocument.self, files.data("explain.json"))
        try ReleasedFiles.whole(PastDocument.self, files.data("explain-past.json"))
        try ReleasedFiles.whole(PeerExplainDocument.self, files.data("explain-peer.json"))
        try ReleasedFiles.whole(LedgerDocument.self, files.data("ledger.json"))
    }
}
