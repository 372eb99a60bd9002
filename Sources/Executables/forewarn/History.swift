internal import ArgumentParser
internal import SensorHistory

extension Forewarn {
    struct History: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "history",
            abstract: "Plots or exports up to a year of sensor readings.",
            discussion: """
                EXAMPLES:
                  forewarn history
                  forewarn history 'CPU Temp' --since 30d
                  forewarn history sda --quantity pending-sectors --since 1y -o csv
                """)

        @Argument(help: "A component's name, serial number, ID or kind, or part of a name. Without it, all are listed.")
        var component: String?
        @Option(help: "How far back: \(Period.syntax).")
        var since: String = "1d"
        @Option(help: "Only this quantity, such as pending-sectors.")
        var quantity: String?
        @Option(name: .shortAndLong, help: "Output format.")
        var output: HistoryCommand.Format = .text
        @Option(help: "The history file.", completion: .file())
        var file: String = HistoryCommand.defaultPath

        func run() throws {
            guard let period = Period(since) else { throw ValidationError("--since takes \(Period.syntax).") }
            let code: Int32 = HistoryCommand(
                path: file, component: component, quantity: quantity, period: period, format: output
            ).run()
            guard code == 0 else { throw ExitCode(code) }
        }
    }
}

extension HistoryCommand.Format: ExpressibleByArgument {}
