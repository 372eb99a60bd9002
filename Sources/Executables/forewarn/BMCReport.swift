internal import AgentAPI
internal import ArgumentParser
internal import Operations

extension Forewarn.BMC {
    /// Prints what `body` tells; exit code 1 with a sentence if it throws.
    static func report(_ body: (@escaping (String) -> Void) async throws -> Void) async throws {
        BMCOperations.harden()
        let result: ResultOutput = ResultOutput()
        var code: Int32 = 0
        do {
            try await body { result.line($0) }
        } catch {
            StandardStream.error.line("forewarn: \(error)")
            code = 1
        }
        code = result.end(code, program: "forewarn")
        guard code == 0 else { throw ExitCode(code) }
    }
}
