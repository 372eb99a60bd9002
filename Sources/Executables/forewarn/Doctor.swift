internal import AgentAPI
internal import ArgumentParser
internal import Assessing
internal import Operations

extension Forewarn {
    struct Doctor: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "doctor",
            abstract: "Checks whether failover would work right now.",
            discussion: """
                Simulates the crash and the evacuation of each node, tests fencing and checks the configuration. It \
                changes nothing. On a standalone server it checks probes and notifications. Exit codes: 0 ready, 1 not ready, 3 could not check.

                EXAMPLES:
                  forewarn doctor
                  forewarn doctor --cib saved.xml -o json
                """)

        @OptionGroup var options: Options
        @Option(
            help: .init("Check a saved CIB or scheduler input; - for standard input.", valueName: "file"),
            completion: .file())
        var cib: String?
        @Option(help: "The agent's configuration.", completion: .file())
        var config: String = "/etc/forewarn/forewarn.toml"
        @Flag(help: "Exit with 1 on warnings too.") var strict: Bool = false

        func run() async throws {
            let doctor = PairDoctor(
                on: LocalNode(), socket: options.parent.socket, configurationPath: config, readFile: SavedFile.read)
            throw ExitCode(await doctor.run(file: cib, asJSON: options.output == .json, isStrict: strict))
        }
    }
}
