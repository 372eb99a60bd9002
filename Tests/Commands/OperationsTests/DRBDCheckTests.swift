import HealthTestKit
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// The real drbdadm reads the files. The kernel's answers are given, since the module cannot be loaded here.
@Suite struct DRBDCheckTests {
    private func problems(
        _ old: String = "#", _ new: String = "#", version: String = "8.4.11", kernel: [String: String] = [:]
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
            guard words[0] == "drbdadm" else {
                return CommandResult(
                    .exited(code: 0), output: Array((words.compactMap { kernel[$0] }.first ?? "").utf8))
            }
            return await LocalNode().run(["env", "DRBD_DRIVER_VERSION_OVERRIDE=\(version)"] + words)
        })
        let configuration = try await DRBDConfiguration(run, file: files.root + "/drbd.conf")
        #expect(Set(configuration.minors) == [100, 102] && Set(configuration.ports) == [7801])
        return await DRBDCheck(run: run).diagnoses(of: "web", in: configuration).problems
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
