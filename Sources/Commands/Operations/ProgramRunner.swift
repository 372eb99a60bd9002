internal import Cluster

/// Runs this machine's administration tools.
struct ProgramRunner {
    var isInstalled: (String) -> Bool = { SystemProgram.path(of: $0) != nil }
    var result: (_ command: [String], _ input: [UInt8]?) async -> CommandResult = {
        await SystemProgram.run($0, input: $1, deadline: .seconds(900))
    }

    func require(_ program: String, from package: String) throws(OperationsError) {
        guard isInstalled(program) else {
            throw OperationsError("\(program) is not installed. Install the package \(package) on every node.")
        }
    }

    /// The lines of the standard output.
    func lines(_ command: [String]) async throws(OperationsError) -> [String] {
        String(decoding: try await succeed(command), as: UTF8.self).split(separator: "\n").map(String.init)
    }

    /// - Returns: the standard output.
    @discardableResult
    func succeed(_ command: [String], input: [UInt8]? = nil) async throws(OperationsError) -> [UInt8] {
        let outcome: CommandResult = await result(command, input)
        guard outcome.succeeded else {
            throw OperationsError(
                "\(command.prefix(4).joined(separator: " ")) failed (\(outcome.complaint)). Correct this and run the command again."
            )
        }
        return outcome.output
    }
}

extension CommandResult {
    /// The errors among a tool's output, or its last lines.
    var complaint: String {
        if case .notStarted(let sentence) = ending { return sentence }
        let lines: [Substring] = String(decoding: output + [0x0A] + errorOutput, as: UTF8.self).replacing(
            #/\e\[[0-9;]*m/#, with: ""
        ).split(separator: "\n")
        let errors: [Substring] = lines.filter { $0.lowercased().contains("error") }
        return lines.isEmpty
            ? "no answer" : (errors.isEmpty ? lines.suffix(2) : errors.prefix(3)).joined(separator: "; ")
    }
}
