internal import ArgumentParser
internal import Operations

extension Forewarn.BMC {
    struct Reset: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "reset",
            abstract: "Restarts this server's BMC and waits until it answers.",
            discussion: "The server keeps running, but cannot be fenced through its BMC meanwhile.")

        @Option(help: "Seconds to wait for the BMC.") var timeout: Seconds = Seconds(300)
        @Option(help: "The agent's configuration, which says how to reach the BMC.", completion: .file())
        var config: String = "/etc/forewarn/forewarn.toml"
        @Option(help: "Over LAN: a BMC administrator, instead of the probe's account.") var username: String?
        @Option(help: "The file with that user's password.", completion: .file()) var passwordFile: String?

        func validate() throws {
            guard (1...3600).contains(timeout.count) else {
                throw ValidationError("--timeout takes 1 to 3600 seconds.")
            }
            guard (username == nil) == (passwordFile == nil) else {
                throw ValidationError("Give --username and --password-file together.")
            }
        }

        func run() async throws {
            let reset: BMCReset = BMCReset(
                configurationPath: config, username: username, passwordFile: passwordFile,
                timeout: .seconds(timeout.count))
            try await Forewarn.BMC.report { try await reset.run(tell: $0) }
        }
    }
}
