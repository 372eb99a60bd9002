internal import AgentAPI
internal import HealthModel
internal import LinuxAccess
internal import Migrations

@testable import AgentConfiguration
@testable import HealthStore
@testable import Operations
@testable import PowerControl

/// What people write or type, and what the commands read back from disk and from other tools.
enum SettingsTargets {
    static let all: [FuzzTarget] = [
        FuzzTarget(
            "configuration", texts: ["[node]\nmode = \"act\"\n[cluster]\ncall_deadline = \"10s\"\n[[override]]\n"]
        ) {
            _ = try? Configuration.parse(Array($0.utf8), file: "fuzz")
            _ = ConfigurationEdit(section: "node", key: "standalone", value: true).applied(to: $0)
        },
        FuzzTarget(
            "arguments", texts: ["1h30m", "2026-03-04 09:10", "[::1]:9100", "10.0.0.0/24", "/dev/sda:megaraid,1"]
        ) {
            _ = (DurationText.parse($0), PastTime.parse($0, now: 0), ReportText.seconds($0), Endpoint($0))
            _ = (LinkSelector($0), ControllerDrive($0), PartGroup($0), BMCPin($0), SystemUUID($0))
        },
        FuzzTarget(
            "pair-file", texts: ["sbd = 'a'\n[nodes.a]\naddresses = [\"a\"]\nbmc = { ip = \"b\", ipport = 1 }\n"]
        ) {
            _ = try? PairFile(Array($0.utf8), path: "fuzz")
        },
        FuzzTarget("fence-input", seeds: [Array("action=off\nip=\"bmc\"\n# a\npower_timeout=20\n".utf8)]) {
            $0.withUnsafeBytes { _ = (FenceInput(standardInput: $0), OpenSessionRequest.status(in: $0)) }
        },
        FuzzTarget("corosync", texts: ["totem {\n token: 3000\n}\nquorum {\n device {\n timeout: 2000\n }\n}\n"]) {
            _ = TotemTimes($0)
        },
        FuzzTarget(
            "sbd", seeds: [Array("SBD_DEVICE=\"/a;/b\"\nSBD_WATCHDOG_TIMEOUT=5\n".utf8), Array("SBD_SBD_".utf8)]
        ) {
            _ = (SBDSettings(String(decoding: $0, as: UTF8.self)), SBDDisk($0))
        },
        FuzzTarget("stored-state", seeds: [Array("{}".utf8)]) {
            _ = (try? DecisionStateSnapshot.decode($0, of: "fuzz") as JSONValue?, StateSlot(bytes: $0))
            for format in StoredFormat.allCases { _ = try? format.migrated($0) }
            _ = UndoRecord.parse(String(decoding: $0, as: UTF8.self)[...])
        },
        FuzzTarget("domain", texts: [domain]) {
            guard let domain: DomainText = try? DomainText($0) else { return }
            _ = (domain.writableDisks, try? domain.replacingDisks(["vda": "/dev/drbd100"]))
        },
        FuzzTarget("domain-changes", seeds: [joined([Array(domain.utf8), Array(changedDomain.utf8)])]) {
            let domains: [DomainText] = parts($0, 2).compactMap { try? DomainText(String(decoding: $0, as: UTF8.self)) }
            guard let stored: DomainText = domains.first, let live: DomainText = domains.last else { return }
            _ = (live.sectionDigests, live.consoleAddresses, FirmwareFile.all(of: live), try? live.keepingTPMState())
            _ = (live.changes(from: stored.text), try? DomainMerge(stored, live: live, baseline: nil))
        },
        FuzzTarget("saved-cib", seeds: [Array("$ cibadmin -Q\n<configuration><resources/></configuration>\n$".utf8)]) {
            _ = try? SavedCIB.parse($0, name: "fuzz")
        },
        FuzzTarget("connection-string", texts: ["host=a password='b \\' c' user = d"]) {
            _ = ConnectionString($0).argument(["dbname": "postgres"])
        },
        FuzzTarget("generation", texts: ["node-b node-a=1 node-b=2"]) { text in
            _ = Generation(text: text).map { Generation(promoting: "a", after: [$0]).includes($0) }
        },
        FuzzTarget("postgresql", texts: [controlData]) { text in
            let primary: PrimaryHistory = PrimaryHistory(systemID: "1", timeline: 2, history: text, oldestSegment: "0")
            _ = (primary.end(of: 1), ControlData(text).map(primary.hasOutrun))
        },
    ]

    private static let domain: String = """
        <domain><name>a</name><devices>
        <disk type='file' device='disk'><driver type='raw'/><source file='/a'/><target dev='vda'/></disk>
        </devices></domain>
        """
    private static let changedDomain: String = """
        <domain><name>a</name><uuid>1</uuid><memory unit='MiB'>64</memory><vcpu current='1'>2</vcpu>
        <os><nvram>/n</nvram></os><devices><!-- c --><controller type='scsi' index='0'/>
        <disk type='block' device='disk'><source dev='/b'/><target dev='vdb'/></disk>
        <interface type='bridge'><mac address='1'/></interface><graphics type='vnc' listen='10.0.0.1'/>
        <tpm><backend type='emulator' version='2.0'/></tpm></devices></domain>
        """
    private static let controlData: String = """
        Database system identifier: 1
        Latest checkpoint's TimeLineID: 1
        Latest checkpoint location: 0/28
        Latest checkpoint's REDO location: 0/28
        Minimum recovery ending location: 0/30
        Bytes per WAL segment: 16777216
        1\t0/40\treason
        """
}
