import HealthModel
import Synchronization
import Testing

@testable import Cluster

/// Configurations found in existing clusters, read through Pacemaker's real commands.
@Suite struct ExistingClusterTests {
    private let health = ["node-health-strategy": "progressive", "node-health-base": "100000"]

    private func dummies(_ ids: String...) -> String {
        ids.map { "<primitive id='\($0)' class='ocf' provider='pacemaker' type='Dummy'/>" }.joined()
    }

    private func bundle(_ container: String, _ primitive: String) -> String {
        "<bundle id='bu'><podman image='i' \(container)/><network control-port='3121'/>\(primitive)</bundle>"
    }

    @Test func aBundleIsUnguardedUntilItHasTheRule() async throws {
        let plain = "<bundle id='plain'><podman image='i'/></bundle>"
        let cluster = try await FileCluster(bundle("replicas='1'", dummies("in")) + plain)
        #expect(try await cluster.reader.observe().unguardedBundles == nil)
        for (name, value) in health { try await cluster.shell("crm_attribute -n \(name) -v \(value)") }
        #expect(try await cluster.reader.observe().unguardedBundles == ["bu"])
        try await cluster.shell(
            #"cibadmin --create --scope constraints --xml-text '<rsc_location id="bu-on-hosts" rsc="bu">"#
                + #"<rule id="bu-on-hosts-rule" score="-INFINITY"><expression id="bu-on-hosts-kind" "#
                + ##"attribute="#kind" operation="eq" value="container"/></rule></rsc_location>'"##)
        #expect(try await cluster.reader.observe().unguardedBundles == nil)
        #expect(try await cluster.preview(.standby(node: "a")).after.allSatisfy { $0.node == "b" })
    }

    @Test func aRolePromotedInABundleCountsToItsHost() async throws {
        let database = "<primitive id='db' class='ocf' provider='heartbeat' type='pgsql'/>"
        let cluster = try await FileCluster(bundle("replicas='2' promoted-max='1'", database))
        for (node, score) in [("bu-0", "1000"), ("bu-1", "100")] {
            let set = FileCluster.set("s-\(node)", ["master-db": score], kind: "instance_attributes")
            try await cluster.shell(
                "cibadmin --modify --scope status --xml-text \"<node_state id='\(node)'>"
                    + "<transient_attributes id='\(node)'>\(set)</transient_attributes></node_state>\"")
        }
        try await cluster.settle()
        var view = try await cluster.reader.observe()
        #expect(view.resources.filter(\.isWorkload).map(\.nodes) == [["a"]])
        var replicated = ReplicatedResource(
            id: "bu", why: "promotable clone", agent: "ocf:heartbeat:pgsql", primitive: "db")
        replicated.dependents = ["bu", "db"]
        #expect(view.replicated == [replicated])
        #expect(view.node(named: "b")?.attributes == ["master-db": "100"])
        let preview = try await cluster.preview(.standby(node: "a"))
        #expect(preview.leaving.filter(\.isWorkload).map(\.node) == ["a"])
        #expect(preview.arriving.filter(\.isWorkload).map(\.node) == ["b"])
        (view.localNode, view.stonithEnabled, view.stonithAction) = ("b", true, "off")
        (view.nodes[0].standby, view.nodes[0].standbyMark) = (true, StandbyKeeperTests.mark)
        #expect(FencingCheck.refusal(toFence: "a", nonce: "abc", in: view) == "a still runs db.")
    }

    @Test(arguments: [("3.0.2-1.el10", true), ("3.0.1", false), ("2.1.5-a3f44794f94", false)])
    func newFencingNamesWinWherePacemakerKnowsThem(version: String, wins: Bool) async throws {
        let options = [
            "dc-version": version, "stonith-action": "off", "fencing-action": "reboot", "have-watchdog": "true",
            "fencing-watchdog-timeout": "10s",
        ]
        let cluster = try await FileCluster("", options: options)
        var view = try await cluster.reader.observe()
        #expect(view.stonithAction == (wins ? "reboot" : "off"))
        #expect(view.renamedFencingOptions == (wins ? ["fencing-action", "fencing-watchdog-timeout"] : nil))
        #expect(FencingConfiguration(try await ClusterAccess(runner: cluster).read()).waitsForWatchdog == wins)
        view.stonithEnabled = true
        #expect(FencingCheck.refusal(toFence: "b", nonce: "n", in: view)?.contains("-n fencing-action -v off") == wins)
    }

    @Test func crmMonMayPrintOnlyTheNewName() async throws {
        let runner = try Fixture.runner("healthy") { $0.replacing("stonith-enabled=", with: "fencing-enabled=") }
        #expect(try await Fixture.reader(runner).observe().stonithEnabled)
    }

    @Test func templatesAndReferencesAreFollowed() async throws {
        func hosts(_ node: String) -> String {
            FileCluster.set("h\(node)", ["pcmk_host_list": node], kind: "instance_attributes")
        }
        let cluster = try await FileCluster(
            """
            <template id='t' class='stonith' type='fence_forewarn'>\(hosts("a"))<operations id-ref='ops'/></template>
            <primitive id='fence-b' template='t'>\(hosts("b"))</primitive>
            <clone id='one'>\(FileCluster.set("shared", ["promotable": "true"]))
            <primitive id='x' class='ocf' provider='pacemaker' type='Stateful'>
            <operations id='ops'><op id='mon' name='monitor' interval='60s'/></operations></primitive></clone>
            <clone id='two'><meta_attributes id-ref='shared'/>\(dummies("y"))</clone>
            """, options: ["stonith-enabled": "true"])
        let view = try await cluster.reader.observe()
        #expect(view.replicated.map(\.id) == ["one", "two"])
        #expect(view.fencePaths.map { "\($0.target) \($0.proved)" } == ["b true"])
        #expect(try await cluster.preview(.unstandby(node: "a")).changesNothing)
    }

    @Test(
        arguments: [
            ("rsc-pattern='^back'", "", ["backup"]), ("rsc-pattern='!^back'", "", ["db", "web"]),
            ("rsc='tag'", "", ["backup", "db"]),
            ("rsc='web'", "attribute='#uname' operation='ne' value='A'", ["web"]),
            ("rsc='web'", "attribute='gpu' operation='not_defined'", ["web"]),
            ("rsc='web'", "attribute='gpu' operation='lt' value='1'", []),
        ] as [(String, String, [String])])
    func bansAgreeWithTheScheduler(subject: String, expression: String, banned: [String]) async throws {
        let cluster = try await FileCluster(
            dummies("backup", "db", "web"),
            more: "<tags><tag id='tag'><obj_ref id='backup'/><obj_ref id='db'/></tag></tags>")
        let rest =
            expression.isEmpty
            ? "node='b' score='-INFINITY'>"
            : "><rule id='r' score='-INFINITY'><expression id='e' \(expression)/></rule>"
        try await cluster.shell("crm_attribute -N a -n gpu -v 1")
        try await cluster.shell(
            "cibadmin -C -o constraints -X \"<rsc_location id='l' \(subject) \(rest)</rsc_location>\"")
        let bans = try await cluster.reader.observe().constraints
        #expect(bans.allSatisfy { $0.kind == .ban && $0.node == "b" })
        #expect(bans.flatMap(\.resources).filter { $0 != "tag" } == banned)
        #expect(
            try await cluster.preview(.standby(node: "a")).after.filter { $0.node == nil }.map(\.resource) == banned)
    }

    @Test func colocationsNameTheDependentSide() async throws {
        let cluster = try await FileCluster(
            dummies("p", "q", "r", "s"),
            constraints: """
                <rsc_colocation id='c' rsc='s' with-rsc='q' score='INFINITY'/><rsc_colocation id='d' score='INFINITY'>
                <resource_set id='s1'><resource_ref id='p'/><resource_ref id='q'/></resource_set>
                <resource_set id='s2'><resource_ref id='r'/></resource_set></rsc_colocation>
                <rsc_location id='l' rsc='p' node='b' score='-INFINITY'/>
                """)
        let together = try await cluster.reader.observe().constraints.filter { $0.kind == .together }
        #expect(together.map { $0.resources.joined() + ($0.other ?? "") } == ["sq", "qp", "pr"])
        #expect(try await cluster.preview(.standby(node: "a")).after.filter { $0.node != nil }.map(\.resource) == ["r"])
    }

    @Test func onlyTheAgentReplacesItsOwnMark() async throws {
        let cluster = try await FileCluster("")
        func enter(_ owner: String, _ id: String) async throws -> ActionOutcome.Status {
            let mark = StandbyMark(owner: owner, reason: "memory", since: 1, until: nil, id: id)
            return try await StandbyKeeper(runner: cluster, clock: Fixture.clock).enter("a", mark: mark).status
        }
        #expect(try await enter("agent", "first") == .confirmed)
        #expect(try await enter("user.ann", "drain") == .refused)
        #expect(try await enter("agent", "second") == .confirmed)
        cluster.interference.withLock { $0 = "sed -i s/owner=agent/owner=user.ann/ cib.xml" }
        #expect(try await enter("agent", "overtaken") == .refused)
        #expect(try await enter("agent", "third") == .refused)
        let node = try await cluster.reader.observe().local
        #expect(node?.standby == true && node?.standbyMark?.id == "second")
    }
}
