import HealthModel
import Synchronization
import Testing

@testable import Cluster

@Suite struct GuestReadinessTests {
    private func disk(_ path: String, _ target: String = "vda") -> String {
        let (type, attribute) = path.hasPrefix("/dev/") ? ("block", "dev") : ("file", "file")
        return "<disk type='\(type)'><source \(attribute)='\(path)'/><target dev='\(target)'/></disk>"
    }

    @Test func aDeadLibvirtShowsOnBothNodesAndInTheRevision() async throws {
        let pair = try await GuestPair()
        #expect(await pair.verdict().hasPrefix("unknown"))
        await pair.run()
        for node in ["a", "b"] { #expect(await pair.verdict(seenOn: node) == "ready") }
        let before = try await pair.reader.revision()
        pair.shared.isDown.withLock { $0 = ["b"] }
        await pair.run(rounds: 2)
        for node in ["a", "b"] {
            #expect(await pair.verdict(seenOn: node).hasPrefix("no: libvirt on b does not answer"))
        }
        let after = try await pair.reader.revision()
        #expect(try await pair.reader.observe().revision == after && after != before)
        pair.shared.isDown.withLock { $0 = [] }
        pair.shared.attributes.withLock { $0 = [:] }
        await pair.run()
        #expect(await pair.verdict() == "ready")
    }

    @Test func bothNodesKnowTheLinksOfTheClustersGuestsAlone() async throws {
        let own =
            "<interface type='bridge'><source bridge='br0'/></interface>"
            + "<interface type='direct'><source dev='eth4' mode='bridge'/></interface>"
            + "<interface type='bridge'><source bridge='br1'/><link state='down'/></interface>"
        let other = GuestPair.domain("other", devices: "<interface type='bridge'><source bridge='br2'/></interface>")
        let pair = try await GuestPair(domains: GuestPair.domain(devices: own) + other)
        await pair.run()
        for node in ["a", "b"] { #expect(await pair.watches[node]?.links.all == ["br0", "eth4"]) }
        #expect(try await pair.reader.observe().paths?.links == ["br0", "eth4"])
        try pair.define(other, on: "a")
        await pair.run()
        #expect(await pair.watches["b"]?.links.all == ["br0", "eth4"])
    }

    @Test func aMigrationThatOutlivesItsTimeoutIsAwaited() async throws {
        let pair = try await GuestPair()
        try await pair.cluster.blockGuest()
        try await pair.start("a")
        try pair.define(GuestPair.domain(), on: "b")
        await pair.run()
        #expect(await pair.verdict().hasSuffix("`virsh domjobabort vm` on a"))
        #expect(await pair.watches["a"]?.hasArrived("vm", on: "b") == false)
        try pair.define("", on: "a")
        await pair.run()
        #expect(await pair.verdict() == "ready")
        #expect(await pair.watches["a"]?.hasArrived("vm", on: "b") == true)
    }

    @Test func theConfigFileIsNeededOnTheTarget() async throws {
        let pair = try await GuestPair()
        let path = pair.cluster.directory + "/vm.xml"
        try await pair.cluster.shell("touch \(path); crm_resource -r vm -p config -v \(path)")
        for node in ["a", "b"] { try await pair.start(node) }
        await pair.run(rounds: 1, on: ["a"])
        try await pair.cluster.shell("rm \(path)")
        await pair.run()
        #expect(await pair.verdict().hasPrefix("no: b has no file \(path)"))
    }

    @Test func aBoundGuestThatFitsNowhereTakesNoRoomFromOthers() async throws {
        let pair = try await GuestPair(
            FileCluster.guest() + FileCluster.guest("big"),
            constraints: "<rsc_location id='l' rsc='big' node='a' score='INFINITY'/>",
            domains: GuestPair.domain() + GuestPair.domain("big").replacing("1024", with: "4096"))
        await pair.run()
        #expect(await pair.verdict() == "ready")
        #expect(await pair.verdict("big").hasPrefix("no: "))
    }

    @Test func onlyALivingActuatorCounts() async throws {
        let pair = try await GuestPair()
        await pair.run(on: ["a"])
        #expect(await pair.verdict() == "unchecked", "the peer has an older version")
        await pair.run()
        #expect(await pair.verdict() == "ready")
        await pair.run(rounds: 4, on: ["a"])
        #expect(await pair.verdict().hasPrefix("unknown: b has no current"))
        try await pair.start("a")
        await pair.run(rounds: 2, on: ["a"])
        #expect(await pair.verdict().hasPrefix("unknown: b has no current"))
    }

    @Test func aSourceWithoutLibvirtIsJudgedByItsLastKnownNeeds() async throws {
        let pair = try await GuestPair()
        await pair.run()
        pair.shared.isDown.withLock { $0 = ["a"] }
        try await pair.start("a")
        await pair.run()
        #expect(await pair.verdict() == "ready")
    }

    @Test(arguments: ["together", "pinned", "arrived", "zfs"]) func memoryCountsTheGuestsStillToArrive(way: String)
        async throws
    {
        let pair = try await GuestPair(
            FileCluster.guest() + FileCluster.guest("other"),
            constraints: way == "pinned" ? "<rsc_location id='l' rsc='other' node='b' score='-INFINITY'/>" : "",
            domains: GuestPair.domain() + GuestPair.domain("other"))
        if way == "arrived" { try pair.define(GuestPair.domain("other"), on: "b") }
        if way == "zfs" { try pair.cluster.write("b/proc/spl/kstat/zfs/arcstats", "size  4  1073741824\n") }
        await pair.run()
        #expect(
            await pair.verdict().hasPrefix(way == "together" ? "no: b has less free memory than the 2048" : "ready"))
        if way == "together" { #expect(await pair.verdict("other") == "ready") }
    }

    @Test func severalTargetsShareTheGuestsAndTheLowestPriorityStays() async throws {
        let names = ["vm", "web", "zoo"]
        let pair = try await GuestPair(
            names.map { FileCluster.guest($0) }.joined(), domains: names.map { GuestPair.domain($0) }.joined())
        try await pair.cluster.shell(
            #"cibadmin -C -o nodes -X '<node id="3" uname="c"/>'; crm_resource -r zoo -m -p priority -v 1"#)
        try await pair.cluster.settle("--node-up c")
        try pair.define("", on: "c")
        try pair.cluster.write("c/proc/meminfo", "MemAvailable:    1572864 kB\n")
        for node in ["a", "b", "c"] { try await pair.start(node) }
        await pair.run(on: ["a", "b", "c"])
        let watch = try #require(pair.watches["a"])
        #expect(await watch.guests?.map { $0.readiness.values.count { $0 == .ready } } == [2, 0, 2])
        let memory = await watch.memory(from: "a")
        #expect(memory.needs["zoo"] == [.normal: 1024] && memory.free["c"]?[.normal] == memory.free["b"]?[.normal])
        #expect((1024..<2048).contains(memory.free["c"]?[.normal] ?? 0))
    }

    @Test func eachMissingPartIsNamedUntilItIsRepaired() async throws {
        let network = "<network><name>lan</name><bridge name='virbr1'/></network>"
        let devices =
            disk("/dev/vg/vm") + disk("/hidden/from/us.img", "vdb")
            + "<interface type='bridge'><source bridge='br0'/></interface>"
            + "<interface type='network'><source network='lan'/></interface>"
        let pair = try await GuestPair(domains: GuestPair.domain(devices: devices) + network)
        for path in [
            "a/sys/class/net/br0", "b/sys/class/net/lo", "a/sys/class/block/sda", "b/sys/class/block/sda",
            "b/run/udev/data/b8:0",
        ] {
            try pair.cluster.write(path, "")
        }
        try pair.cluster.write("a/run/udev/data/b253:0", "S:vg/vm\n")
        for (lack, path, content) in [
            ("block device /dev/vg/vm", "b/run/udev/data/b253:4", "S:vg/vm\n"),
            ("bridge or interface br0", "b/sys/class/net/br0", ""),
            ("active libvirt network lan", "b.xml", "<node>\(network)</node>"),
        ] {
            await pair.run()
            #expect(await pair.verdict().hasPrefix("no: b has no \(lack);"))
            try pair.cluster.write(path, content)
        }
        await pair.run()
        #expect(await pair.verdict() == "ready")
    }

    @Test(arguments: [("/tmp/", false, true), ("/srv", true, true), ("/tm", false, false)])
    func storageThatPacemakerBringsIsNotMissing(mount: String, isGrouped: Bool, isReady: Bool) async throws {
        let resources =
            "<primitive id='fs' class='ocf' provider='heartbeat' type='Filesystem'>"
            + FileCluster.set("p", ["directory": mount], kind: "instance_attributes") + "</primitive>"
            + FileCluster.guest()
        let pair = try await GuestPair(isGrouped ? "<group id='g'>\(resources)</group>" : resources)
        try pair.cluster.write("büro 1.img", "")
        try pair.define(GuestPair.domain(devices: disk(pair.cluster.directory + "/büro 1.img")), on: "a")
        await pair.run(rounds: 1, on: ["a"])
        try await pair.cluster.shell("rm ./*.img")
        await pair.run()
        #expect(await pair.verdict().hasPrefix(isReady ? "ready" : "no: b has no file /tmp/"))
    }

    @Test func aHostDeviceRulesOutOnlyLiveMigration() async throws {
        let device =
            "<hostdev mode='subsystem' type='pci'><source><address bus='6' slot='2' function='0'/></source></hostdev>"
        let pair = try await GuestPair(domains: GuestPair.domain("gpu", devices: device) + GuestPair.domain("other"))
        await pair.run()
        #expect(await pair.verdict().hasPrefix("unknown: the domain of vm cannot be identified"))
        try pair.cluster.write("config.xml", "<domain>\n  <name>gpu</name>\n</domain>\n")
        try await pair.cluster.shell("crm_resource -r vm -p config -v $PWD/config.xml")
        try await pair.start("a")
        await pair.run()
        let verdict = await pair.verdict()
        try #require(verdict.hasPrefix("no: vm cannot live-migrate because it has a passed-through PCI device"))
        try await pair.cluster.shell(String(verdict.split(separator: "`")[1]))
        #expect(try await pair.reader.observe().guests?.first?.readiness == ["b": .ready])
    }

    @Test func onlyHardwareFeaturesOfTheCPUAreNeeded() async throws {
        let runner = GuestPair.Node(name: "a", directory: "/tmp", shared: GuestPair.Shared())
        let model = try #require(
            await Libvirt(runner: runner, uri: "test:///default").features(
                ofModel: XMLTree(name: "model", text: "Haswell"), architecture: XMLTree(name: "arch", text: "x86_64")))
        func need(_ cpu: String) throws -> String? {
            CPUFeatures.need(
                of: try XMLTree(parsing: Array(cpu.utf8)), model: model,
                host: ["avx2", "avx512f", "hle", "x2apic", "smx", "pku"])?.name
        }
        #expect(
            try need("<cpu><feature policy='disable' name='hle'/><feature policy='require' name='pku'/></cpu>")
                == "avx2 pku")
        #expect(try need("<cpu mode='host-passthrough'/>") == "avx2 avx512f")
    }

    @Test(arguments: [0, 1, 50]) func theNumberOfCommandsDoesNotGrowWithTheGuests(count: Int) async throws {
        let names = (0..<count).map { "vm\($0)" }
        let pair = try await GuestPair(
            names.map { FileCluster.guest($0) }.joined(), domains: names.map { GuestPair.domain($0) }.joined())
        try pair.cluster.write("b/proc/meminfo", "MemAvailable: 99000000 kB\n")
        await pair.run()
        pair.shared.commands.withLock { $0 = 0 }
        await pair.run(rounds: 1)
        #expect(pair.shared.commands.withLock { $0 } == (count == 0 ? 0 : 6))
        if let last = names.last { #expect(await pair.verdict(last) == "ready") }
    }
}
