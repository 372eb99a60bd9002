import FoundationEssentials
import Glibc
import HealthModel
import Testing

@testable import Cluster
@testable import Operations

/// What a release recorded of a database's copies still keeps a stale one from being promoted.
@Suite struct ReleasedCopyTests {
    private static let moments: [String] = [
        "following", "replaced", "asking", "rewinding", "alone", "behind", "overridden",
    ]

    private func record(_ moment: String, in files: ReleasedFiles) throws -> SuccessionRecord {
        let all: [SuccessionRecord] = SuccessionRecord.all(in: try files.cib("copies/\(moment).xml"))
        #expect(all.count == 1)
        return try #require(all.first)
    }

    /// Pacemaker chose the first primary, so the names differ between recordings.
    private func roles(_ moment: String, in files: ReleasedFiles) throws -> (primary: String, other: String) {
        let instances: [String: Succession.Instance] = try record(moment, in: files).instances
        let primary: String? = instances.first { $0.value == .promoted }?.key
        let other: String? = instances.first { $0.value != .promoted }?.key
        return (try #require(primary), try #require(other))
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aFollowerMayTakeOver(release: String) throws {
        let files = try ReleasedFiles(release)
        let (primary, replica) = try roles("following", in: files)
        let succession: Succession = try record("following", in: files).succession
        #expect(succession.lastPrimary == primary && succession.followers == [primary, replica])
        #expect(succession.lag[replica] == .current && succession.absences.isEmpty && !succession.distrustsReboot)
    }

    @Test(arguments: ReleasedFiles.since("0.5.0"), ["replaced", "behind", "overridden"])
    func aCopyThatWasLeftBehindStaysBarred(release: String, moment: String) throws {
        let former: [String: Succession.Absence.Role] = [
            "replaced": .primary, "behind": .replica, "overridden": .overridden,
        ]
        let files = try ReleasedFiles(release)
        let (primary, absent) = try roles(moment, in: files)
        let record: SuccessionRecord = try self.record(moment, in: files)
        let succession: Succession = record.succession
        #expect(succession.lastPrimary == primary && succession.mayPromote(primary) && !succession.mayPromote(absent))
        let absence: Succession.Absence = try #require(succession.absences[absent])
        #expect(absence.role == former[moment] && absence.since > 1_799_000_000)
        // Only Redis was recorded beside a quorum device.
        #expect(succession.distrustsReboot == (record.resource == "redis"))
    }

    @Test(arguments: ReleasedFiles.since("0.5.0"), ReleasedCopyTests.moments)
    func storingItAgainChangesNothing(release: String, moment: String) throws {
        let files = try ReleasedFiles(release)
        let record: SuccessionRecord = try self.record(moment, in: files)
        let saved: XMLTree = try files.cib("copies/\(moment).xml").stored
        #expect(record.isStored(record.succession))
        #expect(ReleasedFiles.outline(record.storing(record.succession)) == ReleasedFiles.outline(saved))
    }

    @Test(arguments: ReleasedFiles.since("0.5.0"), ReleasedCopyTests.moments)
    func itIsRemovedWhole(release: String, moment: String) throws {
        let record: SuccessionRecord = try self.record(moment, in: ReleasedFiles(release))
        let left: [String] = ReleasedFiles.outline(record.storing(Succession())).filter {
            $0.contains("forewarn-primary-")
        }
        #expect(left == [])
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aRejoinStillAsks(release: String) throws {
        let files = try ReleasedFiles(release)
        let node: String = try roles("asking", in: files).other
        let cib: CIBReading = try files.cib("copies/asking.xml")
        let record: RejoinRecord = try #require(cib.rejoinRecord(of: node))
        #expect(record.state == .asks && record.text.hasPrefix("pg: \(node) was not switched over cleanly."))
        #expect(record.attributeValue == cib.transientAttributes(of: node)[RejoinRecord.attribute])
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aRejoinsBanIsStillItsOwn(release: String) throws {
        let files = try ReleasedFiles(release)
        let node: String = try roles("rewinding", in: files).other
        let cib: CIBReading = try files.cib("copies/rewinding.xml")
        let ids: [String] = cib.constraints.ids
        #expect(ids.contains("\(ClusterAccess.rejoinBanPrefix)pg-\(node)"))
        #expect(CopyNeeds(cib).all == [CopyNeeds.Need(resource: "pg", node: node, isAutomatic: true)])
    }

    /// PAF's marks are in its user's home. The pgsql agent has the same ones in a folder that can be chosen.
    @Test(.enabled(if: geteuid() == 0, "runuser needs root"), arguments: ReleasedFiles.since("0.5.0"))
    func anInterruptedRewindGetsItsFilesBack(release: String) async throws {
        let files = try ReleasedFiles(release)
        try FileManager.default.createDirectory(atPath: files.path("data"), withIntermediateDirectories: false)
        let text: String = """
            <cib><configuration><resources><primitive id="pg" type="pgsql"><instance_attributes>
            <nvpair name="psql" value="/bin/false"/><nvpair name="rep_mode" value="sync"/><nvpair name="pgdba" value="root"/>
            <nvpair name="pgdata" value="\(files.path("data"))"/>
            <nvpair name="tmpdir" value="\(files.path("copies/marks"))"/>
            </instance_attributes></primitive></resources></configuration></cib>
            """
        let cib = try CIBReading(XMLTree(parsing: Array(text.utf8)))
        let layout: PostgresLayout = try #require(PostgresLayout.all(in: cib).first)
        let copy: PostgresCopy = PostgresCopy(layout)
        #expect(copy.isLocked && copy.isIncomplete)
        // There is no primary to compare it with.
        _ = try? await copy.inspect(RepairSituation(local: "a", primary: "b", localHost: "a", primaryHost: "b"))
        let kept: Data = try files.data("copies/marks/forewarn-kept/postgresql.auto.conf")
        #expect(try files.data("data/postgresql.auto.conf") == kept)
        for step in [RejoinStep.markComplete(keepsOld: true), .release] { _ = try await copy.perform(step) }
        let left: [String] = try FileManager.default.contentsOfDirectory(atPath: files.path("copies/marks"))
        withExtendedLifetime(files) { #expect(left == []) }
    }
}
