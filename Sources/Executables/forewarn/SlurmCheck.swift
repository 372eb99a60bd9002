internal import ArgumentParser
internal import HealthModel
internal import SlurmAdapter

extension Forewarn {
    struct SlurmCheck: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "slurm-check",
            abstract: "Drains this Slurm node while its hardware is failing.",
            discussion: """
                Set HealthCheckProgram=/usr/lib/forewarn/slurm-check in slurm.conf, which runs this command. It drains only \
                with policy.mode = "act", and undrains only its own drains.

                EXAMPLES:
                  forewarn slurm-check --max-drained 2
                """)

        @ParentCommand var parent: Forewarn
        @Option(help: ArgumentHelp("The most nodes drained at once, such as 2 or 10%.", valueName: "limit"))
        var maxDrained: String = DrainBudget.standard.description

        func run() async throws {
            throw ExitCode(await SlurmHealthCheck(socket: parent.socket, maxDrained: maxDrained).run())
        }
    }
}
