internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Hold: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "hold",
            abstract: "Suspends evacuations and drains, to and from this node.",
            discussion: """
                It also blocks leave. Pacemaker still fences a node that crashes.

                EXAMPLES:
                  forewarn hold --reason "disk swap" --for 2h
                """)

        @OptionGroup var options: Options
        @Argument(help: "This node's name (optional).") var node: String?
        @Option(help: "Shown in status and the journal.") var reason: String?
        @Option(
            name: .customLong("for"),
            help: ArgumentHelp("End the hold after this time (default: at unhold).", valueName: "duration"))
        var duration: String?

        func run() async throws {
            let request: OperatorRequest = OperatorRequest(
                node: node ?? OperatorRequest.thisNode, reason: reason, duration: duration)
            try await options.send(request) { try await $0.run("/v1/hold") }
        }
    }

    struct Unhold: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "unhold",
            abstract: "Ends a hold.",
            discussion: """
                EXAMPLES:
                  forewarn unhold
                """)

        @OptionGroup var options: Options
        @Argument(help: "This node's name (optional).") var node: String?

        func run() async throws {
            let request: OperatorRequest = OperatorRequest(node: node ?? OperatorRequest.thisNode)
            try await options.send(request) { try await $0.run("/v1/unhold") }
        }
    }
}
