internal import AgentAPI
internal import ArgumentParser

struct Drain: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Empties a node and keeps it empty until undrain.")
    @OptionGroup var options: Forewarn.Options
    @Argument(help: "The cluster node.") var node: String
    @Flag(help: "Say what would happen, and do nothing.") var dryRun: Bool = false
    @Option(help: "Why, in a word or two.") var reason: String?
    @Flag(help: "Stop the resources that cannot run on another node; --dry-run lists them.") var allowStop: Bool = false
    @Option(
        help: ArgumentHelp(
            "Drain although this check fails: fence-path-proved, peer-better, target-ready or migration-safe. "
                + "Repeatable, and recorded in the journal.", valueName: "name"))
    var skipCheck: [String] = []

    func run() async throws {
        var order = OperatorRequest(node: node, reason: reason, dryRun: dryRun)
        // Left out unless used: an older daemon refuses members that it does not know.
        order.allowStop = allowStop ? true : nil
        order.skipChecks = skipCheck.isEmpty ? nil : skipCheck
        try await options.order("/v1/drain", order)
    }
}
