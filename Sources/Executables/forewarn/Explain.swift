internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Explain: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "explain",
            abstract: "Explains why services moved, or did not.",
            discussion: """
                Shows the findings, the safety checks, and what would change the decision.

                EXAMPLES:
                  forewarn explain
                  forewarn explain --at -2h
                  forewarn explain node-b --at "2026-01-31 03:12"
                """)

        @OptionGroup var options: Options
        @Option(
            parsing: .unconditional,
            help: "A past time (UTC): \"2026-01-31 12:00:05\", 12:00 (today), or -2h.")
        var at: String?
        @Argument(help: "The peer, to see this node's view of it (default: this node).") var node: String?

        func run() async throws {
            var time: Double?
            if let at {
                time = PastTime.parse(at)
                guard time != nil else {
                    throw ValidationError(
                        "--at takes a time such as \"2026-01-31 12:00:05\" or 12:00 (UTC), or how long ago, as in -2h")
                }
            }
            try await options.end { try await $0.explain(at: time, node: node) }
        }
    }
}
