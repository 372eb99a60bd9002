internal import AgentAPI
internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct Drain: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "drain",
            abstract: "Moves all services off a node, which stays in the cluster.",
            discussion: """
                The node stays empty until undrain, also across reboots. The last line says whether it is safe to \
                power off, and the exit code is 1 if it is not. Ctrl-C ends the display; the drain continues. A drained node can still be fenced, so \
                for a reboot or a firmware update use forewarn leave.

                EXAMPLES:
                  forewarn drain --dry-run
                  forewarn drain --reason disk-swap --for 2h
                  forewarn drain node-b --timeout 10m --rollback-on-failure
                """)

        @OptionGroup var options: Options
        @Argument(help: "The node (default: this one).") var node: String?
        @Flag(help: "Print the plan and change nothing.") var dryRun: Bool = false
        @Flag(name: .shortAndLong, help: "List every safety check.") var verbose: Bool = false
        @Option(help: "A word or two, shown in status and the journal.") var reason: String?
        @Option(
            name: .customLong("for"),
            help: ArgumentHelp("Raise a reminder if still drained after this time.", valueName: "duration"))
        var duration: String?
        @Option(help: ArgumentHelp("Fail after this time (default: by the actions' timeouts).", valueName: "duration"))
        var timeout: String?
        @Flag(help: "Undrain if the drain fails or times out.") var rollbackOnFailure: Bool = false
        @Flag(help: .private) var requireSafe: Bool = false
        @Flag(help: "Stop the resources that cannot run on another node; --dry-run lists them.") var allowStop: Bool =
            false
        @Option(
            help: ArgumentHelp(
                "Drain although this check fails: fence-path-proved, peer-better, target-ready, migration-safe, "
                    + "outside-guests-safe, storage-responds, or replica-in-sync for a replica whose state is unknown. Repeatable, and recorded in the journal.",
                valueName: "name"))
        var skipCheck: [String] = []

        func run() async throws {
            var request: OperatorRequest = OperatorRequest(
                node: node ?? OperatorRequest.thisNode, reason: reason, duration: duration, dryRun: dryRun)
            request.allowStop = allowStop ? true : nil
            request.skipChecks = skipCheck.isEmpty ? nil : skipCheck
            request.timeout = timeout
            try await options.send(request, listsChecks: verbose) {
                await StopTimeoutWarning.print(for: node, on: LocalNode())
                return try await $0.drain(
                    rollsBack: rollbackOnFailure, otherGuests: RemainingGuests.risk
                )
            }
        }
    }
}
