internal import Cluster

/// The machine on which a repair runs its programs. Tests interrupt it.
protocol DatabaseHost: Sendable {
    func run(_ words: [String], input: [UInt8]?, deadline: Duration?) async -> CommandResult
    func isInstalled(_ program: String) -> Bool
}

struct SystemHost: DatabaseHost {
    func isInstalled(_ program: String) -> Bool { SystemProgram.path(of: program) != nil }

    func run(_ words: [String], input: [UInt8]?, deadline: Duration?) async -> CommandResult {
        // A copy must not outlive its command. `timeout` passes the signal on to every process of a pipeline.
        let tether: [String] =
            deadline == DatabaseUser.copyDeadline ? ["setpriv", "--pdeathsig", "TERM", "--", "timeout", "0"] : []
        return await SystemProgram.run(tether + words, input: input, deadline: deadline)
    }
}

/// Runs commands as the owner of a database's files.
struct DatabaseUser: Sendable {
    /// Copies are not cut short: they end with their source, and the operator can see and interrupt them.
    static let copyDeadline: Duration = .seconds(7 * 86_400)

    /// The resource that errors name.
    let id: String
    let name: String
    let host: any DatabaseHost

    func result(_ command: [String], input: String? = nil, deadline: Duration? = nil) async -> CommandResult {
        await host.run(
            ["runuser", "-u", name, "--"] + command, input: input.map { Array($0.utf8) }, deadline: deadline)
    }

    @discardableResult
    func output(_ command: [String], input: String? = nil, deadline: Duration? = nil) async throws -> String {
        try text(of: await result(command, input: input, deadline: deadline), from: command[0])
    }

    /// Without the last line break.
    @discardableResult
    func text(of result: CommandResult, from program: String) throws -> String {
        guard result.succeeded else { throw OperationsError("\(id): \(program) failed (\(result.complaint)).") }
        return String(decoding: result.output.dropLast(result.output.last == 0x0A ? 1 : 0), as: UTF8.self)
    }

    func remove(_ paths: [String]) async throws {
        guard !paths.isEmpty else { return }
        try await output(["rm", "-rf", "--one-file-system"] + paths, deadline: Self.copyDeadline)
    }

    /// Removes what a failed step has left, also when that step was cancelled.
    func cleanUp(_ path: String) async { _ = await Task { try? await remove([path]) }.value }

    /// The new name survives a power cut.
    func rename(_ path: String, to target: String) async throws {
        try await output(["mv", "-T", path, target])
        try await output(["sync", Self.folder(of: target)])
    }

    /// After a power cut the file has its old content or all of the new.
    func write(_ text: String, to file: String) async throws {
        let script: String =
            #"t=$1.$$; cat >"$t" && sync "$t" && mv -T "$t" "$1" && sync "${1%/*}" || { rm -f "$t"; exit 1; }"#
        try self.text(of: await result(["sh", "-c", script, "sh", file], input: text), from: "writing \(file)")
    }

    static func folder(of path: String) -> String { String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]) }
}
