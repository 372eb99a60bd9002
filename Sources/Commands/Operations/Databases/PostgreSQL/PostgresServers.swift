internal import Cluster
internal import LinuxAccess

/// Questions to this node's PostgreSQL, to its configuration and to its primary.
struct PostgresServers: Sendable {
    let layout: PostgresLayout
    let user: DatabaseUser

    var configurationOptions: [String] {
        layout.configuration.isEmpty ? [] : ["-c", "config_file=\(layout.configuration)"]
    }

    /// As the next start would have it.
    func setting(_ name: String) async throws -> String {
        let isMissing: Bool = !FileName.exists(layout.dataDirectory) && !layout.configuration.isEmpty
        let folder: String = isMissing ? DatabaseUser.folder(of: layout.configuration) : layout.dataDirectory
        return try await user.output([layout.tool("postgres"), "-D", folder] + configurationOptions + ["-C", name])
    }

    func queryHere(_ statement: String) async throws -> String {
        try await user.output(
            [layout.tool("psql"), "-XAtqw", "--dbname", layout.local.argument([:]), "-c", statement],
            deadline: .seconds(15))
    }

    /// Needs only the access that replication has.
    func primary() async throws -> PrimaryHistory {
        let source: ConnectionString = try await connection()
        let identity: [Substring] = try await query("IDENTIFY_SYSTEM", at: source, replicating: true).split(
            separator: "|")
        guard identity.count > 1, let timeline: UInt32 = UInt32(identity[1]),
            (try? await query("SHOW in_hot_standby", at: source, replicating: true)) != "on"
        else {
            throw OperationsError(
                "The server at \(source["host"] ?? "the replication address") is not a primary. Nothing was changed; see crm_mon -1A."
            )
        }
        var primary: PrimaryHistory = PrimaryHistory(systemID: String(identity[0]), timeline: timeline)
        if timeline > 1 {
            let answer: String = try await query("TIMELINE_HISTORY \(timeline)", at: source, replicating: true)
            primary.history = String(answer.drop { $0 != "|" }.dropFirst())
        }
        if await !hasArchive() {
            primary.oldestSegment = try? await query(
                "SELECT min(substr(name, 9) COLLATE \"C\") FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'",
                at: source)
        }
        return primary
    }

    /// Before version 16, pg_rewind takes the primary's timeline from its last checkpoint.
    func checkpointPrimary() async throws {
        _ = try await query("CHECKPOINT", at: connection(), deadline: DatabaseUser.copyDeadline)
    }

    func hasArchive() async -> Bool {
        guard case .configured = layout.source else { return layout.hasArchive }
        return (try? await setting("restore_command"))?.isEmpty == false
    }

    func connection() async throws -> ConnectionString {
        var connection: ConnectionString
        if case .given(let given) = layout.source {
            connection = given
        } else {
            connection = ConnectionString(try await setting("primary_conninfo"))
            guard connection["host"] ?? connection["hostaddr"] != nil else {
                throw OperationsError(
                    "\(layout.id): primary_conninfo on this node names no host. Set it as host=ADDRESS application_name=NODE."
                )
            }
        }
        // Under this node's name, the copy would count as the synchronous standby.
        connection["application_name"] = "forewarn-rejoin"
        for (name, seconds) in [("connect_timeout", 10), ("keepalives_idle", 10), ("keepalives_interval", 5)] {
            connection[name] = connection[name] ?? "\(seconds)"
        }
        return connection
    }

    func query(_ statement: String, at server: ConnectionString, replicating: Bool = false, deadline: Duration? = nil)
        async throws -> String
    {
        // A password file lists replication under that name.
        let target: String = server.argument(
            replicating ? ["dbname": "replication", "replication": "true"] : ["dbname": layout.database])
        return try await run(
            [layout.tool("psql"), "-XAtqw", "--dbname", target, "-c", statement], at: server, deadline: deadline)
    }

    /// A password goes through standard input, because every user can read arguments.
    @discardableResult
    func run(_ command: [String], at server: ConnectionString, deadline: Duration?) async throws -> String {
        let password: String? = server["password"]
        let wrapper: [String] =
            password == nil ? [] : ["sh", "-c", #"IFS= read -r PGPASSWORD; export PGPASSWORD; exec "$@""#, "sh"]
        let result: CommandResult = await user.result(
            wrapper + command, input: password.map { "\($0)\n" }, deadline: deadline)
        return try user.text(of: result, from: command[0])
    }
}
