internal import ArgumentParser
internal import Operations

struct AbortMigration: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "abort-migration",
        abstract: "Aborts live migrations that are past their timeout.",
        discussion: """
            The guests keep running on this node. forewarn-abort-migration.service runs this when a migration fails.

            EXAMPLES:
              forewarn abort-migration
            """)

    func run() async throws { throw ExitCode(await MigrationAbort.run(on: LocalNode())) }
}
