internal import ArgumentParser
internal import Notifications

extension Forewarn {
    struct Notify: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "notify",
            abstract: "Tests the notification channels.", subcommands: [Test.self])

        struct Test: AsyncParsableCommand {
            static let configuration: CommandConfiguration = CommandConfiguration(
                commandName: "test",
                abstract: "Sends a test message on every channel, through forewarn-monitor.",
                discussion: """
                    Exit codes: 0 all delivered, 1 failed, 69 forewarn-monitor is not running, 78 no usable configuration.

                    EXAMPLES:
                      sudo forewarn notify test
                    """)

            @Option(help: "The configuration file.", completion: .file())
            var config: String = ChannelTest.defaultConfiguration

            func run() async throws {
                throw ExitCode(await ChannelTest.run(configurationPath: config))
            }
        }
    }
}
