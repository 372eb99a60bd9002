import HealthModel
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

struct StaleCopiesTests {
    @Test(arguments: [
        (
            "node-b",
            ["Primary connection:Connected", "Secondary connection:Connected", "Secondary connection:Connecting"], true
        ),
        ("node-b", ["Secondary connection:Connected"], false), ("node-b", ["Primary connection:Connecting"], false),
        ("node-a", ["Secondary connection:Connecting"], false),
    ])
    func onlyABannedDisconnectedSecondaryIsOutdated(node: String, states: [String], isOutdated: Bool) async throws {
        let pair = try await SavedPair(
            SavedPair.service,
            constraints: """
                <rsc_location id="drbd-fence-by-handler-web-web-drbd-clone" rsc="svc"><rule id="r" score="-INFINITY">
                <expression id="e" attribute="#uname" operation="ne" value="node-a"/></rule></rsc_location>
                """)
        let cluster = ClusterAccess(runner: pair)
        try await GuestRecord(
            name: "web", resource: "web", origin: "", nodes: [], transport: "", drbd: ProtectTests.layout
        ).store(in: cluster)
        var (states, minors) = (states[...], [String]())
        let run = ProgramRunner(result: { words, _ in
            if words[1] == "outdate" { minors.append(words[2]) }
            return CommandResult(
                .exited(code: 0), output: Array((states.popFirst().map { "role:\($0) disk:UpToDate" } ?? "").utf8))
        })
        _ = try await StaleCopies(local: node, cluster: cluster, run: run, pause: {}).outdate(in: pair.read()) { _ in }
        #expect(minors == (isOutdated ? ["100", "102"] : []))
    }

    @Test func anAddedDiskIsOutdatedByItsOwnBan() async throws {
        let pair = try await SavedPair(
            SavedPair.service,
            constraints: """
                <rsc_location id="drbd-fence-by-handler-web_disk2-web-drbd2-clone" rsc="svc"><rule id="r" score="-INFINITY">
                <expression id="e" attribute="#uname" operation="ne" value="node-a"/></rule></rsc_location>
                """)
        let cluster = ClusterAccess(runner: pair)
        var layout = ProtectTests.layout
        layout.volumes = [DRBDLayout.Volume(minor: 107, bytes: 1 << 20)]
        try await GuestRecord(
            name: "web", resource: "web", origin: "", nodes: [], transport: "", drbd: ProtectTests.layout,
            addedDisks: [GuestRecord.Replicated(name: "web_disk2", layout: layout)]
        ).store(in: cluster)
        var minors = [String]()
        let run = ProgramRunner(result: { words, _ in
            if words[1] == "outdate" { minors.append(words[2]) }
            return CommandResult(.exited(code: 0), output: Array((minors.isEmpty ? "disk:UpToDate" : "").utf8))
        })
        _ = try await StaleCopies(local: "node-b", cluster: cluster, run: run, pause: {}).outdate(in: pair.read()) {
            _ in
        }
        #expect(minors == ["107"])
    }

    /// DRBD 9 checks it in `drbd_adm_prepare`.
    @Test func theUnitMayAdministerDRBD() throws {
        let unit: [UInt8] = try TextFile.read(SavedPair.root + "/systemd/forewarn-check-host.service")
        let sets: [Substring] = String(decoding: unit, as: UTF8.self).split(separator: "\n").filter {
            $0.hasPrefix("CapabilityBoundingSet=")
        }
        #expect(sets.count == 1 && sets.allSatisfy { $0.contains("CAP_SYS_ADMIN") && $0.contains("CAP_NET_ADMIN") })
    }

    @Test(arguments: [false, true], [false, true])
    func aCopyThatStaysUpToDateIsPublishedAsAFault(isRefused: Bool, isBanned: Bool) async throws {
        let local: String = try #require(KernelFile.line("/proc/sys/kernel/hostname"))
        let pair: SavedPair = try await SavedPair(
            SavedPair.service,
            constraints: """
                <rsc_location id="drbd-fence-by-handler-web-web-drbd-clone" rsc="svc"><rule id="r" score="-INFINITY">
                <expression id="e" attribute="#uname" operation="ne" value="\(isBanned ? "peer" : local)"/></rule></rsc_location>
                """)
        let cluster: ClusterAccess = ClusterAccess(runner: pair)
        try await GuestRecord(
            name: "web", resource: "web", origin: "", nodes: [], transport: "", drbd: ProtectTests.layout
        ).store(in: cluster)
        var (disk, pauses): (String, Int) = ("UpToDate", 0)
        var run: ProgramRunner = ProgramRunner(result: { words, _ in
            if words[1] == "outdate", isRefused { return CommandResult(.exited(code: 10), output: []) }
            if words[1] == "outdate" { disk = "Outdated" }
            return CommandResult(
                .exited(code: 0), output: Array("role:Secondary connection:Connecting disk:\(disk)".utf8))
        })
        run.isInstalled = { _ in true }
        let cib: CIBReading = try await StaleCopies(local: local, cluster: cluster, run: run, pause: { pauses += 1 })
            .outdate(in: pair.read()) { _ in }
        let found: HostFindings = await HostFindings(node: local, diagnoses: DRBDCheck(run: run).diagnoses(cib))
        let faults: [HostFault] = found.failures.compactMap { HostFault(check: $0.code, subject: $0.subject) }
        #expect(HostFault.text(of: faults) == (isRefused && isBanned ? "drbd-fencing:web" : ""))
        #expect(pauses <= 3)
    }
}
