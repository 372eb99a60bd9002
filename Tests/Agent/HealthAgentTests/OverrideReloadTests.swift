import AgentAPI
import AgentConfiguration
import HealthAgent
import HealthModel
import HealthPolicy
import LinuxAccess
import Replay
import Testing

@Suite struct OverrideReloadTests {
    @Test func aReloadAppliesOverridesAndReplayFollowsIt() async throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/forewarn.toml"
        let plain = "[node]\nname = 'a'\n" + HistoryKeeperTests.shipped
        let silenced =
            plain + "[[override]]\ncomponent = 'CPU'\nignore = true\nreason = 'loose diode'\n"
            + "[[override]]\ncomponent = 'GPU'\nupper_critical = 99\nreason = 'typo'\n"
        let running = try Configuration.parse(plain, file: path)
        let stand = await HistoryKeeperTests.Stand(directory: directory.path, configuration: running)
        let keeper = ConfigurationKeeper(
            loop: stand.loop, running: running, path: path, directory: nil,
            probation: Probation(directory: directory.path))
        func replay(_ text: String) throws -> ReplayOutcome {
            try HistoryKeeperTests.replay(directory.path, text, directory.path).outcome
        }
        await stand.pass(5, celsius: 85)
        #expect(await stand.loop.status().health == .yellow)
        #expect(try replay(silenced) == .differs, "overrides that the daemon has not loaded apply from the start")

        try PrivateFile.replace(path, with: Array(silenced.utf8))
        await keeper.reload()
        #expect(await stand.loop.status().health == .green)
        await stand.pass(5, celsius: 95)
        #expect(stand.cluster.service == "a")
        let explain = await stand.loop.explain()
        for lines in [StatusText.lines(explain.status, isVerbose: true), ExplainText.lines(explain)] {
            #expect(lines.contains { $0.hasSuffix(#"override  component "CPU": ignore (loose diode)"#) })
            #expect(lines.contains { $0.hasSuffix("hides [temperature.upper-critical/temperature/CPU]") })
            #expect(lines.count { $0.contains("  MATCHES NOTHING") } == 1)
        }
        #expect(try replay(silenced) == .same)

        try PrivateFile.replace(path, with: Array(plain.utf8))
        await keeper.reload()
        await stand.pass(5, celsius: 95)
        #expect(stand.cluster.service == "b")
        #expect(try replay(plain) == .same)
    }
}
