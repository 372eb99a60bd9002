internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// One node's libvirt, with write access. Another node is reached as a migration would reach it.
struct Hypervisor: Sendable {
    struct Domain {
        /// Of `virsh dominfo`.
        let fields: [String: String]

        var isRunning: Bool { fields["State"] != "shut off" }
        var isDefined: Bool { fields["Persistent"] == "yes" }
    }

    var uri: String = "qemu:///system"
    var deadline: Duration = .seconds(300)

    init() {}

    init(deadline: Duration) { self.deadline = deadline }

    /// - Parameter remote: a libvirt URI. Pacemaker has no terminal, so SSH must not ask for anything.
    init(remote: String) {
        uri = remote + (remote.contains("ssh:") ? (remote.contains("?") ? "&" : "?") + "no_tty=1" : "")
    }

    static func loginAdvice(for uri: String) -> String {
        uri.contains("ssh:")
            ? "Live migration needs a login by root's SSH key, without a passphrase and with a known host key."
            : "Check that libvirt runs there and accepts this connection."
    }

    /// The "Name: value" lines of virsh.
    static func fields(_ output: String) -> [String: String] {
        output.split(separator: "\n").reduce(into: [:]) { fields, line in
            let parts: [Substring] = line.split(separator: ":", maxSplits: 1)
            if parts.count == 2 { fields[String(parts[0])] = parts[1].split(separator: " ").joined(separator: " ") }
        }
    }

    /// nil if this node does not have it.
    func domain(_ name: String) async throws(OperationsError) -> Domain? {
        let outcome: CommandResult = await result(["dominfo", name])
        if outcome.succeeded { return Domain(fields: Self.fields(String(decoding: outcome.output, as: UTF8.self))) }
        guard outcome.complaint.contains("failed to get domain") else {
            throw OperationsError(
                "virsh --connect \(uri.shellWord) fails (\(outcome.complaint)). \(Self.loginAdvice(for: uri))")
        }
        return nil
    }

    /// - Parameter isLive: as it runs now, instead of as it would start.
    func definition(of name: String, isLive: Bool = false) async throws -> DomainText {
        try DomainText(
            await virsh(["dumpxml", name] + (isLive ? [] : ["--inactive", "--migratable", "--security-info"])))
    }

    func define(_ text: String) async throws {
        try await virsh(["define", "/proc/self/fd/0"], input: Array(text.utf8))
    }

    /// A running guest keeps running, and its firmware and TPM state stay.
    func undefine(_ name: String, _ definition: DomainText) async throws {
        let options: [String] = ["nvram", "tpm"].filter { !definition.xml.descendants($0).isEmpty }.map {
            "--keep-\($0)"
        }
        do {
            try await virsh(["undefine", name] + options)
        } catch {
            // The resource agent does the same when it starts the guest.
            if try await domain(name)?.isDefined == true { throw error }
        }
    }

    @discardableResult
    func virsh(_ arguments: [String], input: [UInt8]? = nil) async throws(OperationsError) -> String {
        let outcome: CommandResult = await result(arguments, input: input)
        guard outcome.succeeded else {
            throw OperationsError(
                "virsh \(arguments[0]) failed on \(uri) (\(outcome.complaint)). Correct this and run the command again."
            )
        }
        return String(decoding: outcome.output, as: UTF8.self)
    }

    func result(_ arguments: [String], input: [UInt8]? = nil) async -> CommandResult {
        await LocalNode().run(["virsh", "--quiet", "--connect", uri] + arguments, input: input, deadline: deadline)
    }
}
