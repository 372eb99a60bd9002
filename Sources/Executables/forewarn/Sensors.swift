internal import AgentAPI
internal import ArgumentParser

extension Forewarn {
    struct Sensors: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "sensors",
            abstract: "Lists this node's current readings and thresholds.",
            discussion: """
                The readings come from the daemon; no hardware is queried.

                EXAMPLES:
                  forewarn sensors
                  forewarn sensors fan
                  forewarn sensors sda -o json
                """)

        @OptionGroup var options: Options
        @Argument(help: "Show every value of the components whose name, kind or ID contains this.") var component:
            String?
        @Flag(name: .shortAndLong, help: "Include counters and other values without thresholds.") var all: Bool = false

        func run() async throws { try await options.end { try await $0.sensors(matching: component, showsAll: all) } }
    }
}
