internal import ArgumentParser
internal import Operations

struct RecordCopy: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "record-copy", abstract: "Records which copies of a database may be promoted.",
        shouldDisplay: false)

    @Argument(help: "The database's primitive.") var resource: String
    @Argument(help: "This node.") var node: String
    @Argument(help: "What has happened.") var event: [String]

    func run() async throws {
        throw ExitCode(await CopyReport.run(resource: resource, node: node, words: event, on: LocalNode()))
    }
}
