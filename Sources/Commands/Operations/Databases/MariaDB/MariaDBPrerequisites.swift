internal import Cluster
internal import LinuxAccess

/// What the databases guide asks of a MariaDB node.
struct MariaDBPrerequisites {
    /// From this version, mariadb-binlog selects transactions by GTID.
    private static let oldestVersion: [Int] = [10, 8]

    let server: MariaDBServer

    /// - Parameter copies: how many nodes run the database.
    func unmet(copies: Int) async -> [Prerequisite] {
        await checking { list, settings in
            list.require(
                settings["log_bin"]?.isEmpty == false, "log_bin", "It has no binary log to replicate from. Set log_bin."
            )
            let running: [String] =
                (try? await server.query("SELECT @@sync_binlog, @@innodb_flush_log_at_trx_commit").first) ?? []
            for (place, name) in ["sync_binlog", "innodb_flush_log_at_trx_commit"].enumerated() {
                list.require(
                    settings[name] == "1" && (running.isEmpty || running.dropFirst(place).first == "1"), name,
                    "A power cut loses acknowledged commits. Set \(name) = 1, in its configuration and with SET GLOBAL."
                )
            }
            list.require(
                copies <= 2 || settings["log_slave_updates"] == "TRUE", "log_slave_updates",
                "A replica that is behind could not follow a new primary. Set log_slave_updates.")
            await checkRebuild(&list)
            if server.isRunning { await checkAccounts(&list) }
        }
    }

    func unmetForGalera() async -> [Prerequisite] {
        await checking { list, settings in
            list.require(settings["wsrep_on"] == "TRUE", "wsrep_on", "It would not replicate. Set wsrep_on = ON.")
            list.require(
                FileName.exists(settings["wsrep_provider"] ?? ""), "wsrep_provider",
                "Its wsrep_provider does not exist. Install galera-4, and name its libgalera_smm.so.")
            list.require(settings["binlog_format"] == "ROW", "binlog_format", "Galera needs binlog_format = ROW.")
            if settings["wsrep_sst_method"] == "rsync" {
                list.requirePrograms(["rsync": "rsync"], for: "A member that joins", host: server.user.host)
            }
        }
    }

    /// What keeps `forewarn rejoin` from making a new copy.
    func obstaclesToRebuild() async throws -> [Prerequisite] {
        var list: Prerequisites = Prerequisites()
        await checkRebuild(&list)
        let settings: [String: String] = try await server.settings()
        for name in ["innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory", "aria_log_dir_path"]
        {
            // `settings` are read with the root as the data directory.
            list.require(
                ["", "/", ".", "./"].contains(settings[name] ?? ""), name,
                "It sets \(name), so a new copy cannot be made beside the old one. Copy the primary with mariadb-backup by hand."
            )
        }
        return list.unmet
    }

    private func checking(_ more: (inout Prerequisites, [String: String]) async -> Void) async -> [Prerequisite] {
        var list: Prerequisites = Prerequisites()
        do {
            let settings: [String: String] = try await server.settings()
            let address: String = settings["bind_address"] ?? ""
            list.require(
                settings["skip_networking"] != "TRUE" && (address.isEmpty || Prerequisites.isReachable(address)),
                "bind_address", "It accepts no connection from other nodes. Set bind_address, and restart it.")
            await more(&list, settings)
        } catch {
            list.require(false, "my.cnf", "Its configuration cannot be read: \(error)")
        }
        let folder: String = DatabaseUser.folder(of: server.log)
        list.require(
            FileName.exists(folder), "log",
            "It cannot write its log. Create \(folder) for the user \(server.user.name).")
        await list.requireDisabled(["mariadb"], host: server.user.host)
        return list.unmet
    }

    private func checkRebuild(_ list: inout Prerequisites) async {
        list.require(
            server.attachesByGTID, "replication_port",
            "A returning replica would skip or repeat commits. Set replication_port as in /usr/share/forewarn/pacemaker/mariadb.xml."
        )
        list.requirePrograms(
            ["mariadb-backup": "mariadb-backup", "socat": "socat", "openssl": "openssl"],
            for: "Rebuilding a copy after a crash", host: server.user.host)
        let answer: String = (try? await server.user.output([server.command[0], "--version"])) ?? ""
        let version: [Int] =
            answer.firstMatch(of: #/Ver (\d+)\.(\d+)/#).map { [$0.1, $0.2].compactMap { Int($0) } } ?? []
        list.require(
            !version.lexicographicallyPrecedes(Self.oldestVersion), "version",
            "Saving the transactions of a crashed primary needs MariaDB 10.8 or later. Upgrade it.")
    }

    /// The accounts replicate, so what one copy shows holds for its peers.
    private func checkAccounts(_ list: inout Prerequisites) async {
        let rows: [[String]]
        do {
            rows = try await server.query(
                "SELECT grantee, privilege_type FROM information_schema.user_privileges "
                    + "WHERE privilege_type IN ('REPLICATION SLAVE', 'READ_ONLY ADMIN', 'RELOAD', 'SUPER')")
        } catch {
            // Any other failure may be a server that is just stopping.
            return list.require(
                !"\(error)".contains("Access denied"), "replication_user",
                "The replication account cannot log in. Create it with the resource's password, as the databases guide says."
            )
        }
        func holders(of privilege: String) -> [String] { rows.filter { $0.last == privilege }.map { $0[0] } }
        func isLocal(_ grantee: String) -> Bool {
            ["'localhost'", "'127.0.0.1'", "'::1'", "''"].contains { grantee.hasSuffix("@" + $0) }
        }
        func isOwn(_ grantee: String) -> Bool { grantee.hasPrefix("'\(server.account)'@") }
        list.require(
            ["READ_ONLY ADMIN", "RELOAD"].allSatisfy { holders(of: $0).contains(where: isOwn) }
                && holders(of: "REPLICATION SLAVE").contains { isOwn($0) && !isLocal($0) },
            "replication_user", "The replication account lacks privileges. Grant those that the databases guide lists.")
        if let client: String = holders(of: "READ_ONLY ADMIN").first(where: { !isLocal($0) && !isOwn($0) }) {
            list.require(
                false, "read_only-admin",
                "\(client) can write to a demoted primary, and those writes are lost. Run REVOKE READ_ONLY ADMIN ON *.* FROM \(client) on the primary."
            )
        }
    }
}
