import Cluster
import FoundationEssentials
import HealthModel
import Testing

@testable import DiskProbe
@testable import KernelProbe
@testable import Operations

/// What a release recorded of guests and hardware still compares with what is found today.
@Suite struct ReleasedBaselineTests {
    @Test(arguments: ReleasedFiles.since("0.4.0")) func anUnchangedGuestMatchesItsBaseline(release: String) throws {
        let files = try ReleasedFiles(release)
        let cib = try CIBReading(XMLTree(parsing: Array(files.data("protected.xml"))))
        let record = try #require(GuestRecord.all(in: cib).first)
        let definition = try DomainText(String(decoding: files.data("guest.xml"), as: UTF8.self))
        let (merged, offered) = (DomainMerge.baseline(of: [definition]), DomainMerge.baseline(offering: definition))
        // 0.5.0 added the devices.
        let counts: [Int?] = release == "0.4.0" ? [4, 4] : [5, 12]
        #expect([record.baseline?.count, record.editorBaseline?.count] == counts)
        #expect(record.baseline?.allSatisfy { merged[$0] == $1 } == true)
        #expect(record.editorBaseline?.allSatisfy { offered[$0] == $1 } == true)
        #expect(try !DomainMerge.changesDisks(definition, since: #require(record.baseline)))
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func anUnchangedGuestHasItsDisks(release: String) throws {
        let files = try ReleasedFiles(release)
        let cib: CIBReading = try files.cib("protected.xml")
        let guest: ManagedGuest = try #require(ManagedGuest.all(in: cib).first)
        let record: DiskRecord = DiskRecord(of: guest, in: cib)
        let definition = try DomainText(String(decoding: files.data("guest.xml"), as: UTF8.self))
        #expect(record.domain == "vm1" && record.disks?.count == 1 && record.isCovered(by: definition))
    }

    @Test(arguments: ReleasedFiles.since("0.4.0")) func aPeersGuestChecks(release: String) throws {
        let text = try String(decoding: ReleasedFiles(release).data("guest-checks"), as: UTF8.self)
        let status: String = """
            <cib><configuration/><status><node_state uname="node-a"><transient_attributes><instance_attributes>
            <nvpair name="#forewarn-guest-checks" value="\(text)"/>
            </instance_attributes></transient_attributes></node_state></status></cib>
            """
        let checks = try GuestChecks(of: "node-a", in: CIBReading(XMLTree(parsing: Array(status.utf8))))
        let entry = try #require(checks.entries["vm1"])
        #expect(entry.sections.count == 5 && entry.cause.isEmpty && !entry.hasUnsavedDisks)
    }

    @Test(arguments: ReleasedFiles.since("0.4.0")) func aNarrowedLink(release: String) throws {
        let files = try ReleasedFiles(release)
        let ledger = try ReleasedFiles.whole(IncidentLedger.self, files.data("sysfs/kernel.json"))
        let quantities = ledger.measurements(uptime: 0) { $0 }.flatMap(\.quantities)
        #expect(quantities.first { $0.name == .missingLanes }?.value == 4)
    }

    @Test(arguments: ReleasedFiles.since("0.4.0")) func btrfsWriteErrors(release: String) throws {
        let files = try ReleasedFiles(release)
        var baseline = WriteErrorBaseline(directory: files.path("sysfs"))
        withExtendedLifetime(files) { #expect(baseline.growth(of: "lab/1", to: 7) == 2) }
    }
}
