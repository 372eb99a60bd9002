internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct TestFence: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "test-fence",
            abstract: "Checks that a node can be fenced: BMC login, identity and power state.")
        @OptionGroup var choice: BMC.Choice
        @Option(
            help: ArgumentHelp(
                "Also cut the power, bypassing the cluster, record how long it takes, and fence the node again while it"
                    + " is off. Repeat the node's name.",
                valueName: "node"))
        var powerOff: String?

        func run() async throws {
            try await choice.run { operations, choice in
                if let time = try operations.testFence(choice, powerOff: powerOff) {
                    await operations.record(time, choice)
                }
            }
        }
    }
}
