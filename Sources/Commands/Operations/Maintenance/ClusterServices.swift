internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Stops the cluster's systemd units so that a reboot does not start them, and puts them back as they were.
struct ClusterServices {
    /// In the order in which they start. Each of the others would pull Corosync in at boot.
    private static let units: [String] = ["corosync", "corosync-qdevice", "dlm", "pacemaker"]

    /// Lines of "enable UNIT" and "start UNIT". It exists from `leave` until `rejoin` has succeeded.
    var record: String = Configuration.departureRecord
    var run: ProgramRunner = ProgramRunner()

    var hasLeft: Bool { FileName.exists(record) }

    func leave() async throws {
        // An interrupted run has changed some units already.
        var lines: [String] = try recorded()
        for unit in Self.units {
            if await answers("is-enabled", unit) { lines.append("enable \(unit)") }
            if await answers("is-active", unit) { lines.append("start \(unit)") }
        }
        try PrivateFile.replace(record, with: Array(lines.removingDuplicates.map { $0 + "\n" }.joined().utf8))
        for unit in Self.units where lines.contains("enable \(unit)") { try await systemctl("disable", unit) }
        for unit in Self.units.reversed() where lines.contains("start \(unit)") { try await systemctl("stop", unit) }
    }

    func start() async throws {
        let lines: [String] = try recorded()
        for unit in Self.units {
            let isEnabled: Bool = lines.contains("enable \(unit)")
            if isEnabled { try await systemctl("enable", unit) }
            if isEnabled || lines.contains("start \(unit)") || ["corosync", "pacemaker"].contains(unit) {
                try await systemctl("start", unit)
            }
        }
    }

    func forget() throws {
        if hasLeft { try FileName.remove(record) }
    }

    func answers(_ question: String, _ unit: String) async -> Bool {
        await run.result(["systemctl", question, unit], nil).succeeded
    }

    private func recorded() throws -> [String] {
        String(decoding: try PrivateFile.read(record, limit: 4096) ?? [], as: UTF8.self).split(
            whereSeparator: \.isNewline
        ).map(String.init)
    }

    private func systemctl(_ verb: String, _ unit: String) async throws(OperationsError) {
        let result: CommandResult = await run.result(["systemctl", verb, unit], nil)
        guard result.succeeded else {
            throw OperationsError(
                "systemctl \(verb) \(unit) failed (\(result.complaint)). See journalctl -u \(unit), then repeat the command."
            )
        }
    }
}
