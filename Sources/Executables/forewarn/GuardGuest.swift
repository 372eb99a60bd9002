internal import ArgumentParser
internal import Operations

struct GuardGuest: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "guard-guest", abstract: "Checks a start or an incoming migration for libvirt's hook.",
        shouldDisplay: false)

    @Argument(help: "start, or migrate if libvirt has announced a migration.") var operation: String
    @Argument(help: "The domain. Its XML is read from standard input.") var domain: String

    func run() async throws {
        throw ExitCode(await LibvirtHook(domain: domain, isMigration: operation == "migrate", on: LocalNode()).run())
    }
}
