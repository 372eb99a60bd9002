internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct Rejoin: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "rejoin",
            abstract: "Brings this node, and its PostgreSQL, back into service.",
            discussion: """
                Starts the cluster services, makes a former PostgreSQL primary the standby, waits for the node's health, \
                undrains it and waits for its replicas. It can be repeated at any point.

                EXAMPLES:
                  forewarn rejoin
                  forewarn rejoin --discard-data --timeout 6h
                """)

        @ParentCommand var parent: Forewarn
        @Option(help: ArgumentHelp("The longest wait for each step.", valueName: "duration")) var timeout: Seconds =
            Seconds(3600)
        @Flag(help: "Do not ask before rewinding or replacing this node's database.") var discardData: Bool = false
        @Flag(help: "Replace this node's stopped database with a new base backup.") var rebuild: Bool = false
        @Flag(help: "Only run crash recovery on a PAF primary. systemd does this before it starts Pacemaker.")
        var beforePacemaker: Bool = false

        func run() async throws {
            if beforePacemaker { throw ExitCode(await CrashRecovery.run()) }
            throw ExitCode(
                await NodeMaintenance(socket: parent.socket).rejoin(
                    timeout: .seconds(timeout.count), discardsData: discardData, rebuilds: rebuild))
        }
    }
}
