import Cluster
import HealthModel
import HealthTestKit
import LinuxAccess
import Synchronization

@testable import Operations

/// A machine whose file commands are real, whose database programs are scripted, and which fails at one command.
final class InterruptedHost: DatabaseHost, RepairSite {
    enum Fault: CaseIterable, Sendable {
        /// Nothing runs any more, not even a cleanup.
        case kill
        /// Whatever needs space fails.
        case fullDisk
        /// The primary crashes, and whatever reads from it hangs.
        case lostSource
    }

    /// What a scripted program does; nil for one that is run.
    typealias Script = @Sendable (_ words: [String], InterruptedHost) async throws -> CommandResult?

    struct State {
        var count = 0
        var plan: (fault: Fault, at: Int)?
        var fault: Fault?
        var isBanned = false
    }

    static let primary = "node-b"
    static let generation = Generation(text: "node-b node-a=1 node-b=1")
    static let failure = CommandResult(.exited(code: 1), errorOutput: Array("error: injected".utf8))
    /// Those that change nothing need no fault of their own.
    private static let reading: Set<String> = [
        "pg_ctl", "pg_controldata", "pg_waldump", "psql", "mountpoint", "mariadb", "mariadbd", "find", "sync",
    ]

    let state = Mutex(State())
    private let script: Script

    init(_ script: @escaping Script) { self.script = script }

    static func answer(_ text: String) -> CommandResult { CommandResult(.exited(code: 0), output: Array(text.utf8)) }

    /// A point at which the fault can strike, also in the middle of a scripted program.
    /// - Returns: whether the work goes on.
    func passes(needsSpace: Bool, needsSource: Bool = false) async -> Bool {
        let fault = state.withLock { state in
            state.count += 1
            if let plan = state.plan, state.count == plan.at { state.fault = plan.fault }
            return state.fault
        }
        if fault == .lostSource, needsSource {
            try? await Task.sleep(for: .seconds(3600))
            return false
        }
        return fault != .kill && !(fault == .fullDisk && needsSpace)
    }

    func run(_ given: [String], input: [UInt8]?, deadline: Duration?) async -> CommandResult {
        var words = given.first == "runuser" ? Array(given.dropFirst(4)) : given
        words[0] = String(words[0].split(separator: "/").last ?? "")
        let goesOn =
            Self.reading.contains(words[0])
            ? state.withLock { $0.fault != .kill }
            : await passes(needsSpace: !["rm", "rmdir", "mv"].contains(words[0]))
        guard goesOn else { return Self.failure }
        if words[0] == "sync" { return Self.answer("") }
        do { if let scripted = try await script(words, self) { return scripted } } catch { return Self.failure }
        return await SubprocessRunner(directory: "/", home: "/", callDeadline: .seconds(300)).run(
            "/usr/bin/env", words, input: input, deadline: nil)
    }

    func isInstalled(_ program: String) -> Bool { true }

    func primary() async throws -> String? { state.withLock { $0.fault == .lostSource ? nil : Self.primary } }

    func generation() async throws -> Generation? { Self.generation }

    func keepStopped(_ isStopped: Bool) async throws {
        guard await passes(needsSpace: false) else { throw OperationsError("killed") }
        state.withLock { $0.isBanned = isStopped }
        _ = try await script([isStopped ? "stop" : "start"], self)
    }
}

extension FixtureTree {
    /// The regular files below a folder, with their content.
    func files(in folder: String) -> [String: String] {
        KernelTree().names("\(root)/\(folder)").reduce(into: [:]) { found, name in
            if let bytes = try? TextFile.read("\(root)/\(folder)/\(name)") {
                found[name] = String(decoding: bytes, as: UTF8.self)
            } else {
                for (path, text) in files(in: "\(folder)/\(name)") { found["\(name)/\(path)"] = text }
            }
        }
    }
}
