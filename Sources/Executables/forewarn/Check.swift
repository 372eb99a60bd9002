internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Check: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Runs as a Nagios or Icinga plugin.",
            discussion: """
                Exit codes: 0 OK, 1 WARNING (degraded hardware, a warning alarm, planned maintenance), 2 CRITICAL \
                (failing hardware, or failover would not work), 3 UNKNOWN.

                EXAMPLES:
                  forewarn check
                  forewarn check --sensors
                """)

        @ParentCommand var parent: Forewarn
        @Flag(help: "Add sensor readings to the performance data.") var sensors: Bool = false

        func run() async throws {
            throw ExitCode(await CheckResult.run(socket: parent.socket, includesSensors: sensors))
        }
    }
}
