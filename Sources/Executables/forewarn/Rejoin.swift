internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct Rejoin: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "rejoin",
            abstract: "Brings this node, and its databases, back into service.",
            discussion: """
                Starts the cluster services, makes a former primary a replica, waits for the node's health, undrains it \
                and waits for its replicas. It restarts a database that has no primary, if this node has its most complete \
                copy, and offers to move resources back. It can be repeated at any point.

                EXAMPLES:
                  forewarn rejoin
                  forewarn rejoin --discard-data --timeout 6h
                """)

        @ParentCommand var parent: Forewarn
        @Option(help: ArgumentHelp("The longest wait for each step.", valueName: "duration")) var timeout: Seconds =
            Seconds(3600)
        @Flag(help: "Do not ask before discarding data.") var discardData: Bool = false
        @Flag(help: "Replace this node's database with a new copy of the primary.") var rebuild: Bool = false
        @Flag(help: "Promote this node's copy of a database although it lacks writes.") var promote: Bool = false
        @Flag(help: "Move the resources that ran here back, without asking.") var moveBack: Bool = false
        @Flag(help: "Only rejoin databases, and only without loss. systemd does this when the actuator asks for it.")
        var automatic: Bool = false
        @Flag(help: "Only run crash recovery on a PAF primary. systemd does this before it starts Pacemaker.")
        var beforePacemaker: Bool = false

        func run() async throws {
            if beforePacemaker { throw ExitCode(await CrashRecovery.run()) }
            if automatic { throw ExitCode(await AutomaticRejoin(on: LocalNode(), socket: parent.socket).run()) }
            throw ExitCode(
                await NodeRejoin(on: LocalNode(), socket: parent.socket).run(
                    timeout: .seconds(timeout.count), discardsData: discardData, rebuilds: rebuild, promotes: promote,
                    movesBack: moveBack))
        }
    }
}
