import HealthModel
import Testing

@testable import Cluster
@testable import Operations

/// A guest that the operator has configured, on libvirt's test driver. It runs on node-a, and node-b is checked.
struct GuestAuditTests {
    private static let mount = #"""
        add resources '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>'
        crm_resource -r fs -p directory -v /srv/guests; ln -s /srv/guests link
        add constraints '<rsc_colocation id="c" rsc="vm" with-rsc="fs" score="INFINITY"/>'

        """#

    private func pair(_ edit: String) async throws -> SavedPair {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.shell(
            #"""
            touch a.img b.img
            echo "<domain type='test'>
            <name>vm</name>
            <memory>1024</memory><os><type>hvm</type></os><devices>
            <disk type='file'><source file='$PWD/a.img'/><target dev='vda'/></disk>
            </devices></domain>" >vm.xml
            echo "<node>$(cat vm.xml)</node>" >node.xml
            device() { sed -i "s|</devices>|$1&|" vm.xml node.xml; }
            cdrom() { device "<disk type='file' device='cdrom'><source file='$1' $2/><target dev='hdc'/></disk>"; }
            add resources '<primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain"/>'
            add constraints '<rsc_location id="vm-a" rsc="vm" node="node-a" score="5"/>'
            crm_resource -r vm -p config -v $PWD/vm.xml
            \#(edit)
            settle
            """#)
        return pair
    }

    /// Publishes the result, and returns what status then shows.
    private func check(_ node: String, of pair: SavedPair) async throws -> [String] {
        let cib = try pair.read()
        let facts = try await GuestFacts(
            ClusterGuests(from: node, in: cib, runner: pair), in: cib,
            hypervisor: Hypervisor(remote: "test://\(pair.directory)/node.xml"))
        let audit = GuestAudit(facts, in: cib, of: node)
        let faults = audit.diagnoses.filter { $0.status == .fail }.compactMap {
            HostFault(check: $0.code, subject: $0.subject)
        }
        try pair.set(GuestChecks.attribute, audit.checks.text, on: node)
        try pair.set(HostFault.attribute, HostFault.text(of: faults), on: node)
        return try HostFault.published(in: pair.read(), online: ["node-a", "node-b"]).map(\.summary)
    }

    @Test(arguments: [
        ("sed -i s/a.img/b.img/ node.xml", "b.img (raw) as its disk vda, but would restart with"),
        ("rm a.img", "has no file"),
        ("cdrom /gone.iso", "has no file /gone.iso"), (mount + "cdrom /gone.iso", "has no file /gone.iso"),
        (#"device "<graphics type='vnc' listen='192.0.2.9'/>""#, "listen address 192.0.2.9"),
        (#"device "<interface type='bridge'><source bridge='gone0'/></interface>""#, "no bridge or interface gone0"),
        (#"device "<interface type='network'><source network='lan'/></interface>""#, "libvirt network lan"),
        (#"device "<emulator>/gone/qemu</emulator>""#, "has no file /gone/qemu"),
        (#"sed -i "s/<type>/<type machine='q53'>/" vm.xml"#, "machine type q53"),
        ("sed -i 's|</os>|<loader>/gone.fd</loader>&|' vm.xml", "has no file /gone.fd"),
        (#"sed -i "s/dev='vda'/& bus='virtoi'/" vm.xml"#, "'virtoi'"),
        (
            #"sed -i "s|a.img'/>|b.img'/><backingStore type='file'><format type='raw'/><source file='$PWD/a.img'/></backingStore>|" node.xml"#,
            "Let a running backup finish"
        ),
        ("rm vm.xml", "is missing"), ("rm node.xml", "libvirt does not answer"),
    ])
    func statusNamesTheGuestAndTheCause(edit: String, cause: String) async throws {
        let found = try await check("node-b", of: pair(edit))
        #expect(found.count == 1 && found.allSatisfy { $0.hasPrefix("vm ") && $0.contains(cause) }, "\(found)")
    }

    @Test func anotherRunningDomainWithTheGuestsDiskIsAFault() async throws {
        let found = try await check("node-b", of: pair("sed -i s/'>vm<'/'>other<'/ node.xml"))
        #expect(found == ["other on node-b can write to a disk of vm, which destroys the data on it"])
    }

    @Test(arguments: [
        "", #"cdrom /gone.iso "startupPolicy='optional'""#, #"device "<graphics type='vnc' listen='0.0.0.0'/>""#,
        mount + "cdrom /srv/guests/a.iso", mount + "cdrom $PWD/link/a.iso",
        mount + "crm_resource -r vm -p config -v /srv/guests/vm.xml",
        "rm a.img; crm_resource -r vm --ban -N node-b", "rm a.img; crm_resource -r vm --meta -p target-role -v Stopped",
    ])
    func theseAreNoFaults(edit: String) async throws {
        #expect(try await check("node-b", of: pair(edit)) == [])
    }

    @Test func theNodesFilesMustAgree() async throws {
        let pair = try await pair("")
        #expect(try await check("node-a", of: pair) == [])
        try await pair.shell("sed -i s/a.img/b.img/ vm.xml node.xml")
        #expect(try await check("node-b", of: pair) == ["the definitions of vm on node-a and node-b differ in disks"])
        #expect(try await check("node-a", of: pair) == [])
    }

    /// The actuator may not see the states in between.
    @Test func everyRequestIsANewReasonToCheck() async throws {
        let pair = try await pair("")
        func reasons() async throws -> Set<String>? {
            let view = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "node-b")
            return try GuestLayout(cib: pair.read(), view: view)?.reasonsToCheckHost
        }
        #expect(try await reasons()?.contains("vm") == true)
        _ = try await check("node-b", of: pair)
        for request in ["1", "2"] {
            try pair.set(GuestChecks.request, request, on: "node-b")
            #expect(try await reasons() == [request])
        }
    }
}
