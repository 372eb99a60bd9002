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

    @Test(arguments: ["passwd='one' port='5901'", "passwd='two' port='5900'", "port='5900'"])
    func anEditOfTheConsoleIsTakenAndNotRecorded(attributes: String) throws {
        let (old, new) = try (
            Self.domain("\n<graphics autoport='no' passwd='one' port='5900'/>"),
            Self.domain("\n<graphics autoport='no' \(attributes)/>")
        )
        let offered = DomainMerge.baseline(offering: old)
        #expect(try DomainMerge(edited: new, file: old, offered: offered, live: old).result.text == new.text)
        #expect(try DomainMerge(edited: old, file: new, offered: offered, live: old).result.text == new.text)
        #expect(DomainMerge.baseline(offering: new) == offered)
    }

    @Test func anEditOfLibvirtsOldDefinitionKeepsLaterChanges() throws {
        let later = Self.disk("vdb", "/b")
        let merge = try DomainMerge(
            edited: Self.domain(memory: 2, "<video/>" + Self.disk("vda", "/a")), file: Self.domain(later),
            offered: DomainMerge.baseline(offering: Self.domain()))
        #expect(try merge.result.text == Self.domain(memory: 2, later + "<video/>").text)
        #expect(merge.declined == ["disk vda", "disk vdb"])
    }

    static func card(_ number: Int, slot: Int) -> String {
        "\n<interface type='network'><mac address='52:54:00:00:00:0\(number)'/><source network='net\(number)'/>"
            + "<address type='pci' slot='\(slot)'/></interface>"
    }

    /// Each step plugs, edits in or removes a device, and is merged. The guest restarts now and then.
    @Test(arguments: 0..<40) func noDeviceIsDroppedOrBroughtBack(seed: Int) throws {
        let kinds =
            ["watchdog", "rng", "vsock"].map { "\n<\($0) model='x'/>" } + (1...4).map { Self.card($0, slot: $0) }
        func domain(_ chosen: Set<Int>) throws -> DomainText {
            try Self.domain(Self.disk("vda", "/a") + chosen.sorted().map { kinds[$0] }.joined())
        }
        var state = UInt64(seed) &+ 1
        func draw(_ count: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % count
        }
        var (wanted, running, offered): (Set<Int>, Set<Int>, Set<Int>) = ([3], [3], [3])
        var file = try domain(wanted)
        for step in 0..<12 {
            let (baseline, offer) = try (
                DomainMerge.baseline(of: [file, domain(running)]), DomainMerge.baseline(offering: domain(offered))
            )
            let (device, action) = (draw(kinds.count), draw(4))
            if action == 0 { (running, offered) = (wanted, wanted) }
            if action == 1, !wanted.contains(device), !running.contains(device), !offered.contains(device) {
                offered.insert(device)
                wanted.insert(device)
                file = try DomainMerge(edited: domain(offered), file: file, offered: offer, live: domain(running))
                    .result
            } else if action > 1, wanted.contains(device) == running.contains(device) {
                running.formSymmetricDifference([device])
                wanted.formSymmetricDifference([device])
            }
            file = try DomainMerge(file, live: domain(running), baseline: baseline).result
            let expected = try DomainDevices(domain(wanted)).elements.keys.sorted()
            try #require(DomainDevices(file).elements.keys.sorted() == expected, "step \(step)")
        }
    }

    /// After a migration, `virsh edit` starts from the running guest, which lacks the card too.
    @Test(arguments: ["node-a 3", "node-b 1"]) func anEditTakesBackAWaitingCard(process: String) throws {
        let (with, without) = try (Self.domain(Self.card(1, slot: 5)), Self.domain())
        let merge = try DomainMerge(
            edited: without, file: with, offered: DomainMerge.baseline(offering: with, process: "node-a 3"),
            live: without, process: process)
        #expect(merge.result.xml.descendants("interface").isEmpty == (process == "node-a 3"))
    }

    @Test func aWaitingCardGivesItsSlotToOneThatWasPluggedIn() throws {
        let (file, first) = try (Self.domain(Self.card(1, slot: 5)), Self.domain("<video/>"))
        let merge = try DomainMerge(
            file, live: Self.domain(Self.card(2, slot: 5)), baseline: DomainMerge.baseline(of: [file, first]))
        #expect(merge.result.xml.descendants("interface").map { $0.child("address") != nil } == [true, false])
    }

    @Test func aResizeChangesOnlyItsVolume() throws {
        var layout = DRBDLayout(sizes: [1 << 20, 1 << 20], addresses: ["a": "10.0.0.1"], usedPorts: [], usedMinors: [])
        let old = layout.file(name: "web", devices: ["/a", "/b"], isVersion9: false)
        layout.volumes[1].bytes = try DiskGrowth.parse("vdb=3GiB").bytes
        #expect(
            DiskGrowth.resized(old, to: layout.volumes[1])
                == layout.file(name: "web", devices: ["/a", "/b"], isVersion9: false))
        #expect(layout.volumes[1].bytes == 3 << 30 && (try? DiskGrowth.parse("vdb=3")) == nil)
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
