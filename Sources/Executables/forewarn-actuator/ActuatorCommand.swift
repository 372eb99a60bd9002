internal import AgentConfiguration
internal import ArgumentParser
internal import Cluster
internal import LinuxAccess

@main
struct ActuatorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forewarn-actuator",
        abstract: "Carries out the daemon's requests to Pacemaker.",
        discussion: """
            Needs group haclient. Listens for forewarnd, or prints one reading with --once.
            Exit codes: 0 done, 1 failed, 64 wrong usage, 78 configuration refused.
            """)

    @Option(help: "Configuration file.")
    var config = Configuration.defaultPath

    @Option(help: "Private state directory, mode 0700.")
    var stateDirectory = "/var/lib/forewarn-actuator"

    @Option(help: "Power-offs of the peer that are allowed within 24 hours.")
    var powerOffsPerDay = 2

    @Option(help: "Run one query, print the result as JSON and exit.")
    var once: ActuatorQuestion?

    @Option(help: "The node that a preview is about; this one if not given.")
    var node: String?

    @Option(help: "The health value of preview-health.")
    var value = -60_000

    func validate() throws {
        guard (0...Self.mostPowerOffs).contains(powerOffsPerDay) else {
            throw ValidationError(
                "--power-offs-per-day is from 0, which allows none, to \(Self.mostPowerOffs), not \(powerOffsPerDay)")
        }
    }

    /// More in one day are no fencing of a sick peer but a loop.
    private static let mostPowerOffs = 24

    static func main() async {
        ServiceRuntime.start()
        await main(nil)
    }

    func run() async throws {
        do {
            let program = try ActuatorProgram(settings: try settings())
            guard let once else { return try await program.serve() }
            try ActuatorProgram.say(try await program.once(once, node: node, value: value))
        } catch let error as ConfigurationError {
            ActuatorProgram.complain(error)
            throw ExitCode(78)
        } catch {
            ActuatorProgram.complain(error)
            throw ExitCode.failure
        }
    }

    private func settings() throws -> ActuatorProgram.Settings {
        let configuration = try AcceptedConfiguration.load(path: config, say: ActuatorProgram.complain(that:))
        return ActuatorProgram.Settings(
            pacemakerDirectory: configuration.cluster.pacemakerDirectory,
            socketPath: configuration.paths.actuatorSocket, agentUser: configuration.access.agentUser,
            stateDirectory: stateDirectory, powerOffsPerDay: powerOffsPerDay,
            callDeadline: configuration.cluster.callDeadline,
            fenceTimeoutSeconds: Int(configuration.cluster.fenceTimeout.components.seconds),
            watchInterval: configuration.cluster.watchInterval)
    }
}

extension ActuatorQuestion: ExpressibleByArgument {}
