internal import AgentAPI
internal import ArgumentParser
internal import Operations

struct CheckHost: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "check-host",
        abstract: "Checks this node's guests, migration logins and DRBD settings.",
        discussion: """
            Status on every node then shows the faults. forewarn-check-host.timer runs this every five minutes.

            EXAMPLES:
              forewarn check-host
            """)

    @Option(help: "The configuration file.", completion: .file()) var config: String = "/etc/forewarn/forewarn.toml"

    func run() async throws { throw ExitCode(await HostAudit(on: LocalNode(), configurationPath: config).run()) }
}
