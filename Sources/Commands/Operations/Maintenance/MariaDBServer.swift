internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's instance of a replicated MariaDB resource, and its primary, both reached with the replication account.
struct MariaDBServer {
    private static let systemSchemas: Set<String> = ["mysql", "information_schema", "performance_schema", "sys"]
    /// Only root can read it. A password in the arguments or the environment would be visible.
    private static let loginFile: String = "/run/forewarn-mariadb.cnf"

    let id: String
    private let parameters: [String: String]

    static func all(in cib: CIBReading) -> [MariaDBServer] {
        cib.primitives.filter { $0["type"] == "mysql" }.map {
            MariaDBServer(id: $0["id"] ?? "", parameters: CIBReading.parameters(of: $0))
        }.filter { $0.parameters["replication_user"] != nil }
    }

    private var port: String { String((parameters["replication_port"] ?? "3306").prefix(while: \.isNumber)) }
    private var here: [String] { parameters["socket"].map { ["--socket=\($0)"] } ?? [] }
    private func there(_ host: String) -> [String] { ["--host=\(host)", "--port=\(port)"] }

    /// The rows of a statement, here or on another host.
    @discardableResult
    func query(_ statement: String, on host: String? = nil) async throws -> [[String]] {
        let options: [String] = (host.map(there) ?? here) + ["--batch", "--raw", "--skip-column-names"]
        let text: String = try await run(#"exec mariadb "$login" "$@""#, options, input: statement)
        return text.split(separator: "\n").map { $0.split(separator: "\t").map(String.init) }
    }

    /// Connects the replica anew. It continues after the last transaction that it has.
    func attach(to host: String) async throws {
        let (user, password): (String, String) = (
            parameters["replication_user"] ?? "", parameters["replication_passwd"] ?? ""
        )
        try await query(
            "STOP SLAVE; CHANGE MASTER TO MASTER_HOST = \(Self.quoted(host)), MASTER_PORT = \(port), MASTER_USER = \(Self.quoted(user)), "
                + "MASTER_PASSWORD = \(Self.quoted(password)), MASTER_USE_GTID = current_pos; START SLAVE")
    }

    /// Writes the binary log after these GTIDs to a new file, as SQL.
    func saveLog(after gtids: [GTID], to file: String) async throws {
        let index: String = try await query("SELECT @@log_bin_index").first?.first ?? ""
        let start: [String] = gtids.isEmpty ? [] : ["--start-position=\(gtids.map(\.text).joined(separator: ","))"]
        try await run(
            #"umask 077; cd "$(dirname "$1")" && xargs -d '\n' mariadb-binlog "${@:3}" <"$1" >"$2" && sync "$2""#,
            [index, file, "--skip-gtid-strict-mode"] + start)
    }

    /// Until the last step, this server has a transaction that the primary lacks. So an interrupted copy counts as diverged,
    /// and is never promoted.
    /// - Parameter awaitBan: returns once that is in effect.
    func replace(withCopyOf host: String, awaitBan: () async throws -> Void) async throws {
        // The dump's position must come after everything that the primary has applied as a replica.
        try await query("FLUSH USER_RESOURCES", on: host)
        let dump: [String] = there(host) + ["--all-databases", "--routines", "--events", "--single-transaction"]
        try await run(#"exec mariadb-dump "$login" "$@" >/dev/null"#, dump + ["--no-data", "--master-data", "--gtid"])
        let drops: [String] = try await query("SHOW DATABASES").compactMap(\.first).filter {
            !Self.systemSchemas.contains($0)
        }.map { "DROP DATABASE `\($0.replacing("`", with: "``"))`;" }
        try await query("STOP SLAVE; DROP DATABASE IF EXISTS forewarn_rebuild")
        try await awaitBan()
        try await query("SET sql_log_bin = 0; " + drops.joined())
        try await run(
            #"mariadb-dump "$login" "${@:2}" | mariadb "$login" ${1:+"$1"} --init-command='SET sql_log_bin = 0'"#,
            [here.first ?? ""] + dump
                + ["--master-data", "--gtid", "--flush-privileges", "--ignore-table=mysql.gtid_slave_pos"])
        // Setting the position again makes this server's next sequence number follow it.
        try await query("RESET MASTER; SET GLOBAL gtid_slave_pos = @@gtid_slave_pos")
    }

    /// - Parameter script: for Bash, with the option for the login in `$login`.
    @discardableResult
    private func run(_ script: String, _ arguments: [String], input: String = "") async throws -> String {
        let login: String =
            "[client]\nuser=\(Self.quoted(parameters["replication_user"] ?? ""))\n"
            + "password=\(Self.quoted(parameters["replication_passwd"] ?? ""))\n"
        try PrivateFile.replace(Self.loginFile, with: Array(login.utf8))
        defer { try? FileName.remove(Self.loginFile) }
        let whole: String = "set -o pipefail; login=--defaults-extra-file=\(Self.loginFile); \(script)"
        let result: CommandResult = await SystemProgram.run(
            ["bash", "-c", whole, "bash"] + arguments, input: Array(input.utf8), deadline: DatabaseUser.copyDeadline)
        guard result.succeeded else {
            throw OperationsError(
                "\(id): a MariaDB command failed (\(result.complaint)). Correct this and run forewarn rejoin again. "
                    + "The databases guide lists the privileges that the replication account needs.")
        }
        return String(decoding: result.output, as: UTF8.self)
    }

    /// SQL and option files escape alike.
    private static func quoted(_ text: String) -> String {
        "'" + text.replacing("\\", with: "\\\\").replacing("'", with: "\\'") + "'"
    }
}

/// The last transaction of one server in one replication domain.
struct GTID: Equatable {
    let domain: UInt32
    let server: UInt32
    let number: UInt64

    var text: String { "\(domain)-\(server)-\(number)" }

    /// "0-1-100,0-2-105".
    static func list(_ text: String) -> [GTID] {
        text.split(separator: ",").compactMap { one in
            let parts: [Substring] = one.split(separator: "-")
            guard parts.count == 3, let domain = UInt32(parts[0]), let server = UInt32(parts[1]),
                let number = UInt64(parts[2])
            else { return nil }
            return GTID(domain: domain, server: server, number: number)
        }
    }
}
