internal import ArgumentParser
internal import Operations

extension Protect {
    struct Database: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "database", abstract: "Puts a replicated database under Forewarn's resource agent.",
            discussion: """
                That agent checks each start and promotion, and then calls the stock agent. Run this once, on any node, \
                for a database that runs under a stock agent. The database keeps running.

                EXAMPLES:
                  forewarn protect database pg
                """)

        @Argument(help: "The database's resource.") var name: String
        @Flag(help: "Apply the change without asking.") var apply: Bool = false
        @Flag(help: "Return the database to the stock agent.") var undo: Bool = false

        func run() async throws {
            throw ExitCode(await DatabaseProtection(of: name, undoes: undo, on: LocalNode()).run(applies: apply))
        }
    }
}
