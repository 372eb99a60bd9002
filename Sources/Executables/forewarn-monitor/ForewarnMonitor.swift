internal import ArgumentParser
internal import LinuxAccess
internal import MonitorService

@main
struct ForewarnMonitor: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "forewarn-monitor",
        abstract: "Sends notifications, records sensor history, and serves the status page and metrics.",
        version: MonitorService.version)

    @Option(help: "The configuration file.", completion: .file())
    var config: String = MonitorService.defaultConfiguration

    static func main() async {
        ServiceRuntime.start()
        await main(nil)
    }

    func run() async throws {
        throw ExitCode(await MonitorService.run(configurationPath: config))
    }
}
