internal import Cluster
internal import LinuxAccess

/// Finds out whether a MariaDB replica has changed data in a transaction that its primary lacks.
///
/// `FLUSH`, `ANALYZE TABLE` and `OPTIMIZE TABLE` are logged, but harmless. They are noted in a node attribute, because binary
/// logs expire.
struct Divergence {
    /// What the end of one binary log says about the transactions in question.
    enum Reading: Equatable { case harmless, changesData, beganEarlier }

    /// Within the lag resource's timeout.
    private static let patience: Duration = .seconds(40)

    let server: MariaDBServer
    let node: String
    let cluster: ClusterAccess

    private var attribute: String { "\(server.id)-harmless-gtids" }
    /// The state for which the logs were read, and showed a change.
    private var verdictFile: String { "/run/forewarn-diverged-\(server.id)" }

    /// - Parameter primary: what the primary has logged or applied.
    func exists(besides primary: [GTID]) async throws -> Bool {
        // It may have been promoted since its measurement began.
        let state: String = "SELECT @@server_id, @@gtid_binlog_state FROM DUAL WHERE @@read_only NOT IN ('0', 'OFF')"
        let row: [String] = try await server.query(state).first ?? []
        guard row.count == 2, let id: UInt32 = UInt32(row[0]) else { return false }
        let own: [GTID] = GTID.list(row[1])
        func extra(in list: [GTID], beyond known: [GTID]) -> [DiscardedLog.Range] {
            DiscardedLog(index: "", server: id, own: list, primary: known).ranges
        }
        guard !extra(in: own, beyond: primary).isEmpty else {
            try? FileName.remove(verdictFile)
            return false
        }
        guard KernelTree().bytes(verdictFile) != Array(row[1].utf8) else { return true }
        let noted: [GTID] = GTID.list(try await cluster.read().permanentAttributes(of: node)[attribute] ?? "")
        // After a rebuild, the note is about other transactions.
        let ranges: [DiscardedLog.Range] = extra(
            in: own, beyond: primary + (extra(in: noted, beyond: own).isEmpty ? noted : []))
        guard !ranges.isEmpty else { return false }
        // A log that cannot be read in time proves nothing harmless, and is tried again.
        guard let isHarmless: Bool = try? await areHarmless(ranges, of: id) else { return true }
        if isHarmless {
            try await cluster.setPermanent(attribute, to: row[1], of: node)
        } else {
            try PrivateFile.replace(verdictFile, with: Array(row[1].utf8))
        }
        return !isHarmless
    }

    /// - Parameter events: "TYPE\tINFO" of the log's list of earlier GTIDs, and of this server's GTIDs with the event after each.
    static func read(_ events: [Substring], for ranges: [DiscardedLog.Range]) -> Reading {
        func gtids(_ event: Substring) -> [GTID] {
            event.split { !$0.isNumber && $0 != "-" }.flatMap { GTID.list($0) }
        }
        func isExtra(_ gtid: GTID) -> Bool { ranges.contains { $0.contains(gtid) } }
        var before: [GTID] = []
        for (place, event) in events.enumerated() where event.hasPrefix("Gtid\t") {
            guard gtids(event).contains(where: isExtra) else {
                before += gtids(event)
                continue
            }
            let next: String = events.dropFirst(place + 1).first?.lowercased() ?? ""
            guard next.contains(#/^query\t(use `[^`]*`; )?(flush|analyze table|optimize table) /#) else {
                return .changesData
            }
        }
        if let start: Substring = events.first(where: { $0.hasPrefix("Gtid_list\t") }) {
            return gtids(start).contains(where: isExtra) ? .beganEarlier : .harmless
        }
        // Only the end of a long log was read.
        return ranges.allSatisfy { range in before.contains { $0.domain == range.last.domain } }
            ? .harmless : .changesData
    }

    private func areHarmless(_ ranges: [DiscardedLog.Range], of id: UInt32) async throws -> Bool {
        let deadline: ContinuousClock.Instant = .now + Self.patience
        for file in try await server.query("SHOW BINARY LOGS").compactMap(\.first).reversed() {
            let script: String =
                #"set -o pipefail; mariadb "${@:2}" --batch --quick --skip-column-names | cut -f 3,6 | cut -c -2000 | "#
                + #"grep -aP -A 1 --no-group-separator "$1" | tail -n 2000"#
            let result: CommandResult = try await server.withLogin { login in
                await server.user.host.run(
                    [
                        "bash", "-c", script, "bash", #"^Gtid_list\t|^Gtid\t.* \d+-\#(id)-\d"#, login,
                        "--socket=\(server.socket)",
                    ], input: Array("SHOW BINLOG EVENTS IN \(MariaDBServer.quoted(file))".utf8),
                    deadline: max(deadline - .now, .milliseconds(1)))
            }
            let events: [Substring] = try server.user.text(of: result, from: "mariadb").split(separator: "\n")
            switch Self.read(events, for: ranges) {
            case .harmless: return true
            case .changesData: return false
            case .beganEarlier: continue
            }
        }
        return false
    }
}
