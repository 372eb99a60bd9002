internal import LinuxAccess

/// A BMC's identity on its way into a fence device's configuration, from where Pacemaker has it on every node.
///
/// The one change of the cluster that does not pass the actuator: root orders it by hand, and the daemon has no verb for it.
package struct Enrolment: Sendable {
    let device: String
    let pin: String
    /// The BMC's GUID was held against the machine's UUID: a mistyped address did not lead to a stranger's.
    let isCompared: Bool

    private static let program = "/usr/sbin/crm_resource"

    package init(device: String, pin: String, isCompared: Bool = false) {
        self.isCompared = isCompared
        self.device = device
        self.pin = pin
    }

    private var arguments: [String] {
        ["--resource", device, "--set-parameter", "bmc_identity", "--parameter-value", pin]
    }

    /// As a person would type it.
    var command: String { (["crm_resource"] + arguments).joined(separator: " ") }

    /// Writes it, and reads it back.
    ///
    /// - Parameter environment: more for crm_resource(8), whose `CIB_file` stands for a cluster.
    /// - Throws: a sentence, with the command for later, unless the cluster was seen to have it.
    package func record(environment: [String: String] = [:]) async throws {
        _ = try await run(arguments, environment)
        let found = try await run(["--resource", device, "--get-parameter", "bmc_identity"], environment)
        guard found.split(separator: "\n").last == pin[...] else {
            throw failure("it reads \(Printable.clean(found, limit: 80)) afterwards")
        }
    }

    private func run(_ words: [String], _ environment: [String: String]) async throws -> String {
        let (end, complaint) = await ChildProcess.runWithComplaint(
            Self.program, words, deadline: .seconds(60),
            environment: environment.merging(ChildProcess.environment) { own, _ in own })
        switch end {
        case .exited(0, let output): return String(decoding: output, as: UTF8.self)
        case .exited(let code, _): throw failure("crm_resource ended with \(code): \(complaint)")
        case .notStarted(let sentence): throw failure(sentence)
        case .signalled, .overlong, .silent: throw failure("crm_resource gave no answer")
        }
    }

    private func failure(_ why: String) -> OperationsError {
        OperationsError(
            "The fence device \(device) is not known to have the identity (\(why)); on a node where the cluster is up, run: "
                + command)
    }
}
