internal import ArgumentParser
internal import Operations

struct CheckFenced: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "check-fenced",
        abstract: "Looks for the cause of a crash in a fenced node's event log.",
        discussion: """
            With restart_after_crash, it also restarts that node. forewarn-check-fenced.service runs this after each fencing.

            EXAMPLES:
              forewarn check-fenced
            """)

    @ParentCommand var parent: Forewarn
    @Option(help: "The configuration file.", completion: .file()) var config: String = "/etc/forewarn/forewarn.toml"

    func run() async throws {
        throw ExitCode(await CrashExamination(on: LocalNode(), socket: parent.socket, configurationPath: config).run())
    }
}
