/// Queries the local libvirt through its read-only socket.
struct Libvirt: Sendable {
    let runner: any CommandRunner
    var uri: String = "qemu:///system"
    var deadline: Duration = .seconds(5)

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

    func domainsWithSnapshots() async -> Set<String>? {
        try? await Set(lines(["list", "--all", "--with-snapshot", "--name"]))
    }

    /// The ids of the domains with a copy, commit, pull or backup in progress.
    /// - Parameter disks: the targets, such as "vda", by domain id.
    func domainsWithBlockJobs(_ disks: [Int: [String]]) async -> Set<Int> {
        let commands: [String] = disks.flatMap { id, targets in
            targets.filter { $0.allSatisfy(\.isLetter) }.map { "blockjob \(id) \($0) --raw; echo ' of \(id)\n'" }
        }
        guard !commands.isEmpty, let output: [UInt8] = try? await run([commands.joined(separator: "; ")], input: nil)
        else { return [] }
        let words: [Substring] = String(decoding: output, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        return Set(words.indices.dropFirst(2).filter { words[$0 - 2].hasPrefix("end=") }.compactMap { Int(words[$0]) })
    }

    func isOlder(than version: [Int]) async -> Bool {
        let line: String? = try? await lines(["version"]).first { $0.hasPrefix("Using library") }
        return line?.split { !$0.isNumber }.compactMap { Int($0) }.lexicographicallyPrecedes(version) ?? false
    }

    func capabilities() async -> XMLTree? { try? await documents(["capabilities"]).first }

    /// - Parameter selection: options of `virsh domcapabilities`.
    func hasUEFI(_ selection: [String]) async -> Bool? {
        guard let system: XMLTree = try? await documents(["domcapabilities"] + selection).first?.child("os") else {
            return nil
        }
        return system.children("enum").first { $0["name"] == "firmware" }?.children.contains { $0.text == "efi" }
    }

    /// Whether a listing, such as `secret-list`, has a row with that cell.
    func lists(_ cells: Set<String>, in listing: [String]) async -> [String: Bool] {
        guard let rows: [String] = try? await lines(listing) else { return [:] }
        let text: String = rows.map { " \($0) " }.joined()
        return cells.reduce(into: [:]) { $0[$1] = text.contains(" \($1) ") }
    }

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
                .virsh, ["--readonly", "--quiet", "--connect", uri] + arguments, input: input, deadline: deadline))
        switch result.ending {
        case .exited(code: 0):
            return result.output
        case .timedOut, .abandoned:
            throw LibvirtFailure(isDown: true, text: "no answer within \(deadline.components.seconds) s")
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
