internal import Cluster
internal import FoundationEssentials
internal import Glibc
internal import LinuxAccess

/// Where a replicated PostgreSQL resource has its programs and files, by the parameters of its resource agent.
struct PostgresLayout: Sendable {
    enum Source: Sendable {
        /// The pgsql agent writes the standby's connection itself.
        case given(ConnectionString)
        /// PAF leaves it to `primary_conninfo`.
        case configured
    }

    let id: String
    let owner: String
    let source: Source
    /// Empty if it is postgresql.conf in the data directory.
    let configuration: String
    /// The database for queries that are no replication commands.
    let database: String
    /// For the agent's lock, and for the marks and kept files of a repair.
    let stateFolder: String
    /// How the owner reaches this node's server.
    let local: ConnectionString
    let isPAF: Bool
    let usesSlots: Bool
    /// The agent passes addresses to listen on, instead of those in the configuration.
    let listensByOption: Bool
    let hasArchive: Bool
    /// The agent promotes only a standby that has every acknowledged commit.
    let isSynchronous: Bool
    private let data: String
    private let control: String
    private let client: String

    static func all(in cib: CIBReading) -> [PostgresLayout] { cib.primitives.compactMap(PostgresLayout.init) }

    init?(_ primitive: Resource) {
        let given: [String: String] = primitive.parameters
        id = primitive.id
        isSynchronous = primitive.type == "pgsql" && given["rep_mode"] == "sync"
        (isPAF, usesSlots) = (primitive.type == "pgsqlms", given["replication_slot_name"] != nil)
        listensByOption = !isPAF && given["pghost"] != nil
        var local: ConnectionString = ConnectionString("dbname=postgres")
        (local["host"], local["port"]) = (given["socketdir"] ?? given["pghost"], given["pgport"] ?? "5432")
        self.local = local
        switch primitive.type {
        case "pgsql" where ["sync", "async"].contains(given["rep_mode"]):
            var connection: ConnectionString = ConnectionString(
                "host='\(given["master_ip"] ?? "")' port=\(given["pgport"] ?? "5432") "
                    + (given["primary_conninfo_opt"] ?? ""))
            connection["user"] = connection["user"] ?? given["repuser"] ?? "postgres"
            (owner, source) = (given["pgdba"] ?? "postgres", .given(connection))
            (data, configuration) = (given["pgdata"] ?? "/var/lib/pgsql/data", given["config"] ?? "")
            (control, client) = (given["pgctl"] ?? "/usr/bin/pg_ctl", given["psql"] ?? "/usr/bin/psql")
            (database, stateFolder) = (given["pgdb"] ?? "template1", given["tmpdir"] ?? "/var/lib/pgsql/tmp")
            hasArchive = given["restore_command"]?.isEmpty == false
        case "pgsqlms":
            let (programs, home): (String, String) = (
                given["bindir"] ?? "/usr/bin", given["pgdata"] ?? "/var/lib/pgsql/data"
            )
            let named: Substring? = given["start_opts"]?.firstMatch(of: #/config[_-]file=["']?([^\s"']+)/#)?.1
            (owner, source, data) = (given["system_user"] ?? "postgres", .configured, given["datadir"] ?? home)
            configuration = named.map(String.init) ?? (data == home ? "" : "\(home)/postgresql.conf")
            (control, client) = ("\(programs)/pg_ctl", "\(programs)/psql")
            let account: String = getpwnam(owner).map { String(cString: $0.pointee.pw_dir) } ?? home
            (database, stateFolder, hasArchive) = ("postgres", "\(account)/.forewarn-\(id)", false)
        default: return nil
        }
    }

    var isInstalled: Bool { FileName.exists(control) }

    /// In the middle of a swap, a symbolic link to it leads nowhere.
    var dataDirectory: String {
        let given: URL = URL(filePath: data).standardized
        let target: URL? = KernelFile.linkTarget(given.path).map {
            URL(filePath: $0, relativeTo: given.deletingLastPathComponent())
        }
        return KernelTree().resolved(data) ?? (target ?? given).standardized.path
    }

    func tool(_ name: String) -> String {
        guard name != "psql" else { return client }
        return URL(filePath: KernelTree().resolved(control) ?? control).deletingLastPathComponent().appending(
            path: name
        ).path
    }
}
