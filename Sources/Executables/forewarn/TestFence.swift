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
        @Flag(help: "Prove the cabling of a drained node instead: switch off one of its outlets at a time.")
        var outlets: Bool = false

        func validate() throws {
            guard !outlets || powerOff == nil && choice.cib == nil && choice.device == nil && choice.set.isEmpty else {
                throw ValidationError("--outlets tests the running cluster's devices, and takes no other option.")
            }
        }

        func run() async throws {
            if outlets {
                return try await BMC.report {
                    try await CablingTest.run(node: choice.node, from: LocalNode(), tell: $0)
                }
            }
            try await choice.run { operations, choice in
                if let time = try operations.testFence(choice, powerOff: powerOff) {
                    await operations.record(time, choice)
                }
            }
        }
    }
}
