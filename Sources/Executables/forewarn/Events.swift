internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Events: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "events",
            abstract: "Shows past and open faults, and the BMC's event log (SEL).",
            discussion: """
                EXAMPLES:
                  forewarn events
                  forewarn events --since 30d -o json
                """)

        @OptionGroup var options: Options
        @Option(help: ArgumentHelp("How far back (default: everything kept).", valueName: "duration")) var since:
            Seconds?

        func run() async throws { try await options.end { try await $0.events(since: since.map { Int64($0.count) }) } }
    }
}
