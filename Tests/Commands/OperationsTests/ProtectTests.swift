import HealthModel
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

@Suite struct ProtectTests {
    static let layout = DRBDLayout(
        sizes: [1 << 30, 1000], addresses: ["node-a": "127.0.0.1", "node-b": "127.0.0.2"], usedPorts: [7800],
        usedMinors: [101])
    private let plain = GuestRecord(
        name: "web", resource: "web", origin: "node-a", nodes: ["node-a", "node-b"], transport: "ssh")

    private func protect(_ record: GuestRecord, on pair: SavedPair) async throws {
        let resources = GuestResources(record: record, cib: try pair.read())
        try await GuestProof(resources: resources, runner: pair).require()
        try await ClusterAccess(runner: pair).change(from: resources.cib, to: resources.added())
        for node in record.nodes { try pair.set("master-web-drbd", "10000", on: node) }
        try await pair.shell("settle; cibadmin -D -X '<rsc_location id=\"web-first-start\"/>'; settle")
    }

    @Test(arguments: [false, true]) func aProtectedGuestPassesDoctorAndMigrates(onDRBD: Bool) async throws {
        let pair = try await SavedPair(document: SavedPair.correct.value)
        var record = plain
        if onDRBD { record.drbd = Self.layout }
        try await protect(record, on: pair)
        #expect(try GuestRecord.all(in: pair.read()) == [record])
        #expect(try await pair.places() == ["svc@node-a", "web@node-a"])
        #expect(
            try await PairDoctor(on: LocalNode(), socket: "", configurationPath: "").offline(pair.path).problems == [])
        #expect(
            try await pair.carryOut(.move(node: "node-a", level: .evacuate)).preview.migrations == ["web"])
    }

    @Test(arguments: [
        ("crm_attribute -N node-a -n standby -v on", "would not keep web on node-a"),
        ("crm_attribute -N node-b -n standby -v on", "No other node would start web"),
        (
            #"add resources '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>'"#,
            "The id web is in use"
        ),
    ])
    func anUnsafePlanIsRefused(edit: String, message: String) async throws {
        let pair = try await SavedPair(document: SavedPair.correct.value)
        try await pair.shell(edit + "; settle")
        let error = await #expect(throws: OperationsError.self) { try await protect(plain, on: pair) }
        #expect(error?.description.contains(message) == true, "\(error as Any)")
    }

    @Test func undoRestoresTheConfigurationUnlessAServiceNeedsTheGuest() async throws {
        let pair = try await SavedPair(document: SavedPair.correct.value)
        let before = try pair.configuration()
        try await protect(plain, on: pair)
        let removal = GuestRemoval(record: plain, cluster: ClusterAccess(runner: pair))
        #expect(try await removal.prove(on: pair.read()) == [])
        #expect(try removal.removed(from: pair.read().stored).child("configuration")?.serialised == before)
        try await pair.shell(#"add constraints '<rsc_order id="later" first="web" then="svc"/>'"#)
        let error = await #expect(throws: OperationsError.self) { try await removal.prove(on: pair.read()) }
        #expect(error?.description.contains("later refers to it") == true)
    }

    @Test func aGuestFollowsTheFileSystemThatHoldsItsImage() async throws {
        let pair = try await SavedPair(document: SavedPair.correct.value)
        var record = plain
        #expect(try await !record.storage.add("/proc/version", cib: pair.read(), run: ProgramRunner()))
        try await pair.shell(
            #"""
            add resources '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>'
            crm_resource -r fs -p directory -v /proc/
            add constraints '<rsc_location id="fs-a" rsc="fs" node="node-a" score="5"/>'; settle
            """#)
        #expect(try await record.storage.add("/proc/version", cib: pair.read(), run: ProgramRunner()))
        try await protect(record, on: pair)
        let move = try await pair.carryOut(.move(node: "node-a", level: .evacuate)).preview
        #expect(move.migrations == nil)
        #expect(try await pair.places() == ["fs@node-b", "svc@node-b", "web@node-b"])
    }

    @Test func onlyTheImportedDiskChangesInTheDefinition() async throws {
        func normalised(_ text: String) async throws -> DomainText {
            try await DomainText(
                Hypervisor(remote: "test:///default").virsh(
                    ["define /proc/self/fd/0; dumpxml web"], input: Array(text.utf8)))
        }
        let old = try await normalised(
            """
            <domain type='test'><name>web</name><memory>1024</memory><os><type>hvm</type></os>
            <metadata><a:os xmlns:a='http://example.org/a' id='7'/></metadata><devices>
            <disk type='file'><driver name='qemu' type='qcow2' discard='unmap'/><source file='/a &amp; b.qcow2'/><target dev='vda'/><serial>S1</serial></disk>
            <disk type='file' device='cdrom'><source file='/c.iso'/><target dev='hdc'/></disk></devices></domain>
            """)
        #expect(old.writableDisks.map(\.path) == ["/a & b.qcow2"])
        let new = try await normalised(old.replacingDisks(["vda": "/dev/drbd100"]))
        #expect(new.writableDisks.map(\.path) == ["/dev/drbd100"])
        #expect(
            ["type='raw' cache='none' discard='unmap'", "<serial>S1<", "<a:os xmlns:a", "/c.iso"].allSatisfy {
                new.text.contains($0)
            })
    }

    @Test(arguments: ["", "a b", "../x", "-x", "12", "a;b", "bür", String(repeating: "a", count: 65)])
    func aNameThatIsNoPlainWordIsRefused(name: String) {
        #expect(throws: OperationsError.self) { try GuestRequest(name: name).validate() }
    }

    @Test(arguments: [("Outgoing migration", 70, true), ("Outgoing migration", 5, false), ("Backup", 70, false)])
    func onlyPacemakersOwnMigrationIsAborted(operation: String, seconds: Int, isAborted: Bool) {
        let job = Hypervisor.fields("Operation:        \(operation)\nTime elapsed:     \(seconds)000        ms\n")
        let failure = ClusterGuests.Failure(resource: "web", definitionFile: "", lasted: 60, began: 1000)
        #expect(MigrationAbort.isOverdue(job: job, failure, now: 1071) == isAborted)
    }
}
