import Testing

@testable import Cluster
@testable import Operations

struct DomainMergeTests {
    static func disk(_ target: String, _ path: String, _ rest: String = "") -> String {
        "\n<disk type='file'><source file='\(path)'/>\(rest)<target dev='\(target)'/></disk>"
    }

    static func domain(memory: Int = 1, _ devices: String = disk("vda", "/a")) throws -> DomainText {
        try DomainText(
            "<domain type='test'>\n<name>web</name>\n<memory unit='GiB'>\(memory)</memory><os><type>hvm</type></os>"
                + "<devices>\(devices)\n</devices></domain>\n")
    }

    @Test func anEditWaitsForTheRestartWhileLiveChangesAreTaken() throws {
        let (first, both) = (try Self.domain(), Self.disk("vda", "/a") + Self.disk("vdb", "/b"))
        var baseline = DomainMerge.baseline(of: [first])
        // The file, the running guest, and the result.
        for (stored, live, wanted) in try [
            (Self.domain(memory: 2), first, Self.domain(memory: 2)),
            (Self.domain(memory: 2), Self.domain(both), Self.domain(memory: 2, both)),
            (Self.domain(memory: 3, both), Self.domain(memory: 2, both), Self.domain(memory: 3, both)),
            (Self.domain(memory: 3, both), Self.domain(memory: 4), Self.domain(memory: 4)),
            (Self.domain(memory: 4, Self.disk("vda", "/old")), Self.domain(memory: 4), Self.domain(memory: 4)),
            (
                Self.domain(memory: 4, "<video/>"), Self.domain(memory: 4),
                Self.domain(memory: 4, "<video/>" + Self.disk("vda", "/a"))
            ),
        ] {
            #expect(try DomainMerge(stored, live: live, baseline: baseline).result.text == wanted.text)
            baseline = DomainMerge.baseline(of: [wanted, live])
        }
    }

    @Test(arguments: [
        ("\n", "\r\n"), ("'", "\""), ("<domain ", "\u{FEFF}<?xml version='1.0'?><!-- <disk> é --><domain "),
        ("<devices>", "<devices ><!--> <disk/> -->"),
    ])
    func formattingDoesNotMatter(old: String, new: String) throws {
        let edited = try DomainText(Self.domain().text.replacing(old, with: new))
        let live = try Self.domain(Self.disk("vda", "/new>", "<serial><![CDATA[<a>]]></serial>"))
        #expect(try edited.sectionDigests == Self.domain().sectionDigests)
        #expect(try DomainMerge(edited, live: live, baseline: nil).result.sectionDigests == live.sectionDigests)
    }

    @Test func whatLibvirtFillsInIsNoDifference() async throws {
        let written = try Self.domain(
            """
            <disk type='network'><source protocol='nbd' name='x'><host name='h'/></source><target dev='vda'/></disk>
            <disk type='network'><source protocol='iscsi' name='iqn.x'><host name='h'/></source><target dev='vdb'/></disk>
            <disk type='file' device='cdrom'><source file='/c.iso'/><target dev='hdc'/></disk>
            <interface type='network'><source network='default'/></interface>
            """)
        let live = try await DomainText(
            Hypervisor(remote: "test:///default").virsh(
                ["create /proc/self/fd/0; dumpxml web"], input: Array(written.text.utf8)))
        #expect(DomainHardware(written.xml).differences(from: DomainHardware(live.xml)).map(\.text) == [])
    }

    @Test(arguments: [nil, ["disk vda": ["other"]]] as [DomainMerge.Baseline?])
    func libvirtsDefinitionNeverChangesADisk(offered: DomainMerge.Baseline?) throws {
        let file = try Self.domain(Self.disk("vda", "/current") + Self.disk("vdb", "/b"))
        #expect(try DomainMerge(edited: Self.domain(), file: file, offered: offered).result.text == file.text)
    }

    @Test func anEditOfLibvirtsOldDefinitionKeepsLaterChanges() throws {
        let later = Self.disk("vdb", "/b")
        let merge = try DomainMerge(
            edited: Self.domain(memory: 2, "<video/>" + Self.disk("vda", "/a")), file: Self.domain(later),
            offered: DomainMerge.baseline(of: [Self.domain()]))
        #expect(try merge.result.text == Self.domain(memory: 2, later).text)
    }

    @Test func aBackingFileCountsOnlyIfTheFileNamesIt() throws {
        let plain = try DomainHardware(Self.domain().xml)
        let chained = try DomainHardware(
            Self.domain(Self.disk("vda", "/a", "<backingStore><source file='/base'/></backingStore>")).xml)
        #expect(plain.differences(from: chained).isEmpty)
        #expect(chained.differences(from: plain).map(\.losesData) == [true])
    }

    @Test func aPasswordIsNeitherShownNorDigested() throws {
        let (old, new) = try (Self.domain("\n<graphics passwd='one'/>"), Self.domain("\n<graphics passwd='two'/>"))
        #expect(new.changes(from: old.text) == ["- <graphics passwd=...", "+ <graphics passwd=..."])
        #expect(old.sectionDigests == new.sectionDigests)
    }
}
