import AgentAPI
import HealthModel
import HealthPolicy
import Testing

@testable import Cluster
@testable import Operations

/// Doctor, setup and the planner on small clusters of common layouts. They need no recorded data.
@Suite struct TypicalClusterTests {
    private static let hana = """
        add resources "<clone id='hdb'>$(rsc hana suse:SAPHana SID=PRD)</clone>"; meta hdb promotable true
        attr 1 master-hana 150 m; attr 2 master-hana 100 m
        attr 1 hana_prd_sync_state PRIM s; attr 2 hana_prd_sync_state SOK s
        add constraints "<rsc_colocation id='c' rsc='svc' with-rsc='hdb' with-rsc-role='Promoted' score='2000'/>"

        """
    private static let layouts = [
        "web": #"add resources "<group id='web'>$(rsc ip heartbeat:IPaddr2)$(rsc www heartbeat:nginx)</group>""#,
        "drbd": "drbd; new fs heartbeat:Filesystem device=/dev/drbd0; follow fs Promoted; after fs promote",
        "gateway": """
        add resources "<clone id='pings'>$(rsc ping pacemaker:ping host_list=192.0.2.254)</clone>"
        attr 1 pingd 500 p; attr 2 pingd 500 p; crm_attribute -t rsc_defaults -n resource-stickiness -v 50
        add constraints "<rsc_location id='reachable' rsc='svc'><rule id='r' score-attribute='pingd'>
          <expression id='x' attribute='pingd' operation='defined'/></rule></rsc_location>"
        """,
        "hana": hana,
        "quorum node": "third",
    ]

    private func cluster(_ script: String) async throws -> SavedPair {
        let pair = try SavedPair(document: await SavedPair.correct.value)
        try await pair.shell(ClusterKindTests.prelude + script + "\nsettle; settle")
        return pair
    }

    // MARK: - Doctor and the planner

    @Test(arguments: layouts.keys.sorted()) func aHealthyClusterFailsOverAndSetupMovesNothing(name: String) async throws
    {
        let pair = try await cluster(#require(Self.layouts[name]))
        let (report, trial) = (try await pair.doctor(), PlacementTrial(pair: pair))
        #expect(report.crashRecovery == .ready, "\(report.results.problems)")
        try await pair.expectSoundAdvice()
        let outlook = try await trial.outlook()
        #expect(outlook.route == (name == "hana" ? .standby : .direct), "\(outlook.evidence)")
        try await trial.expectSetupAndUndoToMoveNothing()
    }

    @Test func theListOfActionsAgreesWithTheirExecution() async throws {
        #expect(try await PlacementTrial(pair: cluster(#require(Self.layouts["web"]))).compareListedActions("web"))
    }

    @Test func aDatabaseThatIsOutOfSyncFailsDoctor() async throws {
        let report = try await cluster(Self.hana + "attr 2 hana_prd_sync_state SFAIL s").doctor()
        #expect(report.results.problems == ["fail replication hdb", "warn monitor hana"])
    }

    @Test func aPinnedPrimaryBlocksTheEvacuationAndIsNamed() async throws {
        let pin = """
            add constraints "<rsc_location id='only-here' rsc='hdb' role='Promoted' node='node-b' score='-INFINITY'/>"
            """
        let outlook = try await PlacementTrial(pair: cluster(Self.hana + pin)).outlook()
        #expect(outlook.route == .blocked && outlook.evidence.contains("only-here"), "\(outlook.evidence)")
    }

    @Test(arguments: [false, true]) func nodeHealthOfAnEarlierSetupIsReverted(byUndo: Bool) async throws {
        try await PlacementTrial(pair: cluster(#require(Self.layouts["gateway"])))
            .expectAnEarlierSetupToBeReverted(byUndo: byUndo)
    }

    @Test(arguments: ["reboot", "forever"]) func anEvacuationByNodeHealthIsNotConvertedAway(lifetime: String)
        async throws
    {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.shell("node_health")
        if lifetime == "reboot" {
            try pair.set("#health-forewarn", "-60000", on: "node-b")
        } else {
            try await pair.shell("crm_attribute -N node-b -n '#health-forewarn' --update=-60000")
        }
        let error = await #expect(throws: OperationsError.self) {
            try await PlacementCleanup.provenConversion(of: pair.read(), runner: pair)
        }
        let text = error.map { "\($0)" } ?? ""
        #expect(text.hasPrefix("node-b is evacuated") && text.hasSuffix("-n '#health-forewarn' -l \(lifetime) -D"))
    }

    // MARK: - Setup

    private func setUp(agent: String, _ options: [String: String] = [:]) async throws -> (SavedPair, SetupPlan) {
        let devices = ["a": "192.0.2.1", "b": "192.0.2.2"].sorted(by: <).map {
            SavedPair.device("bmc-\($0)", agent, options.merging(["ip": $1, "pcmk_host_list": "node-\($0)"]) { $1 })
        }
        let pair = try await SavedPair(SavedPair.service + devices.joined())
        return (pair, try await pair.setUp(on: "a", converts: false))
    }

    @Test func aRebootTimeoutIsCarriedToThePowerOff() async throws {
        let (pair, _) = try await setUp(agent: "fence_ipmilan", ["pcmk_reboot_timeout": "300s"])
        let fencing = FencingConfiguration(try pair.read())
        #expect(fencing.action == "off" && fencing.devices.map { $0.text("pcmk_off_timeout") } == ["300s", "300s"])
    }

    @Test func aVendorsNameForIPMIIsBannedFromItsTargetAndConverted() async throws {
        let (pair, plan) = try await setUp(agent: "fence_ilo5")
        #expect(plan.draft.steps.contains("bmc-a: ban from node-a"))
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        #expect(FencingConfiguration(try pair.read()).devices.map(\.type) == ["fence_forewarn", "fence_forewarn"])
    }

    @Test func aDeviceThatUnfencesKeepsItsOptions() async throws {
        let pair = try await cluster(
            "no_devices; new san stonith:fence_scsi 'pcmk_host_list=node-a node-b'; meta san provides unfencing")
        let before = FencingConfiguration(try pair.read()).devices.map(\.options)
        try await pair.setUp(on: "a", converts: false)
        #expect(FencingConfiguration(try pair.read()).devices.map(\.options) == before)
    }
}
