internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Mute: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "mute",
            abstract: "Suspends the notifications about a part, or this node, for a time.",
            discussion: """
                Monitoring, failover and heartbeats continue. A summary is sent afterwards.

                EXAMPLES:
                  forewarn mute 'PS2 Status' --for 1h30m --reason "supply swap"
                  forewarn mute --for 30m
                """)

        @OptionGroup var options: Options
        @Argument(help: "A part's name or serial number. Without it, the whole node.") var part: String?
        @Option(name: .customLong("for"), help: ArgumentHelp("How long, up to 30d.", valueName: "duration"))
        var duration: String
        @Option(help: "Shown in status and the journal.") var reason: String?

        func run() async throws {
            var request: OperatorRequest = OperatorRequest(
                node: OperatorRequest.thisNode, reason: reason, duration: duration)
            request.component = part
            try await options.send(request) { try await $0.run("/v1/mute") }
        }
    }

    struct Unmute: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "unmute",
            abstract: "Ends a mute early.",
            discussion: """
                EXAMPLES:
                  forewarn unmute
                """)

        @OptionGroup var options: Options
        @Argument(help: "A part's name or serial number. Without it, the whole node.") var part: String?

        func run() async throws {
            var request: OperatorRequest = OperatorRequest(node: OperatorRequest.thisNode)
            request.component = part
            try await options.send(request) { try await $0.run("/v1/unmute") }
        }
    }
}
