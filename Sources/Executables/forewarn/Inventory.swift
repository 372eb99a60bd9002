internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Inventory: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "inventory",
            abstract: "Lists this node's parts with serial numbers and firmware.",
            discussion: """
                EXAMPLES:
                  forewarn inventory
                  forewarn inventory -o json
                """)

        @OptionGroup var options: Options

        func run() async throws { try await options.end { try await $0.inventory() } }
    }
}
