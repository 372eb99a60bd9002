internal import AgentAPI
internal import ArgumentParser
internal import Replay

extension Forewarn {
    struct Replay: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "replay",
            abstract: "Tests a configuration against recorded readings.",
            discussion: """
                Prints the recorded decisions and where the node's health would differ. Changes nothing. Exit codes: \
                0 no difference, 1 differences, 64 usage error, 65 unreadable history, 78 invalid configuration.

                EXAMPLES:
                  forewarn replay --config new.toml /var/lib/forewarn
                """)

        @Option(
            help: "The configuration to test (default: the installed file, if any).",
            completion: .file())
        var config: String?
        @Option(name: .shortAndLong, help: "Output format.")
        var output = ReplayRun.Format.text
        @Argument(
            help: "History files, or their directory (/var/lib/forewarn).", completion: .file())
        var paths: [String]

        func run() async throws {
            let result = ResultOutput()
            let replay = ReplayRun(paths: paths, configurationPath: config, format: output) {
                result.line($0)
            } complain: {
                StandardStream.error.line("forewarn replay: \($0)")
            }
            let code = result.end(replay.run().rawValue, program: "forewarn replay")
            guard code == 0 else { throw ExitCode(code) }
        }
    }
}

extension ReplayRun.Format: ExpressibleByArgument {}
