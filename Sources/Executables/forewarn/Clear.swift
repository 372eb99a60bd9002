internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Clear: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "clear",
            abstract: "Resets this node's latched findings after a repair.",
            discussion: """
                Also forgets removed parts, and ends the recovery dwell of a healthy node.
                A finding that still reads bad is kept, and the exit code is 1.

                EXAMPLES:
                  forewarn clear
                """)

        @OptionGroup var options: Options
        @Argument(help: "This node's name (optional).") var node: String?

        func run() async throws {
            let request: OperatorRequest = OperatorRequest(node: node ?? OperatorRequest.thisNode)
            try await options.send(request) { try await $0.run("/v1/clear") }
        }
    }
}
