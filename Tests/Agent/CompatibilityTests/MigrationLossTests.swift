import AgentCore
import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthStore
import Migrations
import Testing

/// The other tests compare migrated content. These check the migrations themselves.
@Suite struct MigrationLossTests {
    /// The only members that a migration may change or remove.
    private static let rewritten: Set<String> = ["advice", "firstLook", "mildChanges", "testMarks", "isDemoted"]

    @Test(arguments: ReleasedFiles.releases) func nothingElseChanges(release: String) async throws {
        let files = try ReleasedFiles(release)
        let kinds: [String: StoredFormat] = [
            "decision.state": .decisionState, "problems.json": .problems, "notifications.json": .notifications,
            "kernel.json": .kernelIncidents, "power-offs.json": .powerOffs,
        ]
        var count: Int = 0
        for name in try FileManager.default.subpathsOfDirectory(atPath: files.folder) {
            guard let kind: StoredFormat = kinds[URL(filePath: name).lastPathComponent] else { continue }
            let old: [UInt8] =
                kind == .decisionState
                ? try await DecisionStateFile(path: files.path(name)).loadBytes() ?? [] : Array(try files.data(name))
            let lost: [String] = try ReleasedFiles.lost(of: JSONValue(old), in: JSONValue(kind.migrated(old)), name)
            #expect(lost.filter { !Self.rewritten.contains(String($0.split(separator: ".").last ?? "")) } == [])
            count += 1
        }
        #expect(count >= 3)
    }

    @Test(arguments: ReleasedFiles.releases) func aLatchKeepsItsAdvice(release: String) async throws {
        let files = try ReleasedFiles(release)
        let state: AgentState? = try await DecisionStateFile(path: files.path("node-a/decision.state")).load()
        #expect(state?.assessor.latches.map(\.finding.advice) == [.thenClear("Replace the memory module.")])
    }

    @Test(arguments: [Advice("Look."), .move("Look."), .thenClear("Look."), .unlessRemoved("Look.")])
    func adviceIsRecoveredFromItsText(advice: Advice) throws {
        let old: String = #"{"assessor":{"latches":[{"finding":{"advice":"\#(advice.text())"}}]}}"#
        let new: JSONValue = try StoredFormat.decisionState.decode(from: Array(old.utf8))
        let stored: Data = try JSONEncoder().encode(new["assessor", "latches"]?.array.first?["finding", "advice"])
        #expect(try JSONDecoder().decode(Advice.self, from: stored) == advice)
    }
}
