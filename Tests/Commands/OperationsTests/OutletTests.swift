import AgentConfiguration
import Cluster
import HealthModel
import LinuxAccess
import PowerControl
import Testing

@testable import Operations

@Suite struct OutletPlanTests {
    private let places: [String] = [
        "node-a=192.0.2.8:1", "node-a=192.0.2.9:1", "node-b=192.0.2.8:2", "node-b=192.0.2.9:2",
    ]

    @Test func outletsBecomeTheSecondLevelAndAreUndone() async throws {
        let pair: SavedPair = try await .enrolled()
        try await pair.shell("umask 077; echo hidden >community")
        let steps: [String] = try await pair.rerun {
            $0.outlets = try OutletRequest(places, ["community_file=\(pair.directory)/community"]).outlets
        }
        #expect(try pair.levels() == "fence-node-a outlet-node-a-1+outlet-node-a-2")
        #expect(steps.contains("fence-node-a: set contact_timeout=3"))
        #expect(try !pair.configuration().contains("pcmk_action_limit"), "parallel actions crash the fencer of 2.1.5")
        #expect(try !"\(steps) \(pair.read().options)".contains("hidden"))
        #expect(try await pair.doctor().results.problems == [])
        #expect(try await pair.rerun { _ in } == [])
        try await pair.rerun { $0.outlets = try OutletRequest(["node-a=192.0.2.8:5", places[1]]).outlets }
        #expect(try Outlet.levels(of: "node-a", in: pair.fencing()).map { $0.map(\.plug) } == [["5", "1"]])
        try await PlacementCleanup(undoing: pair.read()).apply(to: ClusterAccess(runner: pair))
        #expect(try pair.fencing().devices.isEmpty)
        #expect(try !pair.configuration().contains("topology"))
    }

    @Test func delaysCoverTheWayThroughTheOutlets() async throws {
        let pair: SavedPair = try await .enrolled()
        try await pair.shell("for n in a b; do crm_resource -r fence-node-$n -m -p forewarn-power-off-ms -v 500; done")
        try await pair.rerun { _ in }
        #expect(try pair.fencing().devices.map(\.agentDelay).max() == .seconds(10))
        try await pair.rerun { $0.outlets = try OutletRequest(places).outlets }
        #expect(try pair.fencing().devices.map(\.agentDelay).max() == .seconds(20))
        try await pair.shell("cibadmin -D -X '<fencing-level id=\"level-node-a-2\"/>'")
        #expect(try await pair.rerun { _ in }.contains("fence-node-a: contact_timeout: remove"))
    }

    @Test func anEditedOutletIsCheckedAndKeepsItsLevel() async throws {
        let pair: SavedPair = try await .enrolled()
        try await pair.rerun { $0.outlets = try OutletRequest(places).outlets }
        try await pair.shell(
            "crm_resource -r outlet-node-b-1 -p plug -v 01; crm_resource -r outlet-node-b-1 -p ipport -v 161")
        #expect(try SurvivalCheck(pair.read()).allRows.problems == ["fail outlets node-a", "fail outlets node-b"])
        await expectError("unsafe without") { try PlacementCleanup(undoing: pair.read()) }
        try await pair.shell("crm_resource -r outlet-node-b-1 -p plug -v 3,4")
        #expect(try SurvivalCheck(pair.read()).allRows.problems == ["warn outlets node-b"])
    }

    @Test func otherDevicesKeepALevel() async throws {
        let pair: SavedPair = try await .enrolled()
        try await pair.shell(
            "add resources \"\(SavedPair.device("vm", "fence_virsh", ["pcmk_host_list": "node-a"]))\"; settle")
        try await pair.rerun { $0.outlets = try OutletRequest([places[0]]).outlets }
        #expect(try pair.levels() == "fence-node-a vm outlet-node-a-1")
        try await pair.shell(
            "add fencing-topology \"<fencing-level id='p' target-pattern='b' index='1' devices='fence-node-b'/>\"")
        await expectError("pattern") { try await pair.rerun { $0.outlets = try OutletRequest([places[2]]).outlets } }
    }

    @Test func aRemovedNodeTakesItsOutletsAlong() async throws {
        let cluster: SavedCluster = try await SavedCluster(adding: "c")
        try await cluster.setUp(on: "abc")
        try await cluster.file.rerun { $0.outlets = try OutletRequest(places + ["node-c=192.0.2.8:3"]).outlets }
        #expect(try cluster.file.levels(of: "node-c") == "fence-node-c outlet-node-c-1")
        #expect(try await cluster.doctor().problems == [])
        try await cluster.remove("c")
        try await cluster.setUp(on: "a")
        #expect(try !cluster.file.configuration().contains("outlet-node-c"))
    }

    @Test func flagsReplaceANodesOutletsInTheFile() throws {
        let text: String =
            "sbd='watchdog'\nquorum_device='q'\noutlets.agent='fence_wti'\nnodes.a.outlets=['x:1','y:1']\nnodes.b.outlets='x:2'"
        let file: SavedPair = try SavedPair(document: Array(text.utf8))
        var request: SetupRequest = try SetupRequest(
            file: file.path, clusterName: nil, nodes: [], bmcs: [], options: [])
        try request.add(outlets: ["b=x:3"], agent: nil, options: [], sbd: nil, quorumDevice: nil)
        #expect(request.outlets.outlets.map(\.plug) == ["1", "1", "3"])
        #expect(
            [request.outlets.outlets[0].agent, request.pair.sbd, request.pair.quorumDevice] == [
                "fence_wti", "watchdog", "q",
            ])
    }

    @Test func badRequestsAreRefused() async throws {
        for place in ["strip", "strip:", ":1", "strip:1,2", "strip:161:1", "::1:2"] {
            await expectError("not one outlet") { try OutletRequest(["a=\(place)"]) }
        }
        for option in ["passwd=x", "snmp-priv-passwd=x", "community=x"] {
            await expectError("secret") { try OutletRequest(places, [option]) }
        }
        await expectError("chooses plug") { try OutletRequest(places, ["port=161"]) }
        let single: OutletRequest = try OutletRequest(["a=[::1]:2"])
        await expectError("only 1 outlet") { try single.requireOneForEachSupply(isUnproven: true) { _ in 2 } }
        await expectError("--unproven") {
            try single.requireOneForEachSupply(isUnproven: false) { _ in throw OperationsError("") }
        }
    }
}

/// With the real fence_apc_snmp.
@Suite struct OutletAgentTests {
    @Test func setupAndDoctorRefuseAMissingOutlet() async throws {
        let pair: SavedPair = try await .enrolled()
        try await PowerStrip.with { strip in
            try await strip.request([1, 2]).verify(in: pair.fencing())
            await expectError("reads OFF") { try await strip.request([9]).verify(in: pair.fencing()) }
            await expectError("twice") { try await strip.request([1, 1]).verify(in: pair.fencing()) }
            await expectError("no option iport") {
                try await strip.request([1], ["iport=1"]).verify(in: pair.fencing())
            }
            try await pair.rerun { $0.outlets = try strip.request([9]).outlets }
            let rows: [Check] = await OutletCheck(fencing: try pair.fencing()).liveDiagnoses(
                of: try pair.read().onlineMembers, from: "node-b"
            ) { _ in 2 }
            #expect(rows.problems == ["fail outlets node-a", "fail outlets node-a"])
            await expectError("not drained") {
                try await CablingTest.outlets(
                    of: "node-a", in: pair.read(),
                    view: SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: ""))
            }
        }
    }

    @Test(arguments: [
        "community_file=@/community",
        "snmp_version=3 username=fence snmp_auth_prot=SHA snmp_priv_prot=AES password_script=@/auth snmp_priv_passwd_script=@/priv",
    ])
    func i8NoSecretReachesTheArgumentsOfTheSNMPTools(options: String) async throws {
        try await PowerStrip.with { strip in
            let files = """
                umask 077; cd \(strip.directory); echo hidden >community
                printf '%s\\n' '#!/bin/sh' 'echo an auth word' >auth; printf '%s\\n' '#!/bin/sh' "echo \\"a#priv'word\\"" >priv
                printf '%s\\n' '#!/bin/sh' 'echo "$@" >>\(strip.directory)/arguments; exec snmpset "$@"' >set; chmod +x auth priv set
                """
            try #require(await SystemProgram.run(["sh", "-c", files], deadline: .seconds(30)).succeeded)
            let given = (options + " snmpset_path=@/set").replacing("@", with: strip.directory).split(separator: " ")
                .map(String.init)
            let planned = try strip.request([1], given).outlets[0]
            #expect(!SNMPSecrets.areExposed(by: planned))
            let repository = String(#filePath.dropLast("Tests/Commands/OperationsTests/OutletTests.swift".count))
            let options = planned.options.mapValues {
                $0.replacing("/usr/lib/forewarn/", with: repository + "integrations/pacemaker/")
            }
            try await Outlet(node: "node-a", agent: planned.agent, options: options).turn(on: false)
            #expect(strip.off == [1])
            let seen =
                try String(decoding: KernelFile.read(strip.directory + "/arguments"), as: UTF8.self) + "\(options)"
            for secret in ["hidden", "an auth word", "a#priv"] { #expect(!seen.contains(secret)) }
        }
    }

    /// Outlets 1 and 2 feed node-a, 3 and 4 node-b.
    private func cabling(_ strip: PowerStrip, _ plugs: [Int], _ options: [String] = []) throws -> CablingTest {
        func supplies(_ node: String) -> PowerSupplies {
            let own: [Int] = node == "node-a" ? [1, 2] : [3, 4]
            return PowerSupplies(count: 2, lost: Set(strip.off.filter(own.contains).map { "\($0)" }))
        }
        return CablingTest(
            node: "node-a", outlets: try strip.request(plugs, options).outlets, others: ["node-b"], supplies: supplies,
            tell: { _ in }, patience: .zero)
    }

    @Test func cablingIsProvedAndPowerAlwaysReturns() async throws {
        try await PowerStrip.with { strip in
            try await cabling(strip, [1, 2]).run()
            await expectError("feeds node-b") { try await cabling(strip, [3, 2]).run() }
            await expectError("no lost input") { try await cabling(strip, [5, 2]).run() }
            await expectError("cannot switch off") { try await cabling(strip, [1, 2], ["community=public"]).run() }
            var interrupted: CablingTest = try cabling(strip, [1, 2])
            interrupted.isInterrupted = { !strip.off.isEmpty }
            await expectError("interrupted") { try await interrupted.run() }
            #expect(strip.off == [])
        }
    }

    @Test func nothingIsSwitchedWhileAnotherNodeLacksRedundancy() async throws {
        try await PowerStrip.with { strip in
            try await strip.request([4]).outlets[0].turn(on: false)
            await expectError("node-b has no redundant power") { try await cabling(strip, [3, 2]).run() }
        }
    }
}
