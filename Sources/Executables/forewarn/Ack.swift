internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Ack: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "ack",
            abstract: "Accepts a component's error counts, and warns when they grow.",
            discussion: """
                A failing part cannot be acknowledged.

                EXAMPLES:
                  forewarn ack sda --reason "one read error in 2024"
                  forewarn ack sda --undo
                """)

        @OptionGroup var options: Options
        @Argument(help: "A component's name, ID or serial number.") var component: String
        @Option(help: "Recorded in the journal.") var reason: String?
        @Flag(help: "End the acknowledgement.") var undo: Bool = false

        func run() async throws {
            var request: OperatorRequest = OperatorRequest(node: OperatorRequest.thisNode, reason: reason)
            request.component = component
            try await options.send(request) { try await $0.run(undo ? "/v1/unack" : "/v1/ack") }
        }
    }
}
