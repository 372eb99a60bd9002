import HealthModel
import Testing

@testable import Cluster
@testable import Operations

/// Databases and services as people configure them.
@Suite struct WorkloadKindTests {
    typealias Kind = ClusterKindTests.Kind

    static let prelude = #"""
        clone() { add resources "<clone id='$1'>$2</clone>"; }
        database() { clone data "$(rsc db "heartbeat:$1")"; meta data promotable true
          crm_attribute -N node-a -n master-db -v 100; crm_attribute -N node-b -n master-db -v 50; }
        order() { add constraints "<rsc_order id='$1-$2' first='$1' then='$2'/>"; }
        with() { add constraints "<rsc_colocation id='$1-with-$2' rsc='$1' with-rsc='$2' score='INFINITY'/>"; }
        pin() { add constraints "<rsc_location id='pin' rsc='$1' node='node-a' score='INFINITY' resource-discovery='exclusive'/>"; }

        """#

    private static let galeraPair = "database galera; meta data promoted-max 2; attr 1 db-cluster-size"

    static let kinds: [Kind] = [
        Kind(
            "a server that waits for a mount and may run elsewhere",
            "new fs heartbeat:Filesystem directory=/srv/; new web heartbeat:apache configfile=/srv/a.conf; order fs web",
            fails: ["fail ordering web"], says: "it uses /srv"),
        Kind(
            "a server that only waits for another's mount",
            "new fs heartbeat:Filesystem directory=/srv; new web heartbeat:apache configfile=/srv2/a.conf; order fs web"
        ),
        Kind(
            "OCFS2 without an order after DLM",
            "clone locks \"$(rsc dlm pacemaker:controld)\"; clone mounts \"$(rsc fs heartbeat:Filesystem fstype=ocfs2)\"",
            fails: ["fail ordering fs"], says: "dlm in locks"),
        Kind(
            "ordered clones",
            "clone one \"$(rsc x pacemaker:Dummy)\"; clone two \"$(rsc y pacemaker:Dummy)\"; order one two",
            warns: "interleave two"),
        Kind(
            "an address beside any instance", "database pgsqlms; new ip heartbeat:IPaddr2 ip=192.0.2.9; with ip data",
            warns: "ordering ip"),
        Kind("a database without notifications", "database pgsqlms", warns: "replication db", says: "notify=true"),
        Kind(
            "MariaDB that does not apply its relay log before a promotion",
            """
            database mysql; meta data notify true; new lag forewarn:replica-lag resource=db
            crm_attribute -N node-b -n db-lag-status -v current
            """, warns: "replication db", says: "ocf:forewarn:relay-log"),
        Kind("a primary without a monitor", "database pgsqlms", warns: "monitor db"),
        Kind("Galera with one promoted instance", "database galera", warns: "replication data", says: "promoted-max"),
        Kind(
            "Galera on a pair", "\(galeraPair) 2 size", fails: ["fail replication db"], says: "needs a majority"),
        Kind("Galera on a pair with an arbitrator", "\(galeraPair) 3 size"),
        Kind(
            "a stop with the default timeout", "new db heartbeat:Delay", warns: "stop-timeout db", says: "advises 30s"),
        Kind("unmeasured Redis", "database redis", fails: ["fail replication data"], says: "replica-lag resource=db"),
        Kind("measured Redis", "database redis; crm_attribute -N node-b -n db-lag-status -v current"),
        Kind(
            "an operator's attribute",
            "database db2; meta data forewarn-in-sync hadr=peer; crm_attribute -N node-b -n hadr -v catchup",
            fails: ["fail replication data"], says: "hadr of node-b is catchup"),
        Kind(
            "a database on a volume group",
            "add resources \"<group id='g'>$(rsc vg heartbeat:LVM-activate vgname=v)$(rsc db heartbeat:oracle)</group>\""
        ),
        Kind("a directory server on every node", "clone ldap \"$(rsc db heartbeat:slapd)\""),
        Kind("a pin with a ban", "new job pacemaker:Dummy; pin job; ban job node-b", warns: "pinned pin"),
        Kind(
            "a pin of a critical service", "new job pacemaker:Dummy; pin job; meta job critical true",
            fails: ["fail crash node-a", "fail evacuation node-a"], says: "pin allows job only on node-a"),
        Kind(
            "a site without its ticket",
            """
            drbd; new job pacemaker:Dummy; follow job Promoted; after job promote
            add constraints "<rsc_ticket id='t' rsc='data' rsc-role='Promoted' ticket='site' loss-policy='demote'/>"
            """),
    ]

    private func cluster(_ script: String) async throws -> SavedPair {
        let pair = try SavedPair(document: await SavedPair.correct.value)
        try await pair.shell(ClusterKindTests.prelude + Self.prelude + script + "\nsettle; settle")
        return pair
    }

    @Test(arguments: kinds) func doctorJudgesItAndItsAdviceIsSound(kind: Kind) async throws {
        let pair = try await cluster(kind.script)
        let results = try await pair.doctor().results
        let texts = results.filter { [.fail, .warn].contains($0.status) }.flatMap { [$0.text] + $0.commands }
        #expect(results.filter { $0.status == .fail }.problems.sorted() == kind.failures, "\(texts)")
        #expect(kind.warning.map { results.problems.contains("warn \($0)") } ?? true, "\(texts)")
        #expect(kind.words.isEmpty || texts.contains { $0.contains(kind.words) }, "\(texts)")
        #expect(!texts.contains { $0.contains("cibadmin --delete") || $0.contains("--clear") }, "\(texts)")
        try await pair.expectSoundAdvice()
    }

    @Test func theRealPlannerMovesOnlyWhatDoesNotNeedAStaleReplica() async throws {
        let pair = try await cluster(
            "database redis; new ip pacemaker:Dummy; follow ip Promoted; new job pacemaker:Dummy; with job ip")
        let view = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "node-a")
        #expect(view.replicated.map { $0.dependents?.sorted() } == [["data", "db", "ip", "job"]])
        try await pair.carryOut(
            .move(node: "node-a", level: .evacuate, limits: MoveLimits(barred: ["data": ["node-b"]])))
        #expect(try await pair.places() == ["db@node-a", "ip@node-a", "job@node-a", "svc@node-b"])
    }

    @Test func aMariaDBReplicaWithoutAScoreTakesOverAfterACrash() async throws {
        let pair = try await cluster("database mariadb; crm_attribute -N node-b -n master-db -D")
        #expect(try await pair.places(.crash(node: "node-a")).contains("db@node-b"))
    }

    @Test func aRunningActionHasItsConfiguredTimeout() throws {
        func record(_ id: String, _ status: Int, _ began: Int) -> String {
            "<lrm_resource id='\(id)'><lrm_rsc_op operation='stop' op-status='\(status)' last-rc-change='\(began)' exec-time='2000'/></lrm_resource>"
        }
        let text = """
            <cib><configuration><resources><primitive id='db'><operations><op name='stop' timeout='5min'/></operations></primitive>
            </resources></configuration><status><node_state uname='a'><lrm><lrm_resources>
            \(record("ip", 0, 990))\(record("db", -1, 965))\(record("old", 0, 900))</lrm_resources></lrm></node_state></status></cib>
            """
        let actions = ActionReading.actions(in: try CIBReading(XMLTree(parsing: Array(text.utf8))), now: 1000)
        #expect(actions?.map(\.progress) == ["the stop of db on a has taken 35 s of at most 300 s", nil])
    }
}
