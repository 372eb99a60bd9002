/// Whether Corosync's quorum device votes. Pacemaker does not show that while all nodes are present.
///
/// Corosync admits a client whose primary group is haclient; a supplementary group is not enough.
enum QuorumDevice {
    /// nil if Corosync cannot be queried, or runs with `two_node` and so has no device.
    static func votes(_ runner: any CommandRunner) async -> Bool? {
        let result: CommandResult = await runner.run(PacemakerCommand(.quorumtool, ["-s"], deadline: .seconds(2)))
        // Exit code 2 means "not quorate".
        guard result.succeeded else { return result.ending == .exited(code: 2) ? false : nil }
        let lines: [[Substring]] = String(decoding: result.output, as: UTF8.self).split(separator: "\n")
            .map { $0.split(separator: " ") }
        guard !lines.contains(where: { $0.first == "Flags:" && $0.contains("2Node") }) else { return nil }
        let rows: [[Substring]] = lines.drop { $0.first != "Nodeid" }.dropFirst().filter { $0.count >= 3 }
        // Node ID, votes, flags. The device has ID 0, and "A,V" is alive and voting.
        return rows.contains { $0[0] == "0" && Int($0[1]) ?? 0 > 0 }
            && rows.allSatisfy { $0[0] == "0" || $0[2].hasPrefix("A,V,") }
    }
}
