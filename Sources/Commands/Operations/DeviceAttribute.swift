internal import LinuxAccess

/// An option or meta attribute to store in a fence device. It bypasses the actuator, because only root's commands set one.
struct DeviceAttribute: Sendable {
    let device: String
    let name: String
    let value: String
    var isMeta: Bool = false

    private var selector: [String] { ["--resource", device] + (isMeta ? ["--meta"] : []) }
    private var deletion: [String] { selector + ["--delete-parameter", name] }
    private var arguments: [String] { selector + ["--set-parameter", name, "--parameter-value", value] }

    /// The equivalent shell command.
    var command: String { (["crm_resource"] + arguments.map(Self.quoted)).joined(separator: " ") }

    var deleteCommand: String { (["crm_resource"] + deletion).joined(separator: " ") }

    /// A value may come from a BMC.
    static func quoted(_ word: String) -> String {
        word.allSatisfy { $0.isLetter || $0.isNumber || "-_/.:+=,".contains($0) }
            ? word : "'\(word.map { $0 == "'" ? "'\\''" : String($0) }.joined())'"
    }

    /// Writes the value and reads it back.
    ///
    /// - Parameter environment: added for crm_resource(8); tests set `CIB_file`.
    func record(environment: [String: String] = [:]) async throws {
        _ = try await run(arguments, environment)
        let found: String = try await stored(environment: environment)
        guard found == value else { throw failure("it reads \(Printable.clean(found, limit: 80)) afterwards") }
    }

    func delete(environment: [String: String] = [:]) async throws {
        guard (try? await run(deletion, environment)) != nil else {
            throw OperationsError("\(name) could not be removed from \(device); repeat this when the cluster is up.")
        }
    }

    func stored(environment: [String: String] = [:]) async throws -> String {
        String(try await run(selector + ["--get-parameter", name], environment).split(separator: "\n").last ?? "")
    }

    private func run(_ words: [String], _ environment: [String: String]) async throws -> String {
        let (end, complaint) = await ChildProcess.runWithComplaint(
            "/usr/sbin/crm_resource", words, deadline: .seconds(60),
            environment: environment.merging(ChildProcess.environment) { own, _ in own })
        switch end {
        case .exited(0, let output): return String(decoding: output, as: UTF8.self)
        // Pacemaker 3 exits with "no such object" when there is nothing to delete.
        case .exited(105, _) where words == deletion: return ""
        case .exited(let code, _): throw failure("crm_resource ended with \(code): \(complaint)")
        case .notStarted(let sentence): throw failure(sentence)
        case .signalled, .overlong, .silent: throw failure("crm_resource gave no answer")
        }
    }

    private func failure(_ cause: String) -> OperationsError {
        OperationsError(
            "\(name) could not be stored in the fence device \(device) (\(cause)); on a node where the cluster is up, run: "
                + command)
    }
}
