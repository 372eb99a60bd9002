internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Status: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "status",
            abstract: "Shows whether the cluster is protected, and what needs attention.",
            discussion: """
                Exits with 0 whenever the state is known, even if it is bad; use forewarn check for monitoring. \
                Set NO_COLOR=1 to turn colour off.

                EXAMPLES:
                  forewarn status
                  forewarn status --watch --interval 5
                  forewarn status -o json | jq .health
                """)

        @OptionGroup var options: Options
        @Flag(name: .shortAndLong, help: "Also show probes, resources, fence devices and evidence.") var verbose: Bool =
            false
        @Flag(name: .shortAndLong, help: "Refresh until interrupted.") var watch: Bool = false
        @Option(help: ArgumentHelp("Time between refreshes with --watch.", valueName: "seconds")) var interval:
            Seconds = Seconds(2)

        func validate() throws {
            guard (1...86_400).contains(interval.count) else {
                throw ValidationError("--interval takes 1 second to 1d.")
            }
        }

        func run() async throws {
            try await options.end {
                watch
                    ? await $0.watchStatus(isVerbose: verbose, seconds: interval.count)
                    : try await $0.status(isVerbose: verbose)
            }
        }
    }
}
