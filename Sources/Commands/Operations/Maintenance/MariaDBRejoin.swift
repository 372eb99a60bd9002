internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Makes each MariaDB copy on this node follow its primary again, and replaces one that has diverged. The server has to run, so
/// this comes after the undrain.
struct MariaDBRejoin {
    let local: String
    let console: Console
    let consent: Consent
    let rebuilds: Bool
    let cluster: ClusterAccess

    /// - Parameter attaches: also a replica that is set up for its primary, and so may have been stopped on purpose.
    ///   The resource agent leaves a demoted primary without that setup if a crash had promoted it.
    /// - Returns: whether it changed anything.
    @discardableResult
    func run(attaches: Bool = true) async throws -> Bool {
        var isChanged: Bool = false
        for server in MariaDBServer.all(in: try await cluster.read()) {
            guard let lag: ReplicaLag = try await measurement(of: server.id) else { continue }
            guard rebuilds || [.diverged, .disconnected].contains(lag) else { continue }
            let (primary, host): (String, String) = try await primary(of: server.id)
            if !attaches, lag == .disconnected, try await server.query("SHOW SLAVE STATUS").joined().contains(host) {
                continue
            }
            isChanged = true
            if rebuilds || lag == .diverged { try await rebuild(server, from: primary, host: host) }
            try await server.attach(to: host)
            console.say("\(server.id): \(local) is attached to the primary on \(primary).")
            _ = try await waitForLagAgent(of: server.id) { $0.lag[local] != .diverged }
        }
        return isChanged
    }

    /// nil unless this node runs a replica beside a primary.
    private func measurement(of id: String) async throws -> ReplicaLag? {
        _ = try await cluster.waitUntilIdle(seconds: 120)
        for _ in 0..<40 {
            guard let record: SuccessionRecord = SuccessionRecord(of: id, in: try await cluster.read()),
                record.succession.lastPrimary != nil, record.hasPrimary, record.instances[local] == .unpromoted
            else { return nil }
            if let lag = record.succession.lag[local], lag != .unknown, lag != .interrupted { return lag }
            try await Task.sleep(for: .milliseconds(500))
        }
        return .unknown
    }

    private func primary(of id: String) async throws -> (node: String, host: String) {
        let cib: CIBReading = try await cluster.read()
        guard let node = SuccessionRecord(of: id, in: cib)?.instances.first(where: { $0.value == .promoted })?.key,
            node != local
        else { throw OperationsError("No other node is the primary of \(id), so nothing was changed.") }
        return (node, cib.permanentAttributes(of: node)["\(id)_mysql_master_IP"] ?? node)
    }

    private func rebuild(_ server: MariaDBServer, from primary: String, host: String) async throws {
        let state: String = "SELECT @@server_id, CONCAT(@@gtid_binlog_state, ',', @@gtid_slave_pos)"
        let (own, theirs): ([String], [String]) = (
            try await server.query(state).first ?? [], try await server.query(state, on: host).first ?? []
        )
        func last(in row: [String], domain: UInt32) -> GTID? {
            GTID.list(row.last ?? "").filter { "\($0.server)" == own.first && $0.domain == domain }
                .max { $0.number < $1.number }
        }
        let domains: [UInt32] = Set(GTID.list(own.last ?? "").map(\.domain)).sorted()
        let ranges: [(shared: GTID?, last: GTID)] = domains.compactMap { domain in
            let shared: GTID? = last(in: theirs, domain: domain)
            return last(in: own, domain: domain).flatMap { $0.number > shared?.number ?? 0 ? (shared, $0) : nil }
        }
        let folder: String = try await server.query("SELECT @@datadir").first?.first ?? ""
        let file: String = "\(folder)forewarn-discarded-\(Int64(WallClock.now())).sql"
        let named: [String] = ranges.map { ($0.shared.map { "after \($0.text), " } ?? "") + "up to \($0.last.text)" }
        try consent.require(
            for: "\(server.id): every database on \(local) is replaced with a dump of the primary on \(primary). "
                + (ranges.isEmpty
                    ? "\(local) has logged no transaction that the primary lacks."
                    : "That discards the transactions that only \(local) has (GTIDs \(named.listed)). Clients may have been told that "
                        + "they are committed. They are saved in \(folder) first."))
        guard try await self.primary(of: server.id).node == primary else {
            throw OperationsError("The primary has moved. Run forewarn rejoin again.")
        }
        if !ranges.isEmpty {
            try await server.saveLog(after: ranges.compactMap(\.shared), to: file)
            console.say("\(server.id): the discarded transactions are in \(file).")
        }
        try await server.replace(withCopyOf: host) { try await awaitBan(of: server.id) }
    }

    /// Only the lag agent's own verdict lasts: a measurement that is still running would overwrite any other.
    private func awaitBan(of id: String) async throws {
        if try await waitForLagAgent(of: id, until: { $0.lag[local] == .diverged && !$0.mayPromote(local) }) { return }
        throw OperationsError(
            "\(id) could still be promoted on \(local), so its data was not changed. Check that its lag resource runs, and run forewarn rejoin again."
        )
    }

    /// false after a minute.
    private func waitForLagAgent(of id: String, until holds: (Succession) -> Bool) async throws -> Bool {
        for _ in 0..<120 {
            if let record = SuccessionRecord(of: id, in: try await cluster.read()), holds(record.succession) {
                return true
            }
            try await Task.sleep(for: .milliseconds(500))
        }
        return false
    }
}
