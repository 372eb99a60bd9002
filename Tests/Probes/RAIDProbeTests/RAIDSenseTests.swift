import Glibc
import HealthModel
import LinuxAccess
import ProbeRuntime
import RAIDProbe
import Testing

@Suite struct RAIDSenseTests {
    private func read(_ tools: StandInTool..., deadline: Duration = .seconds(120)) async -> SenseResult {
        defer { withExtendedLifetime(tools) {} }
        return await RAIDSense(
            tools: tools.compactMap { RAIDTool(path: $0.path) }, interval: .seconds(60), deadline: deadline,
            owner: getuid()
        ).read(.sweep)
    }

    @Test(arguments: [
        ("ssacli", "echo 'Error: No controllers detected.'; exit 1", "No controllers detected"),
        ("arcconf", "echo 'Controllers found: 0'", "no controller"),
        ("arcconf", "echo 'missing library' >&2; exit 127", "missing library"),
        ("storcli", #"echo '{"Controllers":[{'"#, "storcli /call"),
        ("storcli", #"echo '{"Controllers":[{"Command Status":{"Status":"Failure","Description":"busy"}}]}'"#, "busy"),
        ("storcli", "head -c 9000000 /dev/zero", "more than is allowed"),
    ])
    func aBrokenToolFailsThePass(name: String, script: String, words: String) async throws {
        let tool = try StandInTool(name)
        try tool.script(script)
        let result = await read(tool)
        #expect(result.outcome.status == .failed && result.readings.isEmpty)
        #expect(result.outcome.message?.contains(words) == true)
    }

    @Test func aHangingToolIsStopped() async throws {
        let tool = try StandInTool("ssacli")
        try tool.script("sleep 600")
        #expect(await read(tool, deadline: .milliseconds(200)).outcome.message?.contains("raid.deadline") == true)
    }

    @Test func aWritableToolIsNotRunButOthersAre() async throws {
        let (writable, good) = (try StandInTool("ssacli"), try StandInTool("perccli2"))
        try writable.script("touch \(writable.path).ran")
        try good.show(.healthy)
        chmod(writable.path, 0o777)
        let result = await read(writable, good)
        #expect(result.outcome.status == .partial && result.readings.count == 5)
        #expect(result.outcome.message?.contains("others may write") == true)
        #expect(access("\(writable.path).ran", F_OK) != 0)
    }
}
