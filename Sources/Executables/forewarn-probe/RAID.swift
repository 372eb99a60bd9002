internal import AgentConfiguration
internal import ArgumentParser
internal import ProbeRuntime
internal import RAIDProbe

struct RAID: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "raid",
        abstract: "Reads hardware RAID volumes, drives and cache batteries with the vendor's tool.",
        discussion: """
            Needs root and raid.tools in the configuration.

            Exit codes: 0 read (or ended by SIGTERM), 64 usage, 69 nothing could be read, 78 configuration.
            """)

    @OptionGroup var options: SenseOptions

    func run() async throws {
        try await options.run { configuration in
            let raid: AgentConfiguration.Configuration.RAID = configuration.senses.raid
            guard !raid.tools.isEmpty else {
                StandardError.log("No RAID tool is configured; set raid.tools (docs/reference/probes/raid.md).")
                throw ExitCode(78)
            }
            let sense: RAIDSense = RAIDSense(
                tools: raid.tools, interval: raid.schedule.interval, deadline: raid.schedule.deadline)
            return [SenseRunner(sense, limits: sense.limits)]
        }
    }
}
