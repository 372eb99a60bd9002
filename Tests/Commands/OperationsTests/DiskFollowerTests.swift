import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// A guest on libvirt's test driver, with a definition on each node, under Pacemaker's real scheduler.
struct DiskFollowerTests {
    /// By target: the top layer, then its backing files.
    typealias Disks = [String: [String]]

    private static let first: Disks = ["vda": ["/base"]]
    private static let nodes: [String] = ["node-a", "node-b"]

    private let pair: SavedPair

    init() async throws {
        pair = try await SavedPair(
            SavedPair.service + """
                <primitive id='vm' class='ocf' provider='heartbeat' type='VirtualDomain'><instance_attributes id='i'>
                <nvpair id='c' name='config' value='/etc/libvirt/web.xml'/></instance_attributes>
                <meta_attributes id='m'><nvpair id='s' name='resource-stickiness' value='100'/></meta_attributes></primitive>
                """, constraints: "<rsc_location id='vm-a' rsc='vm' node='node-a' score='5'/>")
        for node in Self.nodes { try write(Self.domain(Self.first), to: "\(node).xml") }
        try run(Self.first)
    }

    private static func domain(_ disks: Disks) -> String {
        let devices: [String] = disks.sorted { $0.key < $1.key }.map { target, layers in
            let backing: String = layers.dropFirst().reversed().reduce("") {
                "<backingStore type='file'><format type='raw'/><source file='\($1)'/>\($0)</backingStore>"
            }
            return "\n<disk type='file'><source file='\(layers[0])'/>\(backing)<target dev='\(target)'/></disk>"
        }
        return """
            <domain type='test'>
            <name>shop</name>
            <memory>1024</memory><os><type>hvm</type></os><devices>\(devices.joined())
            </devices></domain>
            """
    }

    private func write(_ text: String, to name: String) throws {
        try PrivateFile.replace("\(pair.directory)/\(name)", with: Array(text.utf8))
    }

    private func run(_ disks: Disks) throws { try write("<node>\(Self.domain(disks))</node>", to: "live.xml") }

    private func file(of node: String) throws -> DomainText {
        try DomainText(GuestFiles.text("\(pair.directory)/\(node).xml") ?? "")
    }

    private func follow(on node: String) async throws {
        let directory: String = pair.directory
        _ = try await DiskFollower(
            local: node, cluster: ClusterAccess(runner: pair),
            hypervisor: Hypervisor(remote: "test://\(directory)/live.xml"), locate: { _ in "\(directory)/\(node).xml" }
        ).follow()
    }

    private func place(after event: SchedulerRun.Event = .nothing) async throws -> String? {
        try await SchedulerRun(event, on: pair.read(), runner: pair).after.first { $0.resource == "vm" }?.node
    }

    private func writable(_ disks: Disks) throws -> [String: String] {
        DomainHardware(try DomainText(Self.domain(disks)).xml).disks
    }

    /// After any changes the guest keeps running, and a node may start it exactly if its definition names the current disks.
    @Test(arguments: UInt64(1)...4) func aGuestStartsOnlyOnItsCurrentDisks(seed: UInt64) async throws {
        var (disks, state): (Disks, UInt64) = (Self.first, seed)
        try await follow(on: "node-a")
        for step in 0..<6 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            switch (state >> 33) % 6 {
            case 0: disks["vda"] = ["/copy\(step)"]
            case 1: disks["vda"]?.insert("/overlay\(step)", at: 0)
            case 2: disks["vda"] = disks["vda"]?.suffix(1)
            case 3: disks["vdb"] = ["/attached\(step)"]
            case 4: disks["vdb"] = nil
            default: try write(file(of: "node-a").text, to: "node-b.xml")
            }
            try run(disks)
            for node in Self.nodes { try await follow(on: node) }
            let isCurrent: Bool = try DomainHardware(file(of: "node-b").xml).disks == writable(disks)
            #expect(try await place() == "node-a", "\(disks)")
            #expect(try DomainHardware(file(of: "node-a").xml).disks == writable(disks))
            #expect(try await place(after: .crash(node: "node-a")) == (isCurrent ? "node-b" : nil), "\(disks)")
        }
    }

    @Test func theFilesAgreeAgainAfterABackup() async throws {
        for layers in [["/one", "/base"], ["/two", "/one", "/base"], ["/base"]] {
            try run(["vda": layers])
            for node in Self.nodes { try await follow(on: node) }
            #expect(try await place(after: .crash(node: "node-a")) == (layers.count == 1 ? "node-b" : nil))
        }
        #expect(try file(of: "node-a").text == file(of: "node-b").text)
    }

    @Test func aDiskThatWaitsForTheNextStartIsKept() async throws {
        let planned: String = Self.domain(["vda": ["/base"], "vdb": ["/later"]])
        for node in Self.nodes { try write(planned, to: "\(node).xml") }
        for node in Self.nodes + Self.nodes { try await follow(on: node) }
        #expect(try file(of: "node-a").text == planned)
        #expect(try await place(after: .crash(node: "node-a")) == "node-b")
    }

    @Test func aNodeWhoseFileIsRestoredBansItself() async throws {
        try await follow(on: "node-a")
        try write(Self.domain(["vda": ["/older"]]), to: "node-b.xml")
        try await follow(on: "node-b")
        #expect(try await place(after: .crash(node: "node-a")) == nil)
    }

    @Test func aDefinitionThatCannotBeWrittenBlocksARestartOnTheSameNode() async throws {
        try await pair.shell("mkdir node-a.xml.new")
        try run(["vda": ["/copy"]])
        try await follow(on: "node-a")
        #expect(try await place() == "node-a")
        try await pair.shell("settle -i vm_monitor_0@node-a=7; crm_resource -r vm --meta -g is-managed | grep false")
        try write("<node/>", to: "live.xml")
        #expect(try await place() == nil)
        try await follow(on: "node-a")
        #expect(try await place() == nil)
        try write(Self.domain(["vda": ["/copy"]]), to: "node-b.xml")
        try await follow(on: "node-b")
        #expect(try await place() == "node-b")
    }

    /// The advice for a guest that is down names the loss, and its command works.
    @Test func theOperatorCanOverrideTheBan() async throws {
        try run(["vda": ["/copy"]])
        try await follow(on: "node-a")
        func advice() throws -> String {
            try PlacementBlockers(pair.read()).blockers(of: "vm", on: "node-b").map(\.text).joined()
        }
        #expect(try advice().contains("old disks") && !advice().contains("--delete"))
        try await pair.shell("settle -d node-a")
        try await follow(on: "node-b")
        #expect(try advice().contains("lose everything"))
        try await pair.shell(try #require(advice().firstMatch(of: #/cibadmin .*/#)).output + "; settle")
        try run(Self.first)
        try await follow(on: "node-b")
        #expect(try await place() == "node-b")
        #expect(try OutdatedNodes(resource: "vm").names(in: pair.read()) == ["node-a"])
    }

    @Test func onlyGuestsOutsideTheClusterAreReported() async throws {
        let guests: RunningGuests = RunningGuests(folder: pair.directory + "/run")
        #expect(try guests.outside(pair.read(), on: "node-b") == [])
        try await pair.shell("mkdir run; touch run/shop.xml run/shop.pid run/shop.xml.new 'run/b ü.r.xml'")
        try await follow(on: "node-a")
        #expect(try guests.outside(pair.read(), on: "node-b") == ["b ü.r"])
        try await pair.shell("crm_attribute -N node-b -n standby -v on")
        let outside: [String] = try #require(try guests.outside(pair.read(), on: "node-b"))
        #expect(outside == ["b ü.r", "shop"])
        try pair.set(RunningGuests.attribute, RunningGuests.text(of: outside), on: "node-b")
        let view: ClusterView = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "node-a")
        #expect(view.nodes.map(\.outsideGuests) == [nil, outside])
        #expect(
            try await pair.doctor().results.contains { $0.code == "guest-outside-cluster" && $0.text.contains("shop") }
        )
    }
}
