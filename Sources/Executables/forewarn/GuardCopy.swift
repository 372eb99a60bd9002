internal import ArgumentParser
internal import Operations

struct GuardCopy: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "guard-copy", abstract: "Checks a start or a promotion for a database's resource agent.",
        shouldDisplay: false)

    @Argument(help: "The database's primitive.") var resource: String
    @Argument(help: "This node.") var node: String
    @Argument(help: "What the agent is about to do, or has done.") var moment: [String]

    func run() async throws {
        throw ExitCode(await CopyReport.check(resource: resource, node: node, words: moment, on: LocalNode()))
    }
}
