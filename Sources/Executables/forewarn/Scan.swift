internal import AgentAPI
internal import ArgumentParser
internal import Assessing
internal import Operations

extension Forewarn {
    struct Scan: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "scan",
            abstract: "Checks this machine's hardware once, without a daemon.",
            discussion: """
                Needs no configuration or cluster. Drives and the BMC need root. Event log entries count until \
                forewarn clear acknowledges them. Exit codes: 0 healthy, 1 warning, 2 failing, 3 unknown, 74 not saved.

                EXAMPLES:
                  sudo forewarn scan
                  sudo forewarn scan --save scan.json
                  forewarn assess scan.json
                """)

        @Option(name: .shortAndLong, help: "Output format.") var output: AssessRun.Format = .text
        @Option(
            help: ArgumentHelp("Write a new report file without serial numbers or secrets.", valueName: "file"),
            completion: .file())
        var save: String?
        @Option(
            help: ArgumentHelp("Probe settings (default: the installed file, if any).", valueName: "file"),
            completion: .file())
        var config: String?

        func run() async throws {
            let result: ResultOutput = ResultOutput()
            let scan: ScanRun = ScanRun(configuration: config, cleared: ClearedLogReader.read(configuration: config))
            let code: Int32 = await scan.run(format: output, saveTo: save, print: result.line) {
                StandardStream.error.line("forewarn scan: \($0)")
            }
            throw ExitCode(result.end(code, program: "forewarn scan"))
        }
    }
}
