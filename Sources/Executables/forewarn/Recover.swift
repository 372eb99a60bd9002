internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct Recover: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "recover",
            abstract: "Powers a fenced node on and follows its return.",
            discussion: """
                Run it on another node. It shows why the node is off, powers it on, undrains it, has its databases \
                rejoined and offers to move resources back. If something remains to be done, it lists that and exits \
                with 1. It clears no fault.

                EXAMPLES:
                  forewarn recover node-a --dry-run
                  forewarn recover node-a
                """)

        @ParentCommand var parent: Forewarn
        @Argument(help: "The node that is off.") var node: String
        @Flag(help: "Show why it is off, and change nothing.") var dryRun: Bool = false
        @Flag(help: "Do not ask before powering on hardware that has logged a fault.") var repaired: Bool = false
        @Flag(help: "Do not ask before discarding data.") var discardData: Bool = false
        @Flag(help: "Move the resources that ran there back, without asking.") var moveBack: Bool = false
        @Option(help: ArgumentHelp("The longest wait for each step.", valueName: "duration")) var timeout: Seconds =
            Seconds(3600)

        func run() async throws {
            throw ExitCode(
                await NodeRecovery(of: node, from: LocalNode(), socket: parent.socket, timeout: .seconds(timeout.count))
                    .run(
                        isDryRun: dryRun,
                        NodeRecovery.Answers(discardsData: discardData, isRepaired: repaired, movesBack: moveBack)))
        }
    }
}
