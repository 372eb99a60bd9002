internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct SelfTest: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "self-test",
            abstract: "Runs SMART self-tests, one drive at a time.",
            discussion: """
                It needs root and smartctl, and gives way to a rebuild or a move. The disk probe reports a failed test. \
                To schedule it, enable forewarn-self-test-short.timer or forewarn-self-test-long.timer.

                EXAMPLES:
                  forewarn self-test short
                  forewarn self-test long sda
                """)

        @ParentCommand var parent: Forewarn
        @Argument(help: "A long test reads the whole surface.") var kind: DriveSelfTests.Kind
        @Argument(help: "A device name or serial number (default: every monitored drive).") var drive: String?

        func run() async throws { throw ExitCode(await DriveSelfTests.run(kind, drive: drive, socket: parent.socket)) }
    }
}

extension DriveSelfTests.Kind: ExpressibleByArgument {}
