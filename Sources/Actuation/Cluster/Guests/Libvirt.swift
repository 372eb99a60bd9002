/// Queries the local libvirt through its read-only socket.
struct Libvirt: Sendable {
    static let deadline: Duration = .seconds(5)

    let runner: any CommandRunner
    var uri: String = "qemu:///system"

    /// Id to name.
    func activeDomains() async throws(LibvirtFailure) -> [Int: String] {
        try await lines(["list"]).reduce(into: [:]) { domains, line in
            let words = line.split(separator: " ")
            if words.count > 1, let id = Int(words[0]) { domains[id] = String(words[1]) }
        }
    }

    /// One virsh process for all of them.
    func definitions(of ids: [Int]) async throws(LibvirtFailure) -> [XMLTree] {
        ids.isEmpty ? [] : try await documents([ids.map { "dumpxml \($0)" }.joined(separator: "; ")])
    }

    func capabilities() async -> XMLTree? { try? await documents(["capabilities"]).first }

    /// - Parameter list: `net-list` or `pool-list`.
    func active(_ list: String) async -> Set<String>? { try? await Set(lines([list, "--name"])) }

    func features(ofModel model: XMLTree, architecture: XMLTree) async -> Set<String>? {
        let cpu = XMLTree(name: "cpu", children: [architecture, XMLTree(name: "model", text: model.text)])
        let expanded = try? await documents(
            ["cpu-baseline", "--features", "/proc/self/fd/0"], input: Array(cpu.serialised.utf8))
        return expanded?.first.map { CPUFeatures.applying($0, to: []) }
    }

    private func lines(_ arguments: [String]) async throws(LibvirtFailure) -> [String] {
        try await run(arguments, input: nil).split(separator: UInt8(ascii: "\n")).map { line in
            String(decoding: line.reversed().drop { $0 == UInt8(ascii: " ") }.reversed(), as: UTF8.self)
        }
    }

    private func documents(_ arguments: [String], input: [UInt8]? = nil) async throws(LibvirtFailure) -> [XMLTree] {
        let output = try await run(arguments, input: input)
        do {
            return try XMLTree(parsing: Array("<all>".utf8) + output + Array("</all>".utf8)).children
        } catch {
            throw LibvirtFailure(isDown: false, text: "the output of virsh is unreadable: \(error)")
        }
    }

    private func run(_ arguments: [String], input: [UInt8]?) async throws(LibvirtFailure) -> [UInt8] {
        let result = await runner.run(
            PacemakerCommand(
                .virsh, ["--readonly", "--quiet", "--connect", uri] + arguments, input: input, deadline: Self.deadline))
        switch result.ending {
        case .exited(code: 0):
            return result.output
        case .timedOut, .abandoned:
            throw LibvirtFailure(isDown: true, text: "no answer within \(Self.deadline.components.seconds) s")
        case .exited:
            let lines = String(decoding: result.errorOutput, as: UTF8.self).split(separator: "\n")
            let text = lines.last?.trimmingPrefix("error: ") ?? "virsh failed"
            let signs = ["Connection refused", "No such file", "Connection reset", "End of file"]
            throw LibvirtFailure(isDown: signs.contains { text.contains($0) }, text: String(text.prefix(200)))
        case .notStarted(let why):
            throw LibvirtFailure(isDown: false, text: why)
        case .signalled, .outputTooLong:
            throw LibvirtFailure(isDown: false, text: "virsh ended abnormally: \(result.ending)")
        }
    }
}
