import FoundationEssentials
import HealthModel
import Testing

@testable import Cluster

@Suite struct ConstraintReadingTests {
    private func constraints(_ resources: String, _ constraints: String, defaults: String = "") throws
        -> [ConstraintView]
    {
        let text = """
            <cib><configuration><crm_config/><nodes><node uname="a"/><node uname="b"/></nodes>
            <resources>\(resources)</resources>
            <constraints>\(constraints)</constraints>
            <rsc_defaults>\(defaults)</rsc_defaults></configuration><status/></cib>
            """
        return ConstraintReading.constraints(in: try CIBReading(try XMLTree(parsing: Array(text.utf8))), at: noon)
    }

    /// 2026-12-26 12:00:00 UTC.
    private let noon = Date(timeIntervalSince1970: 1_798_286_400)

    private let group = """
        <group id="svc"><primitive id="vip" class="ocf" type="IPaddr2"/><primitive id="app" class="ocf" type="Dummy"/></group>
        """

    @Test func leftoversOfCrmResourceAreFound() throws {
        let found = try constraints(
            group,
            """
            <rsc_location id="cli-ban-svc-on-b" rsc="svc" node="b" score="-INFINITY"/>
            <rsc_location id="cli-prefer-svc" rsc="svc" node="a" score="INFINITY"/>
            <rsc_location id="likes-a" rsc="svc" node="a" score="100"/>
            <rsc_location id="by-rule" rsc="svc"><rule id="r" score="-INFINITY"/></rsc_location>
            """)
        #expect(
            found == [
                ConstraintView(kind: .ban, id: "cli-ban-svc-on-b", resources: ["svc", "vip", "app"], node: "b"),
                ConstraintView(kind: .prefer, id: "cli-prefer-svc", resources: ["svc", "vip", "app"], node: "a"),
            ])
    }

    /// The rule is that of `crm_resource --move --lifetime PT8H`, Pacemaker 2.1.5.
    @Test(arguments: [
        ("2026-12-26 12:00:01Z", true), ("2026-12-26 12:00:00Z", false), ("2026-12-26 13:00:01 +01:00", true),
        ("2026-12-26 12:59:59 +01:00", false), ("2026-12-26 07:00:01 -05:00", true), ("2026-12-26T12:00:01Z", true),
        ("soon", false),
    ])
    func aLifetimeHoldsUntilItsEnd(end: String, holds: Bool) throws {
        let found = try constraints(
            group,
            """
            <rsc_location id="cli-prefer-svc" rsc="svc" role="Started"><rule id="r" score="INFINITY" boolean-op="and">
            <expression id="e" attribute="#uname" operation="eq" value="a" type="string"/>
            <date_expression id="d" operation="lt" end="\(end)"/></rule></rsc_location>
            """)
        let bound = ConstraintView(kind: .prefer, id: "cli-prefer-svc", resources: ["svc", "vip", "app"], node: "a")
        #expect(found == (holds ? [bound] : []))
    }

    @Test func setsAreReadAsTheirMembers() throws {
        func set(_ sequential: Bool) -> String {
            "<resource_set id='s' sequential='\(sequential)'><resource_ref id='app'/><resource_ref id='db'/></resource_set>"
        }
        func apart(_ sets: String) throws -> [String?] {
            try constraints(group, "<rsc_colocation id='c' score='-INFINITY'>\(sets)</rsc_colocation>").map(\.other)
        }
        #expect(try apart(set(true)) == ["app", "db"])
        #expect(try apart(set(false)) == [])
        let web = "<resource_set id='t'><resource_ref id='web'/></resource_set>"
        #expect(try apart(set(false) + web) == ["web", "app", "web", "db"])
        let bans = try constraints(group, "<rsc_location id='l' node='b' score='-INFINITY'>\(set(true))</rsc_location>")
        #expect(bans.map(\.resources) == [["app"], ["db"]] && bans.allSatisfy { $0.kind == .ban })
    }

    @Test func antiColocationHoldsForBothSides() throws {
        let found = try constraints(
            group, "<rsc_colocation id=\"apart\" rsc=\"svc\" with-rsc=\"db\" score=\"-INFINITY\"/>")
        #expect(found.map(\.kind) == [.apart, .apart])
        #expect(found.map(\.other) == ["db", "svc"])
        #expect(found.first?.resources == ["svc", "vip", "app"])
    }

    @Test func stickinessIsFoundWhereverItIsSet() throws {
        let sticky =
            "<meta_attributes id=\"m\"><nvpair id=\"n\" name=\"resource-stickiness\" value=\"INFINITY\"/></meta_attributes>"
        let own = try constraints("<primitive id=\"app\" class=\"ocf\" type=\"Dummy\">\(sticky)</primitive>", "")
        #expect(own == [ConstraintView(kind: .stickiness, id: "app", resources: ["app"])])
        let all = try constraints(group, "", defaults: sticky)
        #expect(all == [ConstraintView(kind: .stickiness, id: "rsc_defaults", resources: ["*"])])
        let mild = sticky.replacing("INFINITY", with: "1000")
        #expect(try constraints("<primitive id=\"app\" class=\"ocf\" type=\"Dummy\">\(mild)</primitive>", "").isEmpty)
    }

    /// The file system and the database both follow an address, and the file system starts first.
    @Test(arguments: [("/srv/data/pg", "none", false), ("/srv/database", "none", true), ("/srv/data/pg", "sync", true)])
    func aMountBesideADatabaseHoldsOnlyWhatIsUnderIt(data: String, replication: String, hasReplica: Bool) throws {
        func primitive(_ id: String, _ type: String, _ parameters: [String: String] = [:]) -> String {
            let pairs = parameters.map { "<nvpair name='\($0)' value='\($1)'/>" }.joined()
            return
                "<primitive id='\(id)' type='\(type)'><instance_attributes>\(pairs)</instance_attributes></primitive>"
        }
        let text = """
            <cib><configuration><resources>\(primitive("ip", "IPaddr2"))\(primitive("fs", "Filesystem", ["directory": "/srv/data"]))
            \(primitive("db", "pgsql", ["pgdata": data, "rep_mode": replication]))</resources><constraints>
            <rsc_colocation id="a" rsc="fs" with-rsc="ip" score="INFINITY"/><rsc_order id="o" first="fs" then="db"/>
            <rsc_colocation id="b" rsc="db" with-rsc="ip" score="INFINITY"/></constraints></configuration></cib>
            """
        #expect(
            try ReplicationReading.resources(in: CIBReading(XMLTree(parsing: Array(text.utf8)))).isEmpty != hasReplica)
    }

    @Test(arguments: [
        ("first='daemon' then='vm'", true), ("first='daemon' then='vm' symmetrical='false'", false),
        ("first='daemon' then='vm' kind='Optional'", false),
        ("first='vm' first-action='stop' then='daemon' symmetrical='false'", true),
    ])
    func aGuestHasToStopBeforeItsLibvirt(order: String, isSafe: Bool) throws {
        let text = """
            <cib><configuration><resources><primitive id="vm" class="ocf" type="VirtualDomain"/>
            <clone id="all"><primitive id="daemon" class="systemd" type="libvirtd"/></clone></resources>
            <constraints><rsc_order id="o" \(order)/></constraints></configuration></cib>
            """
        #expect(try LocalNeeds(cib: CIBReading(XMLTree(parsing: Array(text.utf8)))).faults.isEmpty == isSafe)
    }

    /// The usual pair: a database on a file system on a device that DRBD replicates. It has no answer of its own to give.
    @Test(
        arguments: [
            ("group", []), ("colocation", []), ("set", []), ("chain", []), ("followed", ["mysql"]),
            ("followed and ordered", []),
            ("alone", ["mysql"]), ("apart", ["mysql"]),
        ] as [(String, [String])])
    func aDatabaseComesAlongWithItsFileSystem(way: String, judged: [String]) throws {
        let fs = #"<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>"#
        let mysql = #"<primitive id="mysql" class="ocf" provider="heartbeat" type="mysql"/>"#
        let bound = [
            "colocation": #"<rsc_colocation id="c" rsc="mysql" with-rsc="fs" score="INFINITY"/>"#,
            "set":
                #"<rsc_colocation id="c" score="INFINITY"><resource_set id="s"><resource_ref id="fs"/><resource_ref id="vip"/>"#
                + #"<resource_ref id="mysql"/></resource_set></rsc_colocation>"#,
            "chain": #"<rsc_colocation id="c" rsc="mysql" with-rsc="vip" score="INFINITY"/>"#
                + #"<rsc_colocation id="d" rsc="vip" with-rsc="fs" score="INFINITY"/>"#,
            "followed": #"<rsc_colocation id="c" rsc="fs" with-rsc="mysql" score="INFINITY"/>"#,
            "followed and ordered":
                #"<rsc_colocation id="c" rsc="fs" with-rsc="mysql" score="INFINITY"/><rsc_order id="o" first="fs" then="mysql"/>"#,
            "apart": #"<rsc_colocation id="c" rsc="mysql" with-rsc="fs" score="-INFINITY"/>"#,
        ]
        let text = """
            <cib><configuration><crm_config/><nodes/><resources>
            \(way == "group" ? "<group id=\"g\">\(fs)\(mysql)</group>" : fs + mysql)<primitive id="vip"/></resources>
            <constraints>\(bound[way] ?? "")</constraints></configuration><status/></cib>
            """
        let found = ReplicationReading.resources(in: try CIBReading(try XMLTree(parsing: Array(text.utf8))))
        #expect(found.map(\.id) == judged)
    }

    @Test func everyMemberOfAPromotedGroupWithACopyIsJudged() throws {
        let text = """
            <cib><configuration><resources><master id="all"><group id="g">
            <primitive id="drbd" class="ocf" provider="linbit" type="drbd"/>
            <primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/>
            <primitive id="mail" class="ocf" provider="heartbeat" type="MailTo"/>
            <primitive id="own" class="ocf" provider="site" type="own">
            <operations><op id="o" name="monitor" role="Promoted"/></operations></primitive>
            </group></master></resources></configuration></cib>
            """
        let found = ReplicationReading.resources(in: try CIBReading(try XMLTree(parsing: Array(text.utf8))))
        #expect(found.map(\.primitive) == ["drbd", "db", "own"])
        #expect(found.map(\.id) == ["all", "all", "all"])
    }

    @Test func aPromotedDeviceIsJudgedOnceAndByItsName() throws {
        let text = """
            <cib><configuration><crm_config/><nodes/><resources>
            <clone id="drbd-clone"><meta_attributes id="m"><nvpair id="n" name="promotable" value="true"/></meta_attributes>
            <primitive id="drbd" class="ocf" provider="linbit" type="drbd"><instance_attributes id="i">
            <nvpair id="p" name="drbd_resource" value="r0"/></instance_attributes></primitive></clone>
            <primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="j">
            <nvpair id="q" name="device" value="/dev/drbd0"/></instance_attributes></primitive>
            </resources></configuration><status/></cib>
            """
        let found = ReplicationReading.resources(in: try CIBReading(try XMLTree(parsing: Array(text.utf8))))
        #expect(
            found == [
                ReplicatedResource(
                    id: "drbd-clone", why: "promotable clone", agent: "ocf:linbit:drbd", primitive: "drbd", device: "r0"
                ),
                ReplicatedResource(
                    id: "fs", why: "file system on a replicated device", agent: "ocf:heartbeat:Filesystem",
                    primitive: "fs"),
            ])
    }
}
