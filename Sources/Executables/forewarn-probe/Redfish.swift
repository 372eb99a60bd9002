internal import AgentConfiguration
internal import ArgumentParser
internal import LinuxAccess
internal import ProbeRuntime
internal import RedfishProbe

struct Redfish: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Reads drives, volumes and RAID controllers from this node's BMC over Redfish.",
        discussion: "Exit codes: 0 read (or ended by SIGTERM), 64 usage, 69 nothing could be read, 78 configuration.")

    @OptionGroup var options: SenseOptions

    func run() async throws {
        try await options.run { configuration in
            guard let bmc = configuration.senses.redfish else {
                StandardError.log("The Redfish probe is not configured; see docs/reference/probes/redfish.md.")
                throw ExitCode(78)
            }
            do {
                let sense: RedfishSense = try RedfishSense(
                    host: bmc.address, port: bmc.port, username: bmc.username, passwordFile: bmc.passwordFile,
                    pin: bmc.pin, caFile: bmc.caFile, system: bmc.system, interval: bmc.schedule.interval,
                    deadline: bmc.schedule.deadline,
                    stateDirectory: options.once ? nil : Environment.value("STATE_DIRECTORY"),
                    machine: SystemUUID.expectedOfBMC(confirmedOn: bmc.systemUUID))
                return [SenseRunner(sense, limits: sense.limits)]
            } catch {
                StandardError.log("\(error)")
                throw ExitCode(78)
            }
        }
    }
}
