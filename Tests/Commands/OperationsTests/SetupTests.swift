import AgentConfiguration
import Cluster
import HealthModel
import LinuxAccess
import PowerControl
import Testing

@testable import Operations

/// Plans, proofs and patches against Pacemaker's own tools. The lab's setup drills add BMCs and prompts.
@Suite struct SetupTests {
    static let seventeenNodes: String = (1...17).map { "[nodes.n\($0)]\n" }.joined()

    private func stock(_ type: String = "fence_ipmilan") -> String {
        SavedPair.service
            + ["a", "b"].map {
                SavedPair.device(
                    "ipmi-\($0)", type,
                    [
                        "ipaddr": $0 == "a" ? "192.0.2.1" : "192.0.2.2", "passwd": "s3&amp;cret",
                        "pcmk_host_list": "node-\($0)", "method": "cycle", "pcmk_delay_base": "node-a:2s; node-b:2s",
                    ])
            }.joined()
    }

    private func undo(_ pair: SavedPair) async throws -> [String] {
        var draft = CIBDraft(try pair.read())
        let kept = try draft.undo()
        try await ClusterAccess(runner: pair).change(from: pair.read(), to: draft.tree)
        return kept
    }

    private func expectRefusal(_ words: String, _ body: () async throws -> Void) async {
        let error = await #expect(throws: (any Error).self) { try await body() }
        #expect(error.map { "\($0)" }?.contains(words) == true, "\(String(describing: error))")
    }

    @Test(arguments: ["fence_ipmilan", "fence_redfish", nil])
    func twoRunsProtectAPairAndUndoRestoresIt(type: String?) async throws {
        let pair = try await SavedPair(type.map(stock) ?? SavedPair.service + SavedPair.bundle)
        let original = try pair.configuration()
        let first = try await pair.setUp(on: "a")
        #expect(try first.deferred.count == 2 && !pair.configuration().contains("fence_forewarn"))
        #expect(try pair.read().options["stonith-enabled"] == "false")
        #expect(try await pair.setUp(on: "a").draft.steps == [])
        let second = try await pair.setUp(on: "b")
        #expect(second.deferred == [] && !(first.draft.steps + second.draft.steps).joined().contains("cret"))
        #expect(try await pair.doctor().results.problems == ["warn second-level node-a", "warn second-level node-b"])
        let devices = ConfiguredDevice.devices(in: try pair.read().tree)
        #expect(devices.map(\.type) == ["fence_forewarn", "fence_forewarn"])
        #expect(devices.allSatisfy { ($0.text("transport") == "redfish") == (type == "fence_redfish") })
        #expect(try await pair.setUp(on: "a").draft.steps == [])
        #expect(try await undo(pair) == [] && pair.configuration() == original)
        try await pair.shell("grep -q 'a remark' cib.xml")
    }

    @Test func aMeasurementShortensTheDelaysAndUndoKeepsTheOperatorsChanges() async throws {
        let pair = try await SavedPair(stock())
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        #expect(try FencingConfiguration(pair.read()).devices.map(\.agentDelay) == [.seconds(28), .seconds(14)])
        try await pair.shell(
            "for n in a b; do crm_resource -r ipmi-$n --meta -p forewarn-power-off-ms -v 130; done; "
                + "crm_attribute -n stonith-action -v reboot")
        try await pair.setUp(on: "a")
        #expect(try FencingConfiguration(pair.read()).devices.map(\.agentDelay) == [.seconds(10), .seconds(5)])
        try await pair.shell("crm_resource -r ipmi-a -p password_file -v /p")
        await expectRefusal("does not support") { _ = try await undo(pair) }
        try await pair.shell("crm_resource -r ipmi-a -d password_file")
        #expect(try await undo(pair).count == 1)
        #expect(try pair.read().options == ["stonith-enabled": "false", "stonith-action": "reboot"])
    }

    @Test(arguments: ["crm_attribute -n stonith-action -v reboot", "crm_attribute -n stonith-action -D"])
    func aRerunKeepsTheOperatorsFencingAction(choice: String) async throws {
        let pair = try await SavedPair(stock())
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        try await pair.shell(choice)
        let plan = try await pair.setUp(on: "a")
        #expect(
            FencingConfiguration(try pair.read()).action == "reboot"
                && plan.notes.contains { $0.contains("stays reboot") })
        #expect(try await pair.doctor().ready)
    }

    @Test func redfishGetsTimeoutsThatCoverTheDelaysAndTheAgent() async throws {
        let pair = try await SavedPair(stock("fence_redfish"))
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        let fencing = FencingConfiguration(try pair.read())
        let options = ["transport": "redfish"]
        #expect(fencing.timeout > .seconds(27) + FenceDevice.timeLimit(ofAction: "off", options: options))
        let monitor = try #require(fencing.devices[0].text("pcmk_monitor_timeout").flatMap(ClusterTime.duration))
        #expect(monitor > FenceDevice.timeLimit(ofAction: "monitor", options: options))
    }

    @Test(arguments: [
        ("crm_resource -r fence-node-a -p power_wait -v 4", ["fence-node-a"]),
        ("crm_resource -r fence-node-a -p ip -v 192.0.2.9", ["fence-node-a"]),
        (#"cibadmin -M -X '<op id="fence-node-a-monitor" interval="120s"/>'"#, ["fence-node-a"]),
        ("crm_resource -r fence-node-a --meta -p forewarn-power-off-ms -v 130", []),
    ])
    func undoKeepsACreatedDeviceWholeIfItWasEdited(edit: String, expected: [String]) async throws {
        let pair = try await SavedPair(SavedPair.service)
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        try await pair.shell(edit)
        let device = try pair.read().primitives.filter { expected.contains($0.id) }.map(\.element.serialised)
        #expect(try await undo(pair) == expected)
        #expect(try pair.read().primitives.filter { $0.agent.isFenceDevice }.map(\.element.serialised) == device)
        #expect(try pair.configuration().contains("fence-node-a-place") == !expected.isEmpty)
    }

    @Test func undoKeepsAMonitorAndABanThatWereEdited() async throws {
        let pair = try await SavedPair(stock())
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        try await pair.shell(
            #"cibadmin -M -X '<op id="ipmi-a-monitor" timeout="90s"/>'; cibadmin -M -X '<rsc_location id="ipmi-b-place" score="-5"/>'"#
        )
        #expect(try await undo(pair).sorted() == ["ipmi-a-monitor", "ipmi-b-place"])
        #expect(try !pair.configuration().contains("ipmi-b-monitor"))
    }

    @Test func aConfiguredPairNeedsNothingAndConversionIsOnlyOffered() async throws {
        #expect(try await SavedPair(document: SavedPair.correct.value).setUp(on: "a").draft.steps == [])
        let plan = try await SavedPair(stock()).setUp(on: "a", converts: false)
        #expect(plan.deferred == [] && plan.notes.count { $0.contains("--convert") } == 2)
    }

    @Test func aWrongBMCNeverBecomesADevice() async throws {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.setUp(on: "a", bmcOf: "c")
        await expectRefusal("another server") { try await pair.setUp(on: "b") }
        await expectRefusal("share one BMC") { try await pair.setUp(on: "b", bmcOf: "c", unproven: true) }
        #expect(try await pair.setUp(on: "b", unproven: true).deferred == [])
    }

    @Test func aCheckIsVoidAfterTheDeviceWasChanged() async throws {
        let pair = try await SavedPair(stock())
        try await pair.setUp(on: "a")
        try await pair.shell("crm_resource -r ipmi-b -p ipaddr -v 192.0.2.9; settle")
        #expect(try await pair.setUp(on: "b").deferred == ["convert ipmi-b to fence_forewarn"])
    }

    @Test(arguments: [
        ("would move svc", "crm_attribute -N node-a -n '#health-smart' -v red"),
        (
            "would move svc",
            "crm_attribute -N node-a -n '#health-smart' -v red; crm_attribute -n maintenance-mode -v on"
        ),
        ("no longer fail over", "crm_attribute -N node-b -n '#health-smart' --update=-INFINITY"),
        (
            "would move svc",
            "crm_attribute -N node-a -n '#health-smart' -v red; crm_resource -r svc -m -p is-managed -v no"
        ),
        (
            "would move svc",
            "crm_attribute -N node-a -n '#health-smart' -v red; crm_attribute -N node-a -n maintenance -v on"
        ),
        ("about to stop svc", "crm_resource -r svc --meta -p target-role -v Stopped"),
        ("node-b is not online", "settle --node-down node-b"),
        (
            "would start svc",
            #"for n in a b; do add constraints "<rsc_location id='$n' rsc='svc' node='node-$n' score='-50'/>"; done; settle"#
        ),
    ])
    func aHarmfulPlanIsRefused(words: String, fault: String) async throws {
        let pair = try await SavedPair(stock())
        try await pair.shell(fault)
        guard !words.contains("about to"), !words.contains("online") else {
            return await expectRefusal(words) { try await pair.setUp(on: "a") }
        }
        // Setup's own plan is harmless here, so the proof is given the node health options.
        try await pair.setUp(on: "a")
        let before = try pair.read()
        try await pair.shell("node_health")
        await expectRefusal(words) {
            let proof = try ChangeProof(from: before, to: pair.read(), runner: pair)
            try await proof.requireNoDisruption()
            try await proof.requireFailover(of: ["node-a"])
        }
    }

    @Test func anOptInClusterGetsNoHealthOptions() async throws {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.shell("crm_attribute -n symmetric-cluster -v false")
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        #expect(try pair.read().options["node-health-base"] == nil)
        #expect(try await !pair.doctor().results.problems.contains { $0.contains(" fencing ") })
    }

    @Test func aConcurrentChangeIsNotOverwritten() async throws {
        let pair = try await SavedPair(SavedPair.service)
        let cib = try pair.read()
        var draft = CIBDraft(cib)
        draft.apply(ClusterSetting(.option, "stonith-action", "off"))
        try await pair.shell("crm_attribute -n stonith-action -v reboot")
        await expectRefusal("changed after") { try await ClusterAccess(runner: pair).change(from: cib, to: draft.tree) }
    }

    private func request(_ text: String, bmcs: [String] = []) throws -> SetupRequest {
        let file = try SavedPair(document: Array(text.utf8))
        defer { withExtendedLifetime(file) {} }
        return try SetupRequest(file: file.path, clusterName: nil, nodes: [], bmcs: bmcs, options: [])
    }

    @Test func theDocumentedFileIsReadAlsoAsWindowsSavesIt() throws {
        let text = try SavedPair.blocks("toml", of: "setup")
        let read = try request("\u{FEFF}" + text.replacing("\n", with: "\r\n"), bmcs: ["node-a=bmc-a"])
        #expect(read.bmcOptions(of: "node-b") == ["ip": "10.0.9.2", "username": "fence", "transport": "redfish"])
        #expect(read.bmcOptions(of: "node-a")["ip"] == "bmc-a" && read.pair.nodes["node-a"]?.addresses.count == 2)
    }

    @Test(arguments: [
        ("", "No node"), ("[nodes.a]\nadresses = []", "Did you mean addresses"), ("[nodes.a", "not valid TOML"),
        ("[nodes.a]\nbmc.passwd = 'x'", "Use password_file"), ("[nodes.a]\nbmc.ipp = 'x'", "no option ipp"),
        ("[nodes.a]\nbmc = 'x'", "as a table"), (seventeenNodes, "at most 16"),
        ("[nodes.a]\nbmc.password_file = 'x'", "absolute"), ("[nodes.a]\nbmc.ip = \"x\\naction=off\"", "line break"),
    ])
    func aBadFileIsExplained(text: String, words: String) async {
        await expectRefusal(words) { _ = try request(text) }
    }

    @Test func anExistingClusterIsNeverReplaced() {
        func obstacle(_ name: String, _ nodes: [String], isRunning: Bool = true) -> String {
            let list = nodes.map { "node {\nname: \($0)\nring0_addr: 127.0.0.1\n}\n" }.joined()
            let file = CorosyncSection("totem {\ncluster_name: \(name)\n}\nnodelist {\n\(list)}\n")
            return ClusterCreation.obstacle(in: file, wanted: ["a", "b"], isRunning: isRunning)?.description ?? ""
        }
        #expect(obstacle("debian", ["node1"]).contains("example cluster"))
        #expect(obstacle("erp", ["a", "c"]).contains("already in the cluster erp"))
        #expect(obstacle("pair", ["a", "b"], isRunning: false).contains("systemctl start pacemaker"))
        #expect(obstacle("pair", ["a", "b"]) == "")
    }
}
