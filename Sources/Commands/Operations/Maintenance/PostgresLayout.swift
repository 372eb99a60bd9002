internal import Cluster
internal import FoundationEssentials
internal import LinuxAccess

/// Where a replicated PostgreSQL resource has its programs and files, by the parameters of its resource agent.
struct PostgresLayout {
    enum Source {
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
    /// nil for PAF, which has no lock file.
    let lockFolder: String?
    let hasArchive: Bool
    /// The agent promotes only a standby that has every acknowledged commit.
    let isSynchronous: Bool
    private let data: String
    private let control: String
    private let client: String
    /// nil for all.
    private let nodes: [String]?

    static func all(in cib: CIBReading) -> [PostgresLayout] { cib.primitives.compactMap(PostgresLayout.init) }

    private init?(_ primitive: XMLTree) {
        let given: [String: String] = CIBReading.parameters(of: primitive)
        id = primitive["id"] ?? ""
        isSynchronous = primitive["type"] == "pgsql" && given["rep_mode"] == "sync"
        switch primitive["type"] {
        case "pgsql" where ["sync", "async"].contains(given["rep_mode"]):
            var connection: ConnectionString = ConnectionString(
                "host='\(given["master_ip"] ?? "")' port=\(given["pgport"] ?? "5432") "
                    + (given["primary_conninfo_opt"] ?? ""))
            connection["user"] = connection["user"] ?? given["repuser"] ?? "postgres"
            (owner, source) = (given["pgdba"] ?? "postgres", .given(connection))
            (data, configuration) = (given["pgdata"] ?? "/var/lib/pgsql/data", given["config"] ?? "")
            (control, client) = (given["pgctl"] ?? "/usr/bin/pg_ctl", given["psql"] ?? "/usr/bin/psql")
            (database, lockFolder) = (given["pgdb"] ?? "template1", given["tmpdir"] ?? "/var/lib/pgsql/tmp")
            hasArchive = given["restore_command"]?.isEmpty == false
            nodes = (given["node_list"] ?? "").lowercased().split(separator: " ").map(String.init)
        case "pgsqlms":
            let (programs, home): (String, String) = (
                given["bindir"] ?? "/usr/bin", given["pgdata"] ?? "/var/lib/pgsql/data"
            )
            let named: Substring? = given["start_opts"]?.firstMatch(of: #/config[_-]file=["']?([^\s"']+)/#)?.1
            (owner, source, data) = (given["system_user"] ?? "postgres", .configured, given["datadir"] ?? home)
            configuration = named.map(String.init) ?? (data == home ? "" : "\(home)/postgresql.conf")
            (control, client) = ("\(programs)/pg_ctl", "\(programs)/psql")
            (database, lockFolder, hasArchive, nodes) = ("postgres", nil, false, nil)
        default: return nil
        }
    }

    var isPAF: Bool { lockFolder == nil }

    var dataDirectory: String { KernelTree().resolved(data) ?? URL(filePath: data).standardized.path }

    func isConfigured(on node: String) -> Bool { nodes?.contains(node.lowercased()) ?? FileName.exists(control) }

    func tool(_ name: String) -> String {
        guard name != "psql" else { return client }
        return URL(filePath: KernelTree().resolved(control) ?? control).deletingLastPathComponent().appending(
            path: name
        ).path
    }
}
