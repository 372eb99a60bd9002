import DriveData
import Glibc
import HealthModel
import HealthTestKit
import Testing

/// The built probe and daemon, with a stand-in for the vendor's tool.
@Suite(.enabled(if: getuid() == 0, "the daemon accepts RAID reports only from root"))
struct RAIDEndToEndTests {
    private func configure(_ tool: StandInTool) throws -> [String] {
        let root = tool.tree.root
        mkdir("\(root)/state", 0o700)
        try tool.tree.write(
            """
            [node]
            name = "a"
            [bmc]
            required = false
            [raid]
            tools = ["\(tool.path)"]
            interval = "1s"
            [paths]
            state_directory = "\(root)/state"
            probe_socket = "\(root)/probe.sock"
            api_socket = "\(root)/api.sock"
            actuator_socket = "\(root)/none.sock"
            """, to: "forewarn.toml")
        return ["--config", "\(root)/forewarn.toml"]
    }

    private func waitFor(_ health: String, _ rules: Set<String>, _ tool: StandInTool) async throws {
        var text = ""
        for _ in 0..<200 {
            text = try ChildProgram([
                BuiltProgram.path("forewarn"), "status", "-o", "json", "--socket", "\(tool.tree.root)/api.sock",
            ]).finish().text
            let status = try? JSONValue(Array(text.utf8))
            let found = Set((status?["assessment", "findings"]?.array ?? []).compactMap { $0["rule"]?.string })
            if status?["health"]?.string == health, found == rules { return }
            try await Task.sleep(for: .milliseconds(300))
        }
        try #require(Bool(false), "not \(health) with \(rules): \(text)")
    }

    @Test(arguments: ["storcli64", "perccli2", "ssacli", "arcconf"])
    func onlyALostVolumeMakesTheNodeRed(name: String) async throws {
        let tool = try StandInTool(name)
        try tool.show(.healthy)
        let options = try configure(tool)
        let daemon = try ChildProgram([BuiltProgram.path("forewarnd")] + options)
        let probe = try ChildProgram([BuiltProgram.path("forewarn-probe"), "raid"] + options)
        defer { withExtendedLifetime((daemon, probe)) {} }
        var faults: Set = ["raid.drive-failed", "drive.predictive-failure", "battery.failed"]
        if ["storcli64", "perccli2"].contains(name) { faults.insert("raid.media-errors") }
        try await waitFor("green", [], tool)
        try tool.show(.degraded)
        try await waitFor("yellow", faults.union(["array.degraded"]), tool)
        try tool.show(.healthy)
        try await waitFor("green", [], tool)
        try tool.show(.lost)
        try await waitFor("red", faults.union(["array.failed"]), tool)
    }

    @Test func anUnknownToolIsAConfigurationError() throws {
        let tool = try StandInTool("megacli")
        defer { withExtendedLifetime(tool) {} }
        let result = try ChildProgram([BuiltProgram.path("forewarn-probe"), "raid", "--once"] + configure(tool))
            .finish()
        #expect(result.code == 78 && result.text.contains("storcli64"))
    }
}
