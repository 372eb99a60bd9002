internal import AgentAPI
internal import ArgumentParser

/// The command's words; what they do is in `AgentAPI`, `Assessing`, `Replay` and `Operations`.
///
/// Give each subcommand a `commandName`. Deriving the names from the types costs a quarter of every start.
@main
struct Forewarn: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forewarn", abstract: "Monitors server hardware and moves services before it fails.",
        discussion: """
            Exit codes: 0 success, 1 refused or failed, 3 unknown, 64 usage error, 69 daemon unreachable, 74 output \
            error. A subcommand with other codes lists them in its help.

            EXAMPLES:
              forewarn scan      Check this machine's hardware
              forewarn status    See whether the cluster is protected
              forewarn leave     Take this node out for maintenance
            """,
        version: AgentVersion.text,
        groupedSubcommands: [
            CommandGroup(
                name: "Health",
                subcommands: [
                    Status.self, Sensors.self, Inventory.self, Events.self, History.self, Check.self, Scan.self,
                    Assess.self,
                ]),
            CommandGroup(
                name: "Maintenance",
                subcommands: [Leave.self, Rejoin.self, Drain.self, Undrain.self, Hold.self, Unhold.self]),
            CommandGroup(
                name: "Repair",
                subcommands: [Recover.self, Clear.self, Ack.self, Mute.self, Unmute.self, SelfTest.self]),
            CommandGroup(name: "Review", subcommands: [Explain.self, Report.self, Verdict.self, Replay.self]),
            CommandGroup(
                name: "Setup",
                subcommands: [
                    Setup.self, Protect.self, Doctor.self, BMC.self, Rehearse.self, TestFence.self, Notify.self,
                ]),
            CommandGroup(
                name: "Automatic",
                subcommands: [
                    CheckHost.self, CheckFenced.self, AbortMigration.self, SlurmCheck.self, RecordCopy.self,
                    GuardCopy.self, GuardGuest.self, ReadCrashLog.self,
                ]),
        ])

    @Option(help: "The daemon's socket.", completion: .file())
    var socket = AgentDefaults.apiSocket

    static func main() async {
        let words: [String] = Array(CommandLine.arguments.dropFirst())
        let subcommand: String? = words.dropFirst(words.first == "--socket" ? 2 : 0).first { !$0.hasPrefix("-") }
        do {
            if subcommand == "check" { _ = try parseAsRoot() }
        } catch {
            // Nagios reads standard output, and knows no exit code above 3.
            if exitCode(for: error) == .validationFailure {
                StandardStream.output.line("FOREWARN UNKNOWN - \(message(for: error)). See forewarn check --help.")
                exit(withError: ExitCode(CheckResult.State.unknown.rawValue))
            }
        }
        await main(nil)
    }
}
