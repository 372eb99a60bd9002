internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Reaches the BMCs through `fence_forewarn`, with the options in the mounted Secret. They are read for each run, so a
/// changed password needs no restart, and they are passed on standard input.
struct BMCSecret: Sendable {
    /// Its options apply to every node. No node can have this name.
    private static let commonKey: String = "_all"
    /// The agent has its own, shorter deadlines.
    private static let deadline: Duration = .seconds(600)

    let name: String
    let directory: String

    /// The keys of the Secret; none if it does not exist.
    var keys: Set<String> {
        Set(((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).filter { !$0.hasPrefix(".") })
    }

    /// - Parameter twins: the other Nodes with its system UUID.
    func run(_ kind: FenceTask.Kind, on node: KubeNode, twins: [String]) async -> FenceTask.Outcome {
        let input: MemoryFile
        do throws(SystemCallError) {
            var lines: [UInt8] = try options(of: node.name)
            defer { lines.withUnsafeMutableBytes(Secret.wipe) }
            let binding: BMCBinding = BMCBinding(options: lines)
            if let cause: String = binding.refusal(for: node, twins: twins.map { ($0, self.binding(of: $0)) }) {
                return .failed(cause)
            }
            // A kubelet writes its own UUID, and must not add options with it. The last value of an option wins.
            let uuid: String = node.machine.uuid.filter { $0.isASCII && ($0.isHexDigit || $0 == "-") }
            let action: String = kind == .powerOff ? "off" : kind == .powerOn ? "on" : "status"
            lines += "bmc_identity=\(binding.identity ?? "")\nsystem_uuid=\(uuid.isEmpty ? "unknown" : uuid)\n".utf8
            lines += "action=\(action)\ndelay=0\nhead_start=off\nquiet=0\nverbose=0\n".utf8
            input = try MemoryFile(content: lines)
        } catch {
            return .failed(
                error.isNotFound
                    ? "the Secret \(name) has no key \(node.name). Add one with its BMC's options" : "\(error)")
        }
        let (program, arguments): (String, [String]) =
            kind == .readLog
            ? ("/usr/bin/forewarn", ["read-crash-log", "\(node.fence.fencedAt ?? 0)"])
            : ("/usr/sbin/fence_forewarn", [])
        let (end, complaint): (ChildEnd, String) = await ChildProcess.runWithComplaint(
            program, arguments, input: input, deadline: Self.deadline)
        switch (kind, end) {
        case (.powerOff, .exited(0, _)), (.powerOn, .exited(0, _)): return .done
        case (.readPower, .exited(0, _)): return .on
        case (.readPower, .exited(2, _)): return .off
        case (.readLog, .exited(0, let output)):
            if let report = try? JSONDecoder().decode(CrashReport.self, from: Data(output)) { return .cause(report) }
        case (_, .notStarted(let cause)): return .failed(cause)
        default: break
        }
        let advice: String =
            complaint.contains("system UUID")
            ? " A bmc_identity needs the line \(BMCBinding.line(for: node)) beside it." : ""
        return .failed(complaint.isEmpty ? "\(program) ended without a result" : complaint + advice)
    }

    private func binding(of node: String) -> BMCBinding? {
        guard var lines: [UInt8] = try? options(of: node) else { return nil }
        defer { lines.withUnsafeMutableBytes(Secret.wipe) }
        return BMCBinding(options: lines)
    }

    private func options(of node: String) throws(SystemCallError) -> [UInt8] {
        var lines: [UInt8] = []
        for key in [Self.commonKey, node] where key == node || FileName.exists("\(directory)/\(key)") {
            let bytes: [UInt8] = try TextFile.read("\(directory)/\(key)", limit: 16 << 10)
            let text: [UInt8] = TextFile.fromUTF16(bytes) ?? bytes
            lines += text.dropFirst(text.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0) + [UInt8(ascii: "\n")]
        }
        return lines
    }
}
