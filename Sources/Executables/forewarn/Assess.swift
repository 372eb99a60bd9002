internal import AgentAPI
internal import ArgumentParser
internal import Assessing

extension Forewarn {
    struct Assess: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "assess",
            abstract: "Evaluates saved hardware reports, logs and sosreports.",
            discussion: """
                Needs no daemon or cluster. Exit codes: 0 healthy, 1 warning, 2 failing, 3 unknown, 64 usage \
                error, 65 unreadable file or unknown format (2 takes precedence).

                EXAMPLES:
                  forewarn assess sosreport-node1.tar.xz
                  smartctl -x /dev/sda | forewarn assess -
                """)

        @Option(name: .shortAndLong, help: "Output format.")
        var output = AssessRun.Format.text
        @Argument(help: "Files, directories, archives, sysfs trees, or - for standard input.", completion: .file())
        var paths: [String]

        func run() async throws {
            let result = ResultOutput()
            let assess = AssessRun(paths: paths, format: output) {
                result.line($0)
            } complain: {
                StandardStream.error.line("forewarn assess: \($0)")
            }
            let code = result.end(assess.run().rawValue, program: "forewarn assess")
            guard code == 0 else { throw ExitCode(code) }
        }
    }
}

extension AssessRun.Format: ExpressibleByArgument {}
