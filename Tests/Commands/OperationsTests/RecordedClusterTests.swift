import AgentAPI
import Cluster
import FoundationEssentials
import HealthModel
import HealthTestKit
import LinuxAccess
import TerminalText
import Testing

@testable import Operations

/// Doctor and setup on other people's kinds of clusters. The CIBs lie beside the recorded data.
@Suite(.enabled(if: RecordedData.isExpected, "needs recorded data: set FOREWARN_DATA"))
struct RecordedClusterTests {
    static let cases = RecordedData.folder + "/../cases/doctor"
    static let workloads = RecordedData.folder + "/../cases/workloads"
    static let fresh = RecordedData.folder + "/../cases/fresh-clusters"
    static let causes = RecordedData.folder + "/../cases/cluster-causes"
    static let architectures = RecordedData.folder + "/../data-cib/architectures"

    static func files(in folder: String) -> [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? ["missing.xml"])
            .filter { $0.hasSuffix(".xml") }.sorted().map { "\(folder)/\($0)" }
    }

    /// Some were saved with node health scores, which setup has to remove first.
    private func cluster(_ path: String) throws -> SavedPair {
        let document = try TextFile.read(path)
        guard let cib = try? CIBReading(XMLTree(parsing: document)), NodeHealthScores.areUsed(in: cib) else {
            return try SavedPair(document: document)
        }
        return try SavedPair(
            document: PlacementCleanup(converting: cib, keepsStickiness: true).result().stored.document)
    }

    @Test(arguments: files(in: cases)) func aCaseHasItsExpectedResult(path: String) async throws {
        let table = String(decoding: try TextFile.read(Self.cases + "/expected.csv"), as: UTF8.self)
        let row = try #require(
            table.split(whereSeparator: \.isNewline).map { $0.split(separator: ",", omittingEmptySubsequences: false) }
                .first { path.hasSuffix("/\($0[0])") })
        let report = try await cluster(path).doctor()
        let code = report.exitCode(isStrict: false)
        #expect(row[1].split(separator: "|").contains("\(code)"), "\(report.results.problems)")
        let findings = report.results.filter { $0.status == (code == 1 ? .fail : .warn) }
        #expect(row[2].isEmpty || findings.contains { $0.text.contains(row[2]) }, "\(findings.map(\.text))")
    }

    @Test(arguments: files(in: workloads) + files(in: fresh) + files(in: causes)) func aWorkloadHasItsExpectedResult(
        path: String
    )
        async throws
    {
        let folder = try #require([Self.fresh, Self.causes, Self.workloads].first(where: path.hasPrefix))
        let table = String(decoding: try TextFile.read(folder + "/expected.csv"), as: UTF8.self)
        let line = try #require(
            table.split(whereSeparator: \.isNewline).first { path.hasSuffix("/" + $0.prefix { $0 != "," }) })
        let row = try #require(line.firstMatch(of: #/,([^,]*),([^,]*),(?:"([^"]*)"|([^,]*)),/#))
        let report = try await cluster(path).doctor()
        let text = report.lines(on: .plain).joined(separator: "\n")
        #expect(row.1.split(separator: "|").contains("\(report.exitCode(isStrict: false))"), "\(text)")
        let findings = report.results.filter { [.fail, .warn].contains($0.status) }
        #expect(row.2.isEmpty || findings.contains { $0.text.contains(row.2) || $0.code.rawValue == row.2 }, "\(text)")
        let forbidden = row.3 ?? row.4 ?? ""
        #expect(forbidden.isEmpty || !text.contains(forbidden), "\(text)")
    }

    @Test(arguments: files(in: architectures)) func aHealthyClusterRecoversFromACrash(path: String) async throws {
        let report = try await cluster(path).doctor()
        #expect(report.crashRecovery == .ready, "\(report.results.problems)")
        let fencing = report.results.filter { $0.code == "fencing" }
        #expect(fencing.count >= 2 && fencing.problems == [])
    }

    @Test(arguments: files(in: cases) + files(in: workloads) + files(in: fresh) + files(in: architectures))
    func adviceHelpsAndDoesNoHarm(
        path: String
    )
        async throws
    {
        let pair = try cluster(path)
        // This machine's commands refuse to edit the CIB of a newer Pacemaker.
        try await pair.shell(#"sed -i 's/crm_feature_set="3.19.0"/crm_feature_set="3.16.1"/' cib.xml"#)
        try await pair.expectSoundAdvice()
    }

    private func setUp(_ name: String) async throws -> (pair: SavedPair, plan: SetupPlan) {
        let pair = try cluster("\(Self.cases)/setup/\(name).xml")
        let plan = try await pair.setUp(on: "a", converts: false)
        let report = try await pair.doctor()
        #expect(report.ready, "\(report.results.problems)")
        #expect(try await pair.setUp(on: "b", converts: false).draft.steps == [])
        return (pair, plan)
    }

    @Test func aRebootTimeoutIsCarriedToThePowerOff() async throws {
        let fencing = FencingConfiguration(try await setUp("reboot-timeout").pair.read())
        #expect(fencing.action == "off" && fencing.devices.map { $0.text("pcmk_off_timeout") } == ["240s", "240s"])
    }

    @Test func aDeviceThatUnfencesKeepsItsOptions() async throws {
        let before = FencingConfiguration(try cluster(Self.cases + "/setup/unfencing.xml").read()).devices
        let after = FencingConfiguration(try await setUp("unfencing").pair.read())
        #expect(after.devices.map(\.options) == before.map(\.options) && after.priorityDelay > .zero)
    }

    @Test func aVendorsNameForIPMIIsBannedFromItsTargetAndConverted() async throws {
        let (pair, plan) = try await setUp("idrac")
        #expect(plan.draft.steps.contains("fence-node-a: ban from node-a"))
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        #expect(FencingConfiguration(try pair.read()).devices.map(\.type) == ["fence_forewarn", "fence_forewarn"])
    }
}
