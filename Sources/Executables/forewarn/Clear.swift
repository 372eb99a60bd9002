internal import AgentAPI
internal import ArgumentParser
internal import Glibc

extension Forewarn {
    struct Clear: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "clear",
            abstract: "Resets the latched findings of a part, or of this node, after a repair.",
            discussion: """
                Also forgets a removed part. Without a part it clears all of them, and ends the recovery dwell of a healthy \
                node; on a terminal it first asks about a fault that can corrupt data. A finding that still reads bad is kept, \
                and the exit code is 1.

                EXAMPLES:
                  forewarn clear 'DIMM A1'
                  forewarn clear
                """)

        @OptionGroup var options: Options
        @Argument(help: "A part's name or serial number, or this node's name.") var name: String?

        func run() async throws {
            let isInteractive: Bool = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1 && options.output == .text
            func confirms(_ question: String) -> Bool {
                StandardStream.output.line("\(question) [y/N]")
                return ["y", "yes"].contains(readLine()?.lowercased())
            }
            try await options.send(OperatorRequest(node: name ?? OperatorRequest.thisNode)) {
                try await $0.clear(confirms: isInteractive ? confirms : nil)
            }
        }
    }
}
