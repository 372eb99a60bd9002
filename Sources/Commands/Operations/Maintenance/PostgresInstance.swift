internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's instance of a replicated PostgreSQL resource. Everything runs as the database's user, who owns its files.
struct PostgresInstance {
    let layout: PostgresLayout
    private let user: DatabaseUser
    /// For the marks and the kept files.
    private let folder: String

    init(_ layout: PostgresLayout) async throws {
        (self.layout, user) = (layout, DatabaseUser(id: layout.id, name: layout.owner))
        if let given: String = layout.lockFolder {
            folder = given
        } else {
            folder = try await user.output(["printenv", "HOME"]) + "/.forewarn-\(layout.id)"
        }
    }

    var id: String { layout.id }
    var dataDirectory: String { layout.dataDirectory }
    /// While it exists, the pgsql agent refuses to start the database. For PAF it only records an unfinished rejoin.
    private var lock: String { folder + "/PGSQL.lock" }
    /// An interrupted rewind leaves a directory that looks valid and is not.
    private var rewindMark: String { folder + "/forewarn-rewinding" }
    private var kept: KeptFiles { KeptFiles(folder: folder + "/forewarn-kept", user: user) }
    private var configurationOptions: [String] {
        layout.configuration.isEmpty ? [] : ["-c", "config_file=\(layout.configuration)"]
    }

    var isLocked: Bool { FileName.exists(lock) }

    /// pg_ctl exits with 3 for a stopped server, and with 4 without a data directory.
    func isStopped() async -> Bool {
        [.exited(code: 3), .exited(code: 4)].contains(
            await user.result([layout.tool("pg_ctl"), "status", "-D", dataDirectory]).ending)
    }

    func controlData() async -> ControlData? {
        FileName.exists(rewindMark)
            ? nil : (try? await user.output([layout.tool("pg_controldata"), dataDirectory])).flatMap(ControlData.init)
    }

    /// An interrupted rewind can leave the primary's configuration, by which this node would connect to itself.
    func restoreOwnFiles() async throws {
        if isPartlyReplaced { try await kept.restore(to: dataDirectory) }
    }

    /// Needs only the access that replication has.
    func primary() async throws -> PrimaryHistory {
        let identity: [Substring] = try await query("IDENTIFY_SYSTEM", replicating: true).split(separator: "|")
        guard identity.count > 1, let timeline: UInt32 = UInt32(identity[1]),
            (try? await query("SHOW in_hot_standby", replicating: true)) != "on"
        else {
            let host: String = try await connection()["host"] ?? "the replication address"
            throw OperationsError("The server at \(host) is not a primary. Nothing was changed; see crm_mon -1A.")
        }
        var primary: PrimaryHistory = PrimaryHistory(systemID: String(identity[0]), timeline: timeline)
        if timeline > 1 {
            primary.history = String(
                try await query("TIMELINE_HISTORY \(timeline)", replicating: true).drop { $0 != "|" }.dropFirst())
        }
        if await !hasArchive() {
            primary.oldestSegment = try? await query(
                "SELECT min(substr(name, 9) COLLATE \"C\") FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'")
        }
        return primary
    }

    /// Whether this copy's WAL ends without a transaction after the point where the primary's history leaves it. False if
    /// that cannot be shown.
    func hasNoTransaction(of data: ControlData, beyond primary: PrimaryHistory) async -> Bool {
        guard data.systemID == primary.systemID, data.replayedTimeline == data.timeline,
            let fork: UInt64 = primary.end(of: data.timeline)
        else { return false }
        let start: String = [fork >> 32, fork & 0xFFFF_FFFF].map { String($0, radix: 16) }.joined(separator: "/")
        let dump: CommandResult = await user.result([
            layout.tool("pg_waldump"), "--path=\(dataDirectory)/pg_wal", "--timeline=\(data.timeline)",
            "--start=\(start)", "--rmgr=Transaction", "--limit=1",
        ])
        return dump.output.isEmpty && data.isEndOfLog(dump.firstErrorLine ?? "", readFrom: fork)
    }

    /// Before version 16, pg_rewind takes the primary's timeline from its last checkpoint.
    func checkpointPrimary() async throws { _ = try await query("CHECKPOINT", deadline: DatabaseUser.copyDeadline) }

    /// Replays the WAL and shuts down cleanly, without accepting connections.
    func recoverFromCrash() async throws {
        // A refused start leaves this file behind, which prevents crash recovery.
        try await user.output(["rm", "-f", "\(dataDirectory)/standby.signal"])
        try await user.output(
            [layout.tool("postgres"), "--single", "-D", dataDirectory] + configurationOptions + ["template1"],
            deadline: DatabaseUser.copyDeadline)
    }

    func rewind() async throws {
        let (source, program): (ConnectionString, String) = (try await connection(), layout.tool("pg_rewind"))
        let knowsConfiguration: Bool = try await user.output([program, "--help"]).contains("--config-file")
        try await create(lock)
        try await kept.save(from: dataDirectory)
        // pg_rewind would do this itself, but before version 15 it looks for the configuration in the data directory.
        if await controlData()?.isClean != true { try await recoverFromCrash() }
        try await create(rewindMark)
        do {
            try await user.output(
                [
                    program, "--target-pgdata", dataDirectory, "--source-server",
                    source.argument(["dbname": layout.database]),
                ]
                    + (knowsConfiguration && !layout.configuration.isEmpty
                        ? ["--config-file", layout.configuration] : []),
                password: source["password"], deadline: DatabaseUser.copyDeadline)
            try await kept.restore(to: dataDirectory)
        } catch {
            throw OperationsError("\(error) That will take a new base backup.")
        }
    }

    /// The old data stays in place until the new copy is complete.
    /// - Returns: where the old data is now.
    func replaceWithBaseBackup() async throws -> String? {
        let (data, source): (String, ConnectionString) = (dataDirectory, try await connection())
        let (new, old): (String, String) = ("\(data).forewarn-new", "\(data).old-\(Int64(WallClock.now()))")
        guard !(await user.result(["mountpoint", "-q", data]).succeeded),
            KernelFile.linkTarget("\(data)/pg_wal") == nil,
            KernelTree().names("\(data)/pg_tblspc").isEmpty
        else {
            throw OperationsError(
                "\(data) is a mount point, or has tablespaces or its WAL elsewhere, so a new copy cannot be made beside it. Run pg_basebackup by hand, "
                    + "keeping this node's configuration\(kept.exist ? " (it is in \(kept.folder))" : ""), "
                    + "then: rm -f \(lock) \(rewindMark); crm_resource --cleanup --resource \(id); forewarn rejoin")
        }
        let hasOld: Bool = FileName.exists(data)
        if hasOld, !isPartlyReplaced { try await kept.save(from: data) }
        try await create(lock)
        try await user.output(["rm", "-rf", "--one-file-system", new])
        try await user.output(
            [
                layout.tool("pg_basebackup"), "--dbname", source.argument(["dbname": "replication"]), "--pgdata", new,
                "--checkpoint", "fast", "--no-password",
            ], password: source["password"], deadline: DatabaseUser.copyDeadline)
        try await kept.restore(to: new)
        if hasOld { try await user.output(["mv", "-T", data, old]) }
        try await user.output(["mv", "-T", new, data])
        try await user.output(["sync", "\(data)/.."])
        return hasOld ? old : nil
    }

    /// For a copy that holds nothing of its own. Neither it nor a failed backup is left to fill the disk.
    func replaceRedundantCopy() async throws {
        let remove: [String] = ["rm", "-rf", "--one-file-system"]
        do {
            guard let old: String = try await replaceWithBaseBackup() else { return }
            try await user.output(remove + [old], deadline: DatabaseUser.copyDeadline)
        } catch {
            if FileName.exists(dataDirectory) {
                _ = await user.result(remove + ["\(dataDirectory).forewarn-new"], deadline: DatabaseUser.copyDeadline)
            }
            throw error
        }
    }

    func unlock() async throws {
        try await user.output(["rm", "-f", rewindMark, lock])
        try await kept.discard()
    }

    /// The data directory may have the primary's configuration by now.
    private var isPartlyReplaced: Bool { FileName.exists(rewindMark) && kept.exist }

    private func create(_ file: String) async throws {
        try await user.output(["mkdir", "-p", folder])
        if !FileName.exists(file) { try await user.output(["touch", file]) }
        try await user.output(["sync", folder])
    }

    private func setting(_ name: String) async throws -> String {
        try await user.output([layout.tool("postgres"), "-D", dataDirectory] + configurationOptions + ["-C", name])
    }

    private func hasArchive() async -> Bool {
        guard case .configured = layout.source else { return layout.hasArchive }
        return (try? await setting("restore_command"))?.isEmpty == false
    }

    private func connection() async throws -> ConnectionString {
        var connection: ConnectionString
        if case .given(let given) = layout.source {
            connection = given
        } else {
            connection = ConnectionString(try await setting("primary_conninfo"))
            guard connection["host"] ?? connection["hostaddr"] != nil else {
                throw OperationsError(
                    "\(id): primary_conninfo on this node names no host. Set it as host=ADDRESS application_name=NODE.")
            }
        }
        // Under this node's name, the copy would count as the synchronous standby.
        connection["application_name"] = "forewarn-rejoin"
        connection["connect_timeout"] = connection["connect_timeout"] ?? "10"
        return connection
    }

    private func query(_ statement: String, replicating: Bool = false, deadline: Duration? = nil) async throws -> String
    {
        let source: ConnectionString = try await connection()
        // A password file lists replication under that name.
        let target: String = source.argument(
            replicating ? ["dbname": "replication", "replication": "true"] : ["dbname": layout.database])
        return try await user.output(
            [layout.tool("psql"), "-XAtqw", "--dbname", target, "-c", statement], password: source["password"],
            deadline: deadline)
    }
}
