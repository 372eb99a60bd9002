internal import Cluster
internal import LinuxAccess

/// What the databases guide asks of a PostgreSQL node.
struct PostgresPrerequisites {
    let copy: PostgresCopy
    let node: String
    let peers: [String]

    private var servers: PostgresServers { copy.servers }

    func unmet() async -> [Prerequisite] {
        guard copy.hasData, !copy.isIncomplete else { return [] }
        var list: Prerequisites = Prerequisites()
        let addresses: String
        do { addresses = try await servers.setting("listen_addresses") } catch {
            // The pgsql agent writes the files that it includes anew at each start.
            await list.require(copy.isStopped(), "postgresql.conf", "Its configuration cannot be read: \(error)")
            return list.unmet
        }
        list.require(
            Prerequisites.isReachable(addresses) || copy.layout.listensByOption, "listen_addresses",
            "It accepts no connection from other nodes. Set listen_addresses = '*', and restart it.")
        let hints: String? = try? await servers.setting("wal_log_hints")
        let hasChecksums: Bool? = await copy.controlData()?.hasChecksums
        list.require(
            hints != "off" || hasChecksums != false, "wal_log_hints",
            "It could not be rewound after a crash. Set wal_log_hints = on, and restart it.")
        await checkDurability(&list)
        list.require(
            await keepsLog(), "wal_keep_size",
            "It keeps no WAL for an absent standby. Set a wal_keep_size that covers the standby's absences.")
        await checkStandbySettings(&list)
        let start: String = DatabaseUser.folder(of: copy.layout.configuration) + "/start.conf"
        list.require(
            !Prerequisites.lines(of: start).contains("auto"), "start.conf",
            "It would start at boot, outside the cluster. Write manual into \(start).")
        // Debian's unit only starts the clusters that start.conf names.
        if !FileName.exists(start) { await list.requireDisabled(["postgresql"], host: copy.user.host) }
        await checkReplicationLogin(&list)
        await checkSlots(&list)
        return list.unmet
    }

    private func checkDurability(_ list: inout Prerequisites) async {
        for name in ["fsync", "full_page_writes"] {
            list.require(
                (try? await servers.setting(name)) != "off", name, "A power cut can corrupt it. Set \(name) = on.")
        }
        let unsafe: [String] = copy.isSynchronous ? ["off", "local"] : ["off"]
        list.require(
            !unsafe.contains((try? await servers.setting("synchronous_commit")) ?? ""), "synchronous_commit",
            "A crash loses acknowledged commits. Set synchronous_commit = on.")
        let lowered: String? = try? await servers.queryHere(
            "SELECT count(*) FROM pg_db_role_setting WHERE setconfig && '{\(unsafe.map { "synchronous_commit=\($0)" }.joined(separator: ","))}'"
        )
        list.require(
            lowered ?? "0" == "0", "role-setting",
            "A role or database lowers synchronous_commit, so a crash can lose its commits. See \\drds in psql.",
            isWarning: true)
    }

    private func keepsLog() async -> Bool {
        if await servers.hasArchive() || copy.layout.usesSlots { return true }
        if (try? await servers.setting("primary_slot_name"))?.isEmpty == false { return true }
        return (try? await servers.setting("wal_keep_size")) != "0"
    }

    private func checkStandbySettings(_ list: inout Prerequisites) async {
        guard copy.layout.isPAF else {
            let names: String? = try? await servers.queryHere(
                "SELECT sourcefile FROM pg_file_settings WHERE name = 'synchronous_standby_names' AND setting <> '' "
                    + "AND sourcefile !~ '/(rep_mode|forewarn-sync)\\.conf$' LIMIT 1")
            return list.require(
                names?.isEmpty != false, "synchronous_standby_names",
                "The resource agent manages synchronous_standby_names. Remove it from \(names ?? "").")
        }
        let given: ConnectionString = ConnectionString((try? await servers.setting("primary_conninfo")) ?? "")
        list.require(
            given["host"] ?? given["hostaddr"] != nil && given["application_name"] == node, "primary_conninfo",
            "It could not follow a primary. Set primary_conninfo = 'host=PEER application_name=\(node)'.")
    }

    /// The primary logs in to its standbys as it would after a switchover. Their replication proves the other direction.
    private func checkReplicationLogin(_ list: inout Prerequisites) async {
        let streaming: String? = try? await servers.queryHere(
            "SELECT lower(application_name), host(client_addr) FROM pg_stat_replication "
                + "WHERE state = 'streaming' AND NOT pg_is_in_recovery()")
        for row in (streaming ?? "").split(separator: "\n").map({ $0.split(separator: "|").map(String.init) })
        where row.count == 2 && peers.contains(where: { $0.lowercased() == row[0] }) {
            guard var standby: ConnectionString = try? await servers.connection() else { return }
            (standby["host"], standby["hostaddr"]) = (row[1], nil)
            do { _ = try await servers.query("IDENTIFY_SYSTEM", at: standby, replicating: true) } catch {
                // Any other failure may be a standby that is just stopping, or a password for one address only.
                list.require(
                    !"\(error)".contains("pg_hba.conf"), "pg_hba.conf",
                    "It could not replicate from \(row[0]) after a move. Allow that in pg_hba.conf there.")
            }
        }
    }

    /// A former primary keeps its slots, and as a standby keeps WAL for them without end.
    private func checkSlots(_ list: inout Prerequisites) async {
        let rows: String? = try? await servers.queryHere(
            "SELECT slot_name, pg_last_wal_replay_lsn() - restart_lsn > pg_size_bytes(current_setting('max_wal_size')) "
                + "FROM pg_replication_slots WHERE pg_is_in_recovery() AND NOT active AND restart_lsn IS NOT NULL "
                + "AND NOT coalesce((to_jsonb(pg_replication_slots) ->> 'synced')::boolean, false)")
        for row in (rows ?? "").split(separator: "\n").map({ $0.split(separator: "|") }) where row.count == 2 {
            list.require(
                false, "replication-slot",
                "The standby keeps WAL for the unused replication slot \(row[0]), which fills its disk. "
                    + "Run SELECT pg_drop_replication_slot('\(row[0])') there.", isWarning: row[1] != "t")
        }
    }
}
