internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// This node's MariaDB server and its primary, found as the resource agent finds them, and reached with the replication account.
struct MariaDBServer: Sendable {
    let user: DatabaseUser
    private let parameters: [String: String]
    /// Only root can read it. A password in the arguments or the environment would be visible.
    var loginFile: String = "/run/forewarn-mariadb-\(getpid()).cnf"

    init(id: String, parameters: [String: String], host: any DatabaseHost) {
        (self.parameters, user) = (parameters, DatabaseUser(id: id, name: parameters["user"] ?? "mysql", host: host))
    }

    /// nil on a node without MariaDB.
    static func installed(id: String, parameters: [String: String]) -> MariaDBServer? {
        let server: MariaDBServer = MariaDBServer(id: id, parameters: parameters, host: SystemHost())
        return FileName.exists(server.configuration) && FileName.exists(server.command[0]) ? server : nil
    }

    var id: String { user.id }
    var account: String { parameters["replication_user"] ?? "root" }
    var port: String { String((parameters["replication_port"] ?? "3306").prefix(while: \.isNumber)) }
    var attachesByGTID: Bool { parameters["replication_port"]?.uppercased().contains("MASTER_USE_GTID") == true }
    var log: String { parameters["log"] ?? Self.debian("/var/log/mysql/error.log", "/var/log/mysqld.log") }
    var socket: String {
        parameters["socket"] ?? Self.debian("/var/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock")
    }
    var configuration: String { parameters["config"] ?? Self.debian("/etc/mysql/my.cnf", "/etc/my.cnf") }

    var dataDirectory: String {
        let given: String = parameters["datadir"] ?? "/var/lib/mysql"
        return KernelTree().resolved(given) ?? given
    }

    /// The server's command line, as the resource agent starts it.
    var command: [String] {
        ["/usr/sbin/mariadbd", "--defaults-file=\(configuration)", "--datadir=\(dataDirectory)"]
            + (parameters["additional_parameters"] ?? "").split(separator: " ").map(String.init)
    }

    var isRunning: Bool {
        let file: String = parameters["pid"] ?? Self.debian("/var/run/mysqld/mysqld.pid", "/var/run/mysql/mysqld.pid")
        return KernelTree().number(file).map { kill(pid_t(clamping: max($0, 1)), 0) == 0 || errno == EPERM } == true
    }

    /// As the next start would have them, by their names with underscores. An option without a value is empty.
    func settings() async throws -> [String: String] {
        // Asked in a folder that it cannot write to, so that it creates no file.
        let help: String = try await user.output(command + ["--datadir=/", "--verbose", "--help"])
        let table: some Sequence<Substring> = help.split(separator: "\n").drop { !$0.hasPrefix("-----") }.dropFirst()
        return table.reduce(into: [:]) { settings, line in
            let name: Substring = line.prefix { $0 != " " }
            let value: Substring = line.dropFirst(name.count).drop { $0 == " " }
            settings[String(name.replacing("-", with: "_"))] = value == "(No default value)" ? "" : String(value)
        }
    }

    /// The rows of a statement, here or on another host.
    @discardableResult
    func query(_ statement: String, on host: String? = nil, options: [String] = ["--skip-column-names"]) async throws
        -> [[String]]
    {
        let target: [String] = host.map { ["--host=\($0)", "--port=\(port)"] } ?? ["--socket=\(socket)"]
        let common: [String] = ["--batch", "--default-character-set=utf8mb4", "--connect-timeout=10"]
        let result: CommandResult = try await withLogin { login in
            await user.host.run(
                ["mariadb", login] + target + common + options, input: Array(statement.utf8), deadline: .seconds(60))
        }
        return try user.text(of: result, from: "mariadb").split(separator: "\n").map {
            $0.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
        }
    }

    /// Connects the replica anew. It continues after the last transaction that it has.
    func attach(to host: String) async throws {
        try await query(
            "STOP SLAVE; CHANGE MASTER TO MASTER_HOST = \(Self.quoted(host)), MASTER_PORT = \(port), MASTER_USER = \(Self.quoted(account)), "
                + "MASTER_PASSWORD = \(Self.quoted(password)), MASTER_USE_GTID = current_pos; START SLAVE")
    }

    /// - Parameter body: gets the option that gives MariaDB's programs the server's configuration and the account.
    func withLogin<Value>(_ body: (String) async throws -> Value) async throws -> Value {
        let login: String = "user=\(Self.quoted(account))\npassword=\(Self.quoted(password))\n"
        let text: String = "!include \(configuration)\n[client]\n\(login)[mariadb-backup]\n\(login)"
        try PrivateFile.replace(loginFile, with: Array(text.utf8))
        defer { try? FileName.remove(loginFile) }
        return try await body("--defaults-file=\(loginFile)")
    }

    private var password: String { parameters["replication_passwd"] ?? "" }

    /// Debian builds the resource agent with its own paths.
    private static func debian(_ path: String, _ upstream: String) -> String {
        FileName.exists("/etc/debian_version") ? path : upstream
    }

    /// SQL and option files escape alike.
    static func quoted(_ text: String) -> String {
        "'" + text.replacing("\\", with: "\\\\").replacing("'", with: "\\'") + "'"
    }
}
