internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's copy of a replicated MariaDB resource. One that has diverged is replaced with a physical copy of the primary.
struct MariaDBCopy: DatabaseCopy {
    /// How the names of mariadb-backup's own files begin, before and from MariaDB 11.1.
    private static let backupNames: [String] = ["xtrabackup", "mariadb_backup"]

    let server: MariaDBServer
    /// Fills a folder with a backup of the primary on a node, which reaches this one under an address.
    var receive: @Sendable (_ folder: String, _ primary: String, _ receiver: String) async throws -> Void
    private let files: MariaDBFiles

    init(_ server: MariaDBServer) {
        (self.server, files) = (server, MariaDBFiles(user: server.user, data: server.dataDirectory))
        receive = {
            try await BackupStream(server: server, cluster: LocalNode().cluster).receive(into: $0, from: $1, as: $2)
        }
    }

    var user: DatabaseUser { server.user }
    var dataDirectory: String { files.data }
    var hasData: Bool { FileName.exists(dataDirectory + "/mysql") }
    var isIncomplete: Bool { files.isBeingSwapped }
    var isBeingSwapped: Bool { files.isBeingSwapped }

    /// A new installation would replay the primary's binary log, and then count as current without anything older than that.
    var isOfUnknownOrigin: Bool {
        generation == nil && !server.isRunning
            && !Self.backupNames.contains { FileName.exists("\(dataDirectory)/\($0)_info") }
    }

    func isStopped() async -> Bool { !server.isRunning }

    // MARK: - Moves

    /// An event writes with its definer's rights, despite `read_only`. So only the primary runs them.
    func prepare(asPrimary: Bool) async throws {
        let wanted: String? = asPrimary ? try await server.settings()["event_scheduler"] : "OFF"
        let state: String? = try await server.query("SELECT @@event_scheduler").first?.first
        guard let wanted, Set([wanted, state]) == ["ON", "OFF"] else { return }
        try await server.query("SET GLOBAL event_scheduler = \(wanted)")
    }

    func finalPosition() async throws -> String {
        let row: [String] = try await server.query("SET GLOBAL read_only = ON; SHOW MASTER STATUS").first ?? []
        guard row.count > 1 else { throw OperationsError("\(id) has no binary log. Set log_bin.") }
        return "\(row[0]):\(row[1])"
    }

    /// The resource agent would promote a replica that has not applied its relay log.
    func hasReached(_ position: String) async throws -> Bool {
        guard let parts = position.wholeMatch(of: #/([A-Za-z0-9._-]+):(\d+)/#) else { return false }
        let events: String? = try await server.query("SELECT MASTER_POS_WAIT('\(parts.1)', \(parts.2), 1)").first?.first
        return events.flatMap { UInt($0) } != nil
    }

    // MARK: - Repairs

    func promotionObstacle() async -> String? {
        hasData && !isIncomplete ? nil : "its data directory is missing or half copied"
    }

    func inspect(_ situation: RepairSituation) async throws -> CopyState {
        guard server.isRunning else {
            guard situation.rebuilds || situation.isUnstartable else { return CopyState(need: .nothing) }
            let reason: String =
                isOfUnknownOrigin
                ? "Its data directory is not known as a copy of this database"
                : situation.succession.isUnknown(generation)
                    ? "It has a history that the primary does not share"
                    : "MariaDB does not start there (see \(server.log))"
            return try await rebuild(
                situation, .unknown,
                "\(reason), so it may have transactions that the primary lacks. Its old files are kept.")
        }
        if situation.rebuilds || situation.lag == .diverged { return try await rebuildRunning(situation) }
        guard situation.lag == .disconnected else { return CopyState(need: .nothing) }
        let rows: [[String]] = situation.isRequested ? [] : try await server.query("SHOW SLAVE STATUS", options: [])
        let status: [String: String] = Dictionary(zip(rows.first ?? [], rows.last ?? [])) { first, _ in first }
        // The resource agent leaves a demoted primary without that setup if a crash had promoted it.
        if status["Master_Host"] == situation.primaryHost {
            // 1236: the primary's binary log does not have what this copy needs next.
            let isStuck: Bool = status["Last_IO_Errno"] == "1236" || status["Last_SQL_Errno"] ?? "0" != "0"
            guard isStuck else { return CopyState(need: .nothing) }
            var state: CopyState = try await rebuildRunning(situation)
            state.text += " It cannot catch up by replication; see SHOW SLAVE STATUS there."
            return state
        }
        return CopyState(
            need: .attach(to: situation.primaryHost),
            text: "\(id): \(situation.local) is attached to the primary on \(situation.primary).")
    }

    func perform(_ step: RejoinStep) async throws -> String? {
        switch step {
        case .prepareRewind, .rewind: throw OperationsError("\(id): MariaDB has no such step.")
        case .attach(let host): try await server.attach(to: host)
        case .save(let log): return try await save(log)
        case .fetch(let primary, let receiver):
            do { try await fetch(from: primary, as: receiver) } catch {
                await files.abandon()
                throw error
            }
        case .markIncomplete: try await files.markIncomplete()
        case .swap:
            let settings: [String: String] = try await server.settings()
            let logs: [String] = ["log_bin", "log_bin_index", "relay_log", "relay_log_index"].compactMap {
                settings[$0]
            }
            try await files.swap(logs: logs.filter { !$0.isEmpty })
        case .markComplete(let keepsOld):
            return try await files.markComplete(keepsOld: keepsOld).map {
                "\(id): the old files are in \($0). Delete that folder once the replica is in sync."
            }
        case .release: break
        }
        return nil
    }

    private func rebuildRunning(_ situation: RepairSituation) async throws -> CopyState {
        let state: String = "SELECT CONCAT(@@gtid_binlog_state, ',', @@gtid_slave_pos), @@server_id, @@log_bin_index"
        let own: [String] = try await server.query(state).first ?? []
        let theirs: [String] = try await server.query(state, on: situation.primaryHost).first ?? []
        guard own.count == 3, theirs.count == 3, let number: UInt32 = UInt32(own[1]) else {
            throw OperationsError("\(id): MariaDB did not say which transactions it has. Nothing was changed.")
        }
        let log: DiscardedLog = DiscardedLog(
            index: own[2], server: number, own: GTID.list(own[0]), primary: GTID.list(theirs[0]))
        let isAhead: Bool = GTID.list(own[0]).contains { mine in
            "\(mine.server)" == theirs[1]
                && !GTID.list(theirs[0]).contains {
                    ($0.domain, $0.server) == (mine.domain, mine.server) && $0.number >= mine.number
                }
        }
        if isAhead || situation.succession.isUnknown(generation) || log.ranges.isEmpty && situation.lag == .diverged {
            return try await rebuild(
                situation, .unknown,
                "\(situation.local) has received transactions that the primary no longer has, as after a restored backup. Its old files are kept."
            )
        }
        guard !log.ranges.isEmpty else {
            return try await rebuild(
                situation, .logged(log), "\(situation.local) has logged no transaction that the primary lacks.")
        }
        let discards: String =
            "That discards the transactions that only \(situation.local) has (GTIDs \(log.text)). Clients may have been told that they are committed."
        // Without IN, this shows the oldest log, whose second event lists what came before it.
        let start: [String]? = try await server.query("SHOW BINLOG EVENTS LIMIT 4").first { $0.contains("Gtid_list") }
        guard let list: String = start?.last, log.isWhole(after: GTID.list(list.dropFirst().dropLast())) else {
            return try await rebuild(
                situation, .unknown, "\(discards) Not all are in its binary log any more, so its old files are kept.")
        }
        return try await rebuild(situation, .logged(log), "\(discards) They are saved in \(dataDirectory) first.")
    }

    private func rebuild(_ situation: RepairSituation, _ loss: CopyState.Loss, _ text: String) async throws -> CopyState
    {
        if let obstacle: Prerequisite = try await MariaDBPrerequisites(server: server).obstaclesToRebuild().first {
            throw OperationsError(
                "\(id) cannot be rebuilt on \(situation.local). \(obstacle.text) Nothing was changed.")
        }
        return CopyState(
            need: .newCopy(from: situation.primary, receiver: situation.localHost), loss: loss,
            text:
                "\(id): every database on \(situation.local) is replaced with a copy of the primary on \(situation.primary). \(text)"
        )
    }

    /// mariadb-binlog exits with 0 when its writes fail, so `cat` writes for it, and the file is read back.
    private func save(_ log: DiscardedLog) async throws -> String? {
        guard !log.ranges.isEmpty else { return nil }
        let file: String = "\(dataDirectory)/forewarn-discarded-\(Int64(WallClock.now())).sql"
        let shared: String = log.ranges.compactMap(\.shared?.text).joined(separator: ",")
        let script: String =
            #"set -o pipefail; umask 077; cd "${1%/*}" && xargs -d '\n' mariadb-binlog "${@:3}" <"$1" | cat >"$2" && sync "$2""#
        do {
            let options: [String] =
                ["--no-defaults", "--skip-gtid-strict-mode"] + (shared.isEmpty ? [] : ["--start-position=\(shared)"])
            let result: CommandResult = await user.result(
                ["bash", "-c", script, "bash", log.index, file] + options, deadline: DatabaseUser.copyDeadline)
            try user.text(of: result, from: "saving the discarded transactions")
            for last in log.ranges.map(\.last.text)
            where await !user.result(
                ["grep", "-aqE", "^#.*\tGTID \(last)( |$)", file], deadline: DatabaseUser.copyDeadline
            ).succeeded {
                throw OperationsError("\(id): the transaction \(last) is missing in the binary log that was saved.")
            }
        } catch {
            await user.cleanUp(file)
            throw error
        }
        return "\(id): the discarded transactions are in \(file)."
    }

    /// The copy gets the position of its backup, because the resource agent attaches it as soon as it starts.
    private func fetch(from primary: String, as receiver: String) async throws {
        try await files.makeRoom()
        try await receive(files.new, primary, receiver)
        try await user.output(
            ["mariadb-backup", "--no-defaults", "--prepare", "--target-dir=\(files.new)"],
            deadline: DatabaseUser.copyDeadline)
        guard try await user.output(["find", files.new, "-name", "*.isl", "-print", "-quit"]).isEmpty else {
            throw OperationsError("\(id): the primary has tables outside its data directory. Copy it by hand.")
        }
        let position: [GTID] = Self.backupNames.flatMap { name in
            GTID.list(
                Prerequisites.lines(of: "\(files.new)/\(name)_binlog_info").first?.split(separator: " ").last ?? "")
        }
        guard !position.isEmpty else { throw OperationsError("\(id): the backup names no position in the binary log.") }
        let rows: [String] = position.enumerated().map { "(\($1.domain), \($0 + 1), \($1.server), \($1.number))" }
        try await user.output(
            server.command + ["--datadir=\(files.new)", "--bootstrap", "--skip-log-bin", "--skip-log-error"],
            input: "DELETE FROM mysql.gtid_slave_pos;\n"
                + "INSERT INTO mysql.gtid_slave_pos (domain_id, sub_id, server_id, seq_no) VALUES \(rows.joined(separator: ", "));\n",
            deadline: DatabaseUser.copyDeadline)
    }

    func unmetPrerequisites(on node: String, peers: [String]) async -> [Prerequisite] {
        isIncomplete ? [] : await MariaDBPrerequisites(server: server).unmet(copies: peers.count + 1)
    }
}
