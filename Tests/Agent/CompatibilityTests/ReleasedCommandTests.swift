import AgentConfiguration
import Assessing
import Cluster
import FoundationEssentials
import HealthPolicy
import ReportFormats
import Testing

@testable import Operations

/// What `forewarn scan` and `forewarn setup` of each release read and wrote keeps its meaning.
@Suite struct ReleasedCommandTests {
    @Test(arguments: ReleasedFiles.later) func aSavedScanGivesTheRecordedVerdicts(release: String) throws {
        let files = try ReleasedFiles(release)
        let saved: Data = try files.data("scan.json")
        try ReleasedFiles.whole(ScanReport.self, saved)
        let printed: [AssessRecord] = try files.data("scan.jsonl").split(separator: 0x0A).map {
            try ReleasedFiles.whole(AssessRecord.self, $0)
        }
        let assessment = DocumentAssessment(of: ForeignDocument(name: "scan", bytes: Array(saved)))
        let verdicts: [Verdict] = printed.filter { $0.component != nil }.map(\.verdict)
        #expect(assessment.verdict == .failing && assessment.judgements.map(\.verdict) == verdicts)
    }

    @Test(arguments: ReleasedFiles.later) func pairFile(release: String) throws {
        let files = try ReleasedFiles(release)
        let pair = try PairFile(path: files.path("setup/pair.toml"))
        #expect(pair.clusterName == "lab" && pair.nodes.count == 2)
        #expect(
            pair.bmc == ["username": "fence", "cipher": "3", "privlvl": "operator", "workaround_flags": "opensesspriv"])
        #expect(pair.nodes["node-b"]?.addresses == ["10.61.0.2", "10.62.0.2"])
        #expect(pair.nodes["node-b"]?.bmc == ["ip": release == "0.2.0" ? "10.63.0.12" : "10.63.0.102"])
    }

    @Test(arguments: ReleasedFiles.later, ["converted", "created"])
    func undoRestoresTheEarlierConfiguration(release: String, devices: String) throws {
        let files = try ReleasedFiles(release)
        let before: XMLTree = try #require(files.cib("setup/\(devices)-before.xml").stored.child("configuration"))
        var draft = CIBDraft(try files.cib("setup/\(devices)-after.xml"))
        #expect(ReleasedFiles.outline(draft.tree).count { $0.contains("type=fence_forewarn") } == 2)
        let kept = try draft.undo()
        #expect(kept.isEmpty)
        let after: XMLTree = try #require(draft.tree.child("configuration"))
        #expect(ReleasedFiles.outline(after) == ReleasedFiles.outline(before))
    }
}
