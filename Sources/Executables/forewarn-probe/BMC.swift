internal import AgentConfiguration
internal import ArgumentParser
internal import BMCProbe
internal import ProbeRuntime

struct BMC: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bmc", abstract: "Reads sensors and System Event Log of this node's BMC.",
        discussion: """
            Without --once it polls as configured and sends each report as a JSON line to the daemon's socket.

            Exit codes: 0 read (or ended by SIGTERM), 64 usage, 69 the BMC could not be read, 77 no permission, \
            78 configuration.
            """)

    @Option(help: "Configuration file (default: \(AgentConfiguration.Configuration.defaultPath)).")
    var config: String?

    @Flag(help: "Read once, print the report as one line of JSON, and exit.")
    var once = false

    @Flag(help: "With --once: print a table instead of JSON.")
    var pretty = false

    @Option(help: "With --once: read this many times without a pause, for soak tests.")
    var passes = 1

    func validate() throws {
        guard once || (!pretty && passes == 1) else { throw ValidationError("--pretty and --passes need --once.") }
        guard passes > 0 else { throw ValidationError("--passes must be at least 1.") }
    }

    func run() async throws {
        if once { try await read() } else { try await StartBrake().run(read) }
    }

    private func read() async throws {
        let configuration: Configuration
        do {
            configuration =
                once
                ? try Configuration.loadForOneLook(named: config, say: StandardError.log)
                : try AcceptedConfiguration.load(path: config ?? Configuration.defaultPath, say: StandardError.log)
        } catch {
            StandardError.log("\(error)")
            throw ExitCode(ProbeExit.configuration)
        }
        let code: Int32
        do throws(BMCError) {
            let command = try ProbeCommand(configuration)
            code = once ? await command.once(pretty: pretty, passes: passes) : await command.serve()
        } catch {
            code = await ProbeCommand.giveUp(error, socketPath: once ? nil : configuration.paths.probeSocket)
        }
        guard code == ProbeExit.success else { throw ExitCode(code) }
    }
}
