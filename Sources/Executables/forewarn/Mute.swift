internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Mute: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "mute",
            abstract: "Suspends this node's notifications for a time.",
            discussion: """
                Monitoring, failover and heartbeats continue. Whatever is still wrong afterwards is sent then.

                EXAMPLES:
                  forewarn mute --for 1h30m --reason "supply swap"
                """)

        @OptionGroup var options: Options
        @Option(name: .customLong("for"), help: ArgumentHelp("How long, up to 30d.", valueName: "duration"))
        var duration: String
        @Option(help: "Shown in status and the journal.") var reason: String?

        func run() async throws {
            let request: OperatorRequest = OperatorRequest(
                node: OperatorRequest.thisNode, reason: reason, duration: duration)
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

        func run() async throws {
            try await options.send(OperatorRequest(node: OperatorRequest.thisNode)) { try await $0.run("/v1/unmute") }
        }
    }
}
