internal import AgentConfiguration
internal import ArgumentParser
internal import ProbeRuntime

/// What every sense beside the BMC understands.
struct SenseOptions: ParsableArguments {
    @Option(help: "Configuration file (default: \(AgentConfiguration.Configuration.defaultPath)).")
    var config: String?

    @Flag(help: "Read once, print one line of JSON for each probe, and exit.")
    var once = false

    @Flag(help: "With --once: print tables instead of JSON.")
    var pretty = false

    func validate() throws {
        guard once || !pretty else { throw ValidationError("--pretty needs --once.") }
    }

    func configuration() throws -> AgentConfiguration.Configuration {
        do {
            return once
                ? try AgentConfiguration.Configuration.loadForOneLook(named: config, say: StandardError.log)
                : try AcceptedConfiguration.load(
                    path: config ?? AgentConfiguration.Configuration.defaultPath, say: StandardError.log)
        } catch {
            StandardError.log("\(error)")
            throw ExitCode(78)
        }
    }

    func run(_ make: (AgentConfiguration.Configuration) throws -> [SenseRunner]) async throws {
        func command() throws -> SenseCommand {
            let configuration = try configuration()
            return SenseCommand(try make(configuration), socketPath: configuration.paths.probeSocket)
        }
        if once { throw ExitCode(try await command().once(pretty: pretty)) }
        try await StartBrake().run { try await command().serve() }
    }
}
