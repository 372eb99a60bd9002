import Cluster
import HealthModel
import Testing

@testable import Operations

@Suite struct LargerSetupTests {
    @Test(arguments: [(false, true), (true, true), (false, false)])
    func oneRunOnEachNodeIsEnoughAndUndoRestores(ipmi: Bool, symmetric: Bool) async throws {
        let cluster = try await SavedCluster(adding: "c", ipmi: ipmi)
        try await cluster.file.shell(
            #"crm_attribute -n symmetric-cluster -v \#(symmetric); add constraints "<rsc_location id='l' rsc='svc' node='node-b' score='1'/>""#
        )
        let original = try cluster.file.configuration()
        #expect(try await cluster.setUp(on: "a").awaited == ["node-b", "node-c"])
        #expect(try await cluster.setUp(on: "b").awaited == ["node-c"])
        #expect(try cluster.hosts() == (ipmi ? "" : "a:b b:a"))
        #expect(try cluster.file.read().options["stonith-enabled"] == "false")
        #expect(try await cluster.setUp(on: "c").awaited == [])
        #expect(try cluster.hosts() == "a:bc b:ac c:ab")
        let text = try cluster.file.configuration()
        #expect(!text.contains("delay") && !text.contains("forewarn-checked"))
        #expect(try await cluster.file.doctor().results.problems == ["warn second-level "])
        #expect(try await cluster.setUp(on: "a").draft.steps == [])
        try await cluster.undo()
        #expect(try cluster.file.configuration() == original)
    }

    @Test func aPairGrowsAndShrinksAgain() async throws {
        let cluster = try await SavedCluster(adding: "")
        let original = try cluster.file.configuration()
        for node in ["a", "b"] { try await cluster.file.setUp(on: node) }
        try await cluster.add("c")
        #expect(try await cluster.doctor().problems == ["fail fence-device node-c"])
        #expect(try await cluster.setUp(on: "ca").awaited == ["node-b"])
        #expect(
            try await cluster.doctor().filter { $0.status == .warn }.map(\.commands) == [
                ["forewarn setup   # on node-b"]
            ])
        try await cluster.setUp(on: "b")
        #expect(try cluster.hosts() == "a:bc b:ac c:ab" && !cluster.file.configuration().contains(/delay|head_start/))
        try await cluster.remove("c")
        #expect(try await cluster.doctor().problems.contains("warn removed-node node-c"))
        try await cluster.setUp(on: "a")
        #expect(try cluster.hosts() == "a:b b:a" && cluster.file.configuration().contains("head_start"))
        #expect(try DepartedNodes(cluster.file.read()).passwordFiles == ["/etc/forewarn/bmc-node-c.password"])
        #expect(try await cluster.doctor().problems == [])
        try await cluster.undo()
        #expect(try cluster.file.configuration() == original)
    }

    @Test(arguments: [0, 100]) func aRemovedNodesPreferenceGoesUnlessThatMovesAService(stickiness: Int) async throws {
        let cluster = try await SavedCluster(adding: "c")
        try await cluster.file.shell(
            """
            add constraints "<rsc_location id='\(PreferenceView.idPrefix)node-d-1' rsc-pattern='^(svc)' node='node-b' score='500'/>"
            crm_resource -r svc -m -p resource-stickiness -v \(stickiness); settle
            """)
        let plan = try await cluster.setUp(on: "a")
        #expect(try PreferenceConstraints(cluster.file.read()).views.isEmpty == (stickiness > 0))
        #expect(plan.notes.contains { $0.contains("would move") } == (stickiness == 0))
        #expect(try await cluster.file.places() == ["svc@node-b"])
    }

    @Test func aNodeWithoutForewarnIsFencedButNeverRunsADevice() async throws {
        let cluster = try await SavedCluster(adding: "c")
        let plan = try await cluster.setUp(on: "ab", agentless: "c")
        #expect(plan.awaited == [] && plan.notes.contains { $0.contains("--bmc node-c=ADDRESS --unproven") })
        try await cluster.setUp(on: "a", agentless: "c", unproven: true)
        #expect(try await cluster.doctor(agentless: ["node-c"]).problems == [])
        try await cluster.add("d")
        #expect(try cluster.hosts() == "a:b b:a c:ab")
        let after = try await SchedulerRun(.crash(node: "node-b"), on: cluster.file.read(), runner: cluster.file).after
        #expect(Set(after.filter(\.isFenceDevice).compactMap(\.node)) == ["node-a"])
    }

    @Test func existingDevicesAreKeptOffANewQuorumNode() async throws {
        let cluster = try await SavedCluster(adding: "")
        for node in ["a", "b"] { try await cluster.file.setUp(on: node) }
        try await cluster.file.shell(
            #"add nodes "<node id='3' uname='node-c'/>"; crm_attribute -N node-c -n standby -v on; settle -u node-c"#)
        #expect(try await cluster.doctor(agentless: ["node-c"]).problems.contains("warn fence-hosts "))
        try await cluster.setUp(on: "ab", agentless: "c", unproven: true)
        #expect(try cluster.hosts() == "a:b b:a c:ab")
        #expect(try await cluster.doctor(agentless: ["node-c"]).problems == [])
    }

    @Test(arguments: [("c", "a:b b:a"), ("cd", "")])
    func aConversionLeavesEveryQuorumAbleToFence(agentless: String, hosts: String) async throws {
        let cluster = try await SavedCluster(adding: agentless, ipmi: true)
        try await cluster.setUp(on: "ab", agentless: agentless)
        #expect(try cluster.hosts() == hosts)
    }

    @Test func anOfflineNodeCatchesUpWithOneRun() async throws {
        let cluster = try await SavedCluster(adding: "c", ipmi: true)
        try await cluster.file.shell("settle -d node-c")
        #expect(try await cluster.setUp(on: "ab", agentless: "c").awaited == [])
        try await cluster.file.shell("settle -u node-c")
        try await cluster.setUp(on: "c")
        #expect(try cluster.hosts() == "a:bc b:ac c:ab")
    }

    @Test func aWrongBMCNeverBecomesADevice() async throws {
        let cluster = try await SavedCluster(adding: "c")
        try await cluster.setUp(on: "a", wrong: "c")
        let error = await #expect(throws: OperationsError.self) { try await cluster.setUp(on: "c") }
        #expect(error?.description.contains("run setup on node-a") == true)
        #expect(try await cluster.setUp(on: "bc").awaited == ["node-a"])
        #expect(try cluster.hosts() == "a:bc b:ac c:b")
    }

    @Test func theDeviceOfARemoteNodeIsNotStale() async throws {
        let devices = ["far", "gone"].map { SavedPair.device("f-\($0)", "fence_forewarn", ["pcmk_host_list": $0]) }
        let file = try await SavedPair(SavedPair.service + devices.joined())
        try await file.shell(#"add resources "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>""#)
        let departed = DepartedNodes(try file.read())
        #expect(departed.names == ["gone"] && departed.devices.map(\.isRemovable) == [false])
    }
}
