internal import Cluster

/// Runs commands as the owner of a database's files.
struct DatabaseUser {
    /// Copies are not cut short: the operator can see and interrupt them.
    static let copyDeadline: Duration = .seconds(7 * 86_400)

    /// The resource that errors name.
    let id: String
    let name: String

    func result(_ command: [String], password: String? = nil, deadline: Duration? = nil) async -> CommandResult {
        // A password goes through standard input, because every user can read arguments.
        let wrapper: [String] =
            password == nil ? [] : ["sh", "-c", #"IFS= read -r PGPASSWORD; export PGPASSWORD; exec "$@""#, "sh"]
        return await SystemProgram.run(
            ["runuser", "-u", name, "--"] + wrapper + command, input: password.map { Array("\($0)\n".utf8) },
            deadline: deadline)
    }

    @discardableResult
    func output(_ command: [String], password: String? = nil, deadline: Duration? = nil) async throws -> String {
        let result: CommandResult = await result(command, password: password, deadline: deadline)
        guard result.succeeded else {
            throw OperationsError(
                "\(id): \(command[0]) failed (\(result.complaint)). Correct this and run forewarn rejoin again.")
        }
        return String(decoding: result.output.dropLast(result.output.last == 0x0A ? 1 : 0), as: UTF8.self)
    }
}
