import HealthTestKit
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// The real drbdadm reads the files. The kernel's answers are given, since the module cannot be loaded here.
@Suite struct DRBDCheckTests {
    private func problems(
        _ old: String = "#", _ new: String = "#", version: String = "8.4.11", kernel: [String: String] = [:],
        featureSet: String = "3.20.1"
    ) async throws -> [String] {
        let files = try FixtureTree()
        defer { withExtendedLifetime(files) {} }
        let text = ProtectTests.layout.file(
            name: "web", devices: ["/dev/a", "/dev/b"], isVersion9: version.hasPrefix("9")
        )
        .replacing("node-a", with: try #require(KernelFile.line("/proc/sys/kernel/hostname")))
        .replacing("/usr/share/forewarn", with: SavedPair.root + "/integrations")
        try files.write("common { net { protocol B; } }\n" + text.replacing(old, with: new), to: "drbd.conf")
        let run = ProgramRunner(result: { words, _ in
            guard words[0] == "drbdadm", words[1] != "--version" else {
                return CommandResult(
                    .exited(code: 0), output: Array((words.compactMap { kernel[$0] }.first ?? "").utf8))
            }
            return await SystemProgram.run(["env", "DRBD_DRIVER_VERSION_OVERRIDE=\(version)"] + words)
        })
        let configuration = try await DRBDConfiguration(run, file: files.root + "/drbd.conf")
        #expect(Set(configuration.minors) == [100, 102] && Set(configuration.ports) == [7801])
        return await DRBDCheck(run: run).diagnoses(of: "web", in: configuration).problems
            + DRBDCheck(run: run).slowHandler(of: "web", in: configuration, featureSet: featureSet).problems
    }

    @Test(
        arguments: ["8.4.11", "9.2.0"],
        [
            ("#", "#", ""), ("protocol C;", "protocol A;", "fail drbd-protocol web"),
            ("protocol C;", "", "fail drbd-protocol web"),
            ("fencing resource-and-stonith;", "", "fail drbd-fencing web"),
            (" fence-peer", " #", "fail drbd-fencing web"),
            ("drbd-fence-peer", "gone", "fail drbd-fencing web"),
            ("resource-and-stonith", "resource-only", "warn drbd-fencing web"),
        ])
    func theFilesAreChecked(version: String, edit: (old: String, new: String, problem: String)) async throws {
        #expect(try await problems(edit.old, edit.new, version: version).joined() == edit.problem)
    }

    @Test(arguments: [("9.22.0", "3.20.1", true), ("9.22.0", "3.16.2", false), ("9.28.0", "3.20.1", false)])
    func anOldScriptOnANewPacemakerIsNamed(tools: String, featureSet: String, isSlow: Bool) async throws {
        let answers = ["--version": "DRBDADM_VERSION_CODE=0x0\nDRBDADM_VERSION=\(tools)"]
        let own = SavedPair.root + "/integrations/pacemaker/drbd-fence-peer web"
        let found = try await problems(own, "/usr/lib/drbd/crm-fence-peer.sh", kernel: answers, featureSet: featureSet)
        #expect(found == (isSlow ? ["warn drbd-fencing web"] : []))
        #expect(try await problems(kernel: answers, featureSet: featureSet) == [])
    }

    @Test func theBackingDeviceGetsANameThatSurvivesAnUpgrade() {
        let links = ["id/scsi-0HP_LOGICAL_VOLUME_0-part1", "path/pci-0-part1", "partuuid/1f", "id/wwn-0x6-part1"].map {
            "/dev/disk/by-" + $0
        }
        #expect(
            (1...4).map { BackingDevice.lasting(among: Array(links.prefix($0))) } == [nil]
                + links[1...].map(Optional.init))
    }

    @Test(arguments: ["linbit", "crm-fence-peer"]) func aMissingScriptNamesItsPackage(missing: String) throws {
        try DRBDReplica.requireScripts()
        let error = #expect(throws: OperationsError.self) { try DRBDReplica.requireScripts { !$0.contains(missing) } }
        #expect(error?.description.contains("drbd-pacemaker") == true)
    }

    @Test func theKernelIsChecked() async throws {
        #expect(try await problems(kernel: ["show": "net {\n  protocol    \tA;\n}"]) == ["fail drbd-protocol web"])
        let log = "block drbd100: Split-Brain detected but unresolved, dropping connection!\n"
        for (status, log, count) in [
            ("connection:StandAlone", "", 1), ("connection:Connecting", log, 1), ("connection:Connected", log, 0),
            ("connection:Connecting", log + "block drbd100: drbd_sync_handshake:", 0),
        ] {
            #expect(
                try await problems(kernel: [
                    "events2": "exists connection name:vm1 peer-node-id:0 \(status) role:Unknown", "dmesg": log,
                ])
                    == Array(repeating: "fail drbd-split-brain web", count: count))
        }
    }
}
