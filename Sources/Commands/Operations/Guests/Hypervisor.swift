internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// One node's libvirt. Another node is reached as a migration would reach it.
struct Hypervisor: Sendable {
    struct Domain {
        /// Of `virsh dominfo`.
        let fields: [String: String]

        var isRunning: Bool { fields["State"] != "shut off" }
        var isDefined: Bool { fields["Persistent"] == "yes" }
        var hasAutostart: Bool { fields["Autostart"] == "enable" }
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

    /// The misspelt values in definition files, by path. libvirt's test driver parses them without touching the host. It lacks
    /// features of the QEMU driver, so its other errors do not count.
    static func syntaxErrors(in paths: [String]) async -> [String: String] {
        guard !paths.isEmpty else { return [:] }
        let outcome: CommandResult = await Hypervisor(remote: "test:///default").result([
            paths.map { "define --file \($0.shellWord)" }.joined(separator: "; ")
        ])
        let lines: [Substring] = String(decoding: outcome.errorOutput, as: UTF8.self).split(separator: "\n").map {
            $0.trimmingPrefix("error: ")
        }
        return zip(lines, lines.dropFirst()).reduce(into: [:]) { errors, pair in
            guard pair.1.contains(#/: ([Ii]nvalid value|[Uu]nknown) /#) else { return }
            errors[String(pair.0.trimmingPrefix("Failed to define domain from "))] = String(pair.1)
        }
    }

    /// The "Name: value" lines of virsh.
    static func fields(_ output: String) -> [String: String] {
        output.split(separator: "\n").reduce(into: [:]) { fields, line in
            let parts: [Substring] = line.split(separator: ":", maxSplits: 1)
            if parts.count == 2 { fields[String(parts[0])] = parts[1].split(separator: " ").joined(separator: " ") }
        }
    }

    /// - Parameter selection: options of `virsh list`; without any, the running domains.
    func names(_ selection: String...) async throws(OperationsError) -> [String] {
        try await virsh(["list", "--name"] + selection).split(separator: "\n").map(String.init).sorted()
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
            await virsh(["dumpxml", name, "--migratable", "--security-info"] + (isLive ? [] : ["--inactive"])))
    }

    /// The current XML by name, from one virsh process. A domain that has just left is omitted.
    func definitions(of names: [String]) async throws -> [String: XMLTree] {
        guard !names.isEmpty else { return [:] }
        let output: String = try await virsh([names.map { "dumpxml --domain \($0.shellWord); " }.joined() + "echo"])
        return try XMLTree(parsing: Array("<all>\(output)</all>".utf8)).children.reduce(into: [:]) {
            $0[$1.child("name")?.text ?? ""] = $1
        }
    }

    /// libvirt's error when it builds QEMU's command line; nil if it has none. Some valid domains have one too.
    func objection(to domain: DomainText) async -> String? {
        let outcome: CommandResult = await result(
            ["domxml-to-native", "qemu-argv", "--xml", "/proc/self/fd/0"], input: Array(domain.text.utf8))
        return outcome.succeeded ? nil : outcome.firstErrorLine ?? "no answer"
    }

    func define(_ text: String) async throws {
        try await virsh(["define", "/proc/self/fd/0"], input: Array(text.utf8))
    }

    /// A running guest keeps running, and its firmware and TPM state stay.
    func undefine(_ name: String) async throws {
        // libvirt knows --keep-tpm from version 8.9 on.
        let options: [String] =
            ["--keep-nvram"] + (try await definition(of: name).emulatedTPMs.isEmpty ? [] : ["--keep-tpm"])
        do {
            try await virsh(["undefine", name] + options)
        } catch {
            // The resource agent does the same when it starts the guest.
            if try await domain(name)?.isDefined == true { throw error }
        }
    }

    @discardableResult
    func virsh(_ arguments: [String], input: [UInt8]? = nil) async throws(OperationsError) -> String {
        String(decoding: try await bytes(arguments, input: input), as: UTF8.self)
    }

    func bytes(_ arguments: [String], input: [UInt8]? = nil) async throws(OperationsError) -> [UInt8] {
        var outcome: CommandResult = await result(arguments, input: input)
        guard outcome.succeeded else {
            // The output can be a secret.
            outcome.output = []
            throw OperationsError(
                "virsh \(arguments[0].prefix { $0 != " " }) failed on \(uri) (\(outcome.complaint)). Correct this and run the command again."
            )
        }
        return outcome.output
    }

    func result(_ arguments: [String], input: [UInt8]? = nil) async -> CommandResult {
        await SystemProgram.run(
            ["virsh", "--quiet", "--connect", uri] + arguments, input: input,
            deadline: deadline)
    }
}
