internal import AgentAPI
internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct Leave: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "leave",
            abstract: "Drains this node and takes it out of the cluster.",
            discussion: """
                It stays out across reboots, and is not fenced if it hangs. forewarn rejoin brings it back. \
                To shut down every node, use pcs cluster stop --all instead.

                EXAMPLES:
                  forewarn leave --reason firmware
                """)

        @ParentCommand var parent: Forewarn
        @Option(help: "A word or two, shown in status and the journal.") var reason: String?
        @Option(
            name: .customLong("for"),
            help: ArgumentHelp("Raise a reminder if still out after this time.", valueName: "duration"))
        var duration: String?
        @Option(help: ArgumentHelp("Fail if the drain takes longer.", valueName: "duration")) var timeout: String?
        @Flag(help: "Leave although libvirt guests outside the cluster are running.") var ignoreGuests: Bool = false

        func run() async throws {
            var request: OperatorRequest = OperatorRequest(
                node: OperatorRequest.thisNode, reason: reason, duration: duration)
            request.timeout = timeout
            if let defect: String = request.defect { throw ValidationError(defect) }
            throw ExitCode(
                await NodeMaintenance(on: LocalNode(), socket: parent.socket).leave(
                    request, ignoresGuests: ignoreGuests))
        }
    }
}
