import FoundationEssentials
import HealthModel
import HealthTestKit
import LinuxAccess
import Synchronization
import Testing

@testable import Cluster

/// Pacemaker's real commands on a CIB file with nodes "a" (local) and "b".
final class FileCluster: CommandRunner {
    let directory = "/tmp/forewarn-cib-\(UUID().uuidString)"
    /// A shell line that runs just before the next `cibadmin --modify`.
    let interference = Mutex<String?>(nil)
    /// The exit code of the probe that follows `crm_resource --refresh`.
    let probeResult = Mutex(7)
    private let real: SubprocessRunner

    static func set(_ id: String, _ values: [String: String], kind: String = "meta_attributes", rule: String = "")
        -> String
    {
        "<\(kind) id='\(id)'>\(rule)" + values.map { "<nvpair id='\(id)-\($0)' name='\($0)' value='\($1)'/>" }.joined()
            + "</\(kind)>"
    }

    static func guest(_ id: String = "vm", migrates: Bool = true, _ content: String = "") -> String {
        "<primitive id='\(id)' class='ocf' provider='heartbeat' type='VirtualDomain'>"
            + (migrates ? set("\(id)-meta", ["allow-migrate": "true"]) : "") + content + "</primitive>"
    }

    /// Everything starts on "a"; then "b" joins.
    init(
        _ resources: String, constraints: String = "", more: String = "", options: [String: String] = [:],
        defaults: String = ""
    ) async throws {
        real = SubprocessRunner(directory: directory, home: directory, callDeadline: .seconds(120))
        try PrivateFile.makeDirectory(directory)
        let options = options.merging(["stonith-enabled": "false"]) { own, _ in own }
        try write(
            "cib.xml",
            """
            <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
            have-quorum="1" dc-uuid="1"><configuration>
            <crm_config>\(Self.set("options", options, kind: "cluster_property_set"))</crm_config>
            <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
            <resources>\(resources)</resources><constraints>\(constraints)</constraints>\(more)
            <rsc_defaults>\(Self.set("sticky", ["resource-stickiness": "1000"]))\(defaults)</rsc_defaults>
            </configuration><status/></cib>
            """)
        // The runner starts known program names only, and passes no environment.
        try write("cibadmin", "#!/bin/sh\ncd \(directory)\nCIB_file=cib.xml exec \"$@\"\n")
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: directory + "/cibadmin")
        ScriptFile.waitUntilRunnable(directory + "/cibadmin")
        try await settle("--node-up a --node-down b")
        try await settle("--node-up b")
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    func write(_ name: String, _ text: String) throws {
        let url = URL(filePath: "\(directory)/\(name)")
        try FileManager.default.createDirectory(at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: url)
    }

    func shell(_ line: String) async throws {
        try await real.succeed(PacemakerCommand(.cibadmin, ["sh", "-ec", line]))
    }

    func settle(_ options: String = "") async throws {
        // crm_simulate records a bundle's guest nodes as cluster members.
        let repair = #"sed -E 's/<node (id="bu-." uname="bu-.")/<node type="remote" \1/' next.xml >cib.xml"#
        try await shell("crm_simulate -Q -S -x cib.xml -O next.xml \(options); \(repair)")
    }

    /// Migrates "vm" to "b" and back, then fails its next migration.
    func blockGuest() async throws {
        try await shell(try #require(await reader.observe().guests?.first?.unsafeMigrationRemedy))
        for (from, to, options) in [("a", "b", ""), ("b", "a", ""), ("a", "b", "--op-fail vm_migrate_to_0@a=1")] {
            try await shell("crm_attribute -N \(from) -n standby -v on; crm_attribute -N \(to) -n standby -v off")
            try await settle(options)
        }
    }

    var reader: ClusterReader { ClusterReader(runner: self, now: Fixture.clock.now, hasQuorumDevice: { false }) }

    func preview(_ request: PreviewRequest) async throws -> PlacementPreview {
        try await PlacementSimulator(runner: self, now: Fixture.clock.now).preview(request)
    }

    /// Commands that need Pacemaker's daemons are answered here.
    func run(_ command: PacemakerCommand) async -> CommandResult {
        switch command.tool {
        case .crmNode: return .printed("a\n")
        case .attrdUpdater: return .failed(78)
        case .crmadmin: return .printed(Fixture.controller(node: "a", state: "S_IDLE"))
        case .crmResource:
            let history = "//node_state[@uname='\(command.arguments[4])']//lrm_resource[@id='\(command.arguments[2])']"
            let result = await run(PacemakerCommand(.cibadmin, ["--delete", "--xpath", history]))
            guard command.arguments[0] == "--refresh" else { return result }
            let probe = "\(command.arguments[2])_monitor_0@\(command.arguments[4])=\(probeResult.withLock { $0 })"
            await #expect(throws: Never.self) { try await self.settle("--op-inject \(probe)") }
            return result
        default:
            if command.arguments.first == "--modify", let line = interference.withLock({ $0.take() }) {
                await #expect(throws: Never.self) { try await self.shell(line) }
            }
            return await real.run(
                PacemakerCommand(.cibadmin, [command.tool.rawValue] + command.arguments, input: command.input))
        }
    }
}
