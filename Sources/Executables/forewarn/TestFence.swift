internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct TestFence: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "test-fence",
            abstract: "Proves login, privilege, identity and power state of a node's BMC, and switches nothing.")
        @OptionGroup var choice: BMC.Choice
        @Option(
            help: ArgumentHelp(
                "Then really cut its power, behind the cluster's back; give the node's name again.", valueName: "node"))
        var powerOff: String?

        func run() async throws { try await choice.run { try $0.testFence($1, powerOff: powerOff) } }
    }
}
