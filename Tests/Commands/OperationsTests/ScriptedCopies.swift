import HealthModel
import HealthTestKit
import LinuxAccess

@testable import Cluster
@testable import Operations

/// A copy in a temporary folder that has diverged from its primary. Every data file says whose data it is.
struct ScriptedCopy: Sendable {
    enum Repair: CaseIterable, Sendable { case rewind, baseBackup, mariaDB, unstartableMariaDB }

    /// This node's own file in the data directory, which no repair may change.
    static let ownFile = "server.key"
    static let discarded = "#270109 server id 1 \tGTID 0-1-9 trans\nINSERT 9\n"

    let repair: Repair
    let tree: FixtureTree
    let host: InterruptedHost
    let copy: any DatabaseCopy

    var dataFiles: [String] { Self.dataFiles(of: repair) }

    var situation: RepairSituation {
        var situation = RepairSituation(local: "node-a", primary: "node-b", localHost: "a", primaryHost: "b")
        situation.succession.lag["node-a"] = .diverged
        situation.isUnstartable = repair == .unstartableMariaDB
        return situation
    }

    init(_ repair: Repair) throws {
        let tree = try FixtureTree()
        (self.repair, self.tree) = (repair, tree)
        for file in Self.dataFiles(of: repair) { try tree.write("old", to: "/data/\(file)") }
        try tree.write("own", to: "/data/\(Self.ownFile)")
        guard repair == .rewind || repair == .baseBackup else {
            (host, copy) = try Self.mariaDB(in: tree, starts: repair == .mariaDB)
            return
        }
        try tree.write("", to: "/tmp/PGSQL.lock")
        host = InterruptedHost { try await Self.postgreSQL($0, $1, in: tree, canRewind: repair == .rewind) }
        let parameters = ["rep_mode": "sync", "pgdata": "\(tree.root)/data", "tmpdir": "\(tree.root)/tmp"]
        let pairs = parameters.map { XMLTree("nvpair", ["name": $0, "value": $1]) }
        let primitive = XMLTree(
            "primitive", ["id": "pg", "type": "pgsql"], [XMLTree("instance_attributes", [:], pairs)])
        guard let layout = Resource(primitive, defaults: []).flatMap(PostgresLayout.init) else {
            throw OperationsError("no layout")
        }
        copy = PostgresCopy(layout, host: host)
    }

    private static func dataFiles(of repair: Repair) -> [String] {
        repair == .rewind || repair == .baseBackup
            ? ["base/1", "base/2", "global/pg_control"] : ["ibdata1", "mysql/user.frm", "zürich\t'`$(x)/t.ibd"]
    }

    /// Writes one file after the other, as a copy from the primary does.
    private static func fill(_ folder: String, _ files: [String], _ tree: FixtureTree, _ host: InterruptedHost)
        async throws
    {
        for file in files {
            guard await host.passes(needsSpace: true, needsSource: true) else { throw OperationsError("broken off") }
            try tree.write("new", to: "\(folder.dropFirst(tree.root.count))/\(file)")
        }
    }

    private static func postgreSQL(_ words: [String], _ host: InterruptedHost, in tree: FixtureTree, canRewind: Bool)
        async throws -> CommandResult?
    {
        let files = [ownFile] + dataFiles(of: .rewind)
        switch words[0] {
        case "pg_ctl": return CommandResult(.exited(code: 3))
        case "pg_waldump": return InterruptedHost.answer("COMMIT")
        case "pg_controldata":
            guard let owner = tree.files(in: "data")["global/pg_control"] else { return InterruptedHost.failure }
            return InterruptedHost.answer(
                """
                Database system identifier: 7
                Database cluster state: in production
                Latest checkpoint location: 0/4000060
                Latest checkpoint's REDO location: 0/4000028
                Latest checkpoint's TimeLineID: \(owner == "old" ? 1 : 2)
                wal_log_hints setting: \(canRewind ? "on" : "off")
                Bytes per WAL segment: 16777216
                """)
        case "psql":
            guard try await host.primary() != nil else { return InterruptedHost.failure }
            let answers = ["IDENTIFY_SYSTEM": "7|2|0/5000000|", "TIMELINE_HISTORY 2": "2.history|1\t0/3000000\t-"]
            return InterruptedHost.answer(answers[words[words.count - 1]] ?? "")
        case "pg_rewind" where words[1] != "--help": try await fill(words[2], files, tree, host)
        case "pg_basebackup": try await fill(words[4], ["backup_label"] + files, tree, host)
        case "pg_rewind", "postgres", "start", "stop": break
        default: return nil
        }
        return InterruptedHost.answer("")
    }

    private static func mariaDB(in tree: FixtureTree, starts: Bool) throws -> (InterruptedHost, any DatabaseCopy) {
        try tree.write("log", to: "/logs/bin.000001")
        if starts { try tree.write("1", to: "/pid") }
        let host = InterruptedHost { words, host in
            switch words[0] {
            case "stop": try? tree.remove("/pid")
            case "start" where starts: try tree.write("1", to: "/pid")
            case "start", "mariadb-backup": break
            case "mariadbd":
                return InterruptedHost.answer("mariadbd  Ver 10.11.19\n------\nlog-bin    \(tree.root)/logs/bin\n")
            case "mariadb" where words.contains("--host=b"):
                return try await host.primary() == nil ? InterruptedHost.failure : InterruptedHost.answer("0-1-8\t2\tx")
            case "mariadb":
                let own = tree.files(in: "data")["ibdata1"] == "old" ? "0-1-9" : ""
                return InterruptedHost.answer("\(own)\t1\t\(tree.root)/logs/bin.index\nbin\t256\tGtid_list\t1\t285\t[]")
            case "bash":
                // As mariadb-binlog does on a full disk.
                let isWhole = await host.passes(needsSpace: true)
                try tree.write(isWhole ? discarded : "#27", to: String(words[5].dropFirst(tree.root.count)))
            default: return nil
            }
            return InterruptedHost.answer("")
        }
        let parameters = [
            "datadir": "\(tree.root)/data", "pid": "\(tree.root)/pid",
            "replication_port": "3306,MASTER_USE_GTID=current_pos",
        ]
        var server = MariaDBServer(id: "db", parameters: parameters, host: host)
        server.loginFile = "\(tree.root)/login"
        var copy = MariaDBCopy(server)
        copy.receive = { folder, _, _ in
            try await fill(folder, dataFiles(of: .mariaDB) + ["forewarn-rebuild/db.opt"], tree, host)
            try tree.write(
                "bin.000007\t400\t0-2-20\n", to: "\(folder.dropFirst(tree.root.count))/xtrabackup_binlog_info")
        }
        return (host, copy)
    }
}
