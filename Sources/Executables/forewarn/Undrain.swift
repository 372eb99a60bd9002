internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Undrain: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "undrain",
            abstract: "Returns a drained node to service.",
            discussion: """
                Services move back only if the cluster's constraints require it.

                EXAMPLES:
                  forewarn undrain
                  forewarn undrain node-b --wait --timeout 3h
                """)

        @OptionGroup var options: Options
        @Argument(help: "The node (default: this one).") var node: String?
        @Flag(help: "Print the plan and change nothing.") var dryRun: Bool = false
        @Flag(help: "Wait until the node is online and its replicas are in sync.") var wait: Bool = false
        @Option(help: ArgumentHelp("Fail after this time (default with --wait: 1h).", valueName: "duration"))
        var timeout: String?

        func run() async throws {
            var request: OperatorRequest = OperatorRequest(node: node ?? OperatorRequest.thisNode, dryRun: dryRun)
            request.timeout = timeout
            try await options.send(request) { try await $0.undrain(waits: wait) }
        }
    }
}
