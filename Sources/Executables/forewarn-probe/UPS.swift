internal import AgentConfiguration
internal import ArgumentParser
internal import ProbeRuntime
internal import UPSProbe

struct UPS: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "ups", abstract: "Reads the UPSes that feed this node from NUT.",
        discussion: """
            Needs upsc and ups.devices in the configuration.
            Exit codes: 0 read (or ended by SIGTERM), 64 usage, 69 nothing could be read, 78 configuration.
            """)

    @OptionGroup var options: SenseOptions

    func run() async throws {
        try await options.run { configuration in
            guard let ups = configuration.senses.ups else {
                StandardError.log("The UPS probe is not configured; set ups.devices (docs/guide/ups.md).")
                throw ExitCode(78)
            }
            let sense: UPSSense = UPSSense(
                devices: ups.devices, interval: ups.interval, minimumRuntime: ups.minimumRuntime)
            return [SenseRunner(sense, limits: sense.limits)]
        }
    }
}
