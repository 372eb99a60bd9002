import AgentAPI
import Cluster
import FoundationEssentials
import HealthModel
import HealthPolicy
import Migrations
import PartRecords
import Testing

@testable import KernelProbe
@testable import Operations

/// The records that 0.3.0 introduced keep their meaning. `RedfishStorageTests` reads the Redfish probe's IDs.
@Suite struct ReleasedRecordTests {
    @Test(arguments: ReleasedFiles.since("0.3.0")) func problemsAndAMute(release: String) throws {
        let files = try ReleasedFiles(release)
        let records = try ReleasedFiles.whole(NodeRecords.self, files.data("node-a/problems.json"))
        let rules = records.events(node: "node-a", []).problems.map(\.rule)
        #expect(records.mute?.reason == "DIMM swap" && rules.contains("memory.uncorrectable-error"))
        try ReleasedFiles.whole(NodeRecords.self, files.data("node-b/problems.json"))
    }

    @Test(arguments: ReleasedFiles.since("0.3.0")) func kernelIncidents(release: String) throws {
        let files = try ReleasedFiles(release)
        try ReleasedFiles.whole(IncidentLedger.self, files.data("kernel.json"))
        let file = StoredFile<IncidentLedger>(.kernelIncidents, path: files.path("kernel.json"))
        let ledger = try #require(file.load().value)
        let link = ledger.measurements(uptime: 1500) { $0 }.first { $0.component.name == "eth2" }
        #expect(link?.quantities.first { $0.name == .transmitHangs }?.value == 1)
    }

    @Test(arguments: ReleasedFiles.since("0.3.0")) func locationPreferences(release: String) throws {
        let files = try ReleasedFiles(release)
        let views = try PreferenceConstraints(files.cib("preferences.xml")).views
        #expect(views.map(\.from) == ["node-a", "node-a"] && views.map(\.resources) == [["svc"], []])
        #expect(views.first?.to == "node-b")
    }

    @Test(arguments: ReleasedFiles.since("0.3.0")) func aProtectedGuest(release: String) throws {
        let files = try ReleasedFiles(release)
        let saved = try files.cib("protected.xml")
        let record = try #require(GuestRecord.all(in: saved).first)
        #expect(record.name == "vm1" && record.origin == "node-a" && record.awaited.isEmpty)
        let stored = try #require(
            saved.options["forewarn-protect-\(record.resource)"].flatMap { Data(base64Encoded: $0) })
        try ReleasedFiles.whole(GuestRecord.self, stored)
    }

    @Test(arguments: ReleasedFiles.since("0.3.0")) func aNodeThatLeftGetsItsUnitsBack(release: String) async throws {
        let files = try ReleasedFiles(release)
        var commands: [String] = []
        var services = ClusterServices(record: files.path("maintenance/node-b/left-cluster"))
        services.run.result = { words, _ in
            commands.append(words.dropFirst().joined(separator: " "))
            return CommandResult(.exited(code: 0))
        }
        try await services.start()
        #expect(commands == ["enable corosync", "start corosync", "enable pacemaker", "start pacemaker"])
    }
}
