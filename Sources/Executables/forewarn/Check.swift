internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Check: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "check",
            abstract: "Runs as a Nagios or Icinga plugin.",
            discussion: """
                Exit codes: 0 OK, 1 WARNING (degraded hardware, a warning alarm, planned maintenance), 2 CRITICAL \
                (failing hardware, or failover would not work), 3 UNKNOWN or a usage error.

                With --hardware: 0 healthy or degraded, 1 failing or in its recovery dwell, 3 unknown.

                EXAMPLES:
                  forewarn check
                  forewarn check --sensors
                  forewarn check --hardware
                """)

        @ParentCommand var parent: Forewarn
        @Flag(help: "Add sensor readings to the performance data.") var sensors: Bool = false
        @Flag(help: "Print only the hardware verdict, for node-problem-detector and NHC.") var hardware: Bool = false
        @Option(name: .shortAndLong, help: ArgumentHelp("Report UNKNOWN after this time.", valueName: "seconds"))
        var timeout: Seconds?
        @Flag(name: .customShort("V"), help: "Show the version.") var showsVersion: Bool = false

        func validate() throws {
            if hardware, sensors { throw ValidationError("--hardware prints no performance data, so omit --sensors") }
        }

        func run() async throws {
            if showsVersion { throw CleanExit.message("forewarn \(AgentVersion.text)") }
            throw ExitCode(
                await CheckResult.run(
                    socket: parent.socket, scope: hardware ? .hardware : sensors ? .sensors : .status,
                    timeout: timeout.map { .seconds($0.count) }))
        }
    }
}
