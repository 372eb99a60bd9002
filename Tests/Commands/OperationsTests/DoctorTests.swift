import AgentAPI
import AgentConfiguration
import Cluster
import FoundationEssentials
import HealthModel
import HealthTestKit
import LinuxAccess
import TerminalText
import Testing

@testable import Operations

@Suite struct DoctorTests {
    private func correctPair() async throws -> SavedPair { try SavedPair(document: await SavedPair.correct.value) }

    @Test func aPairConfiguredByTheManualIsClean() async throws {
        let report = try await correctPair().doctor()
        #expect(report.results.problems == [] && report.exitCode(isStrict: true) == 0)
        #expect(report.results.contains { $0.text == "If node-a crashes, svc would fail over." })
    }

    static let repairable: [(String, String)] = [
        ("fail cluster-option stonith-enabled", "crm_attribute -n stonith-enabled -v false"),
        ("fail acl ", "crm_attribute -n enable-acl -v true"),
        ("fail cluster ", "crm_attribute -n maintenance-mode -v true"),
        ("fail node node-b", "crm_attribute -N node-b -n standby -v on"),
        ("fail crash node-a", "crm_resource --ban -r svc -N node-b"),
        (
            "warn cli-constraint cli-prefer-svc",
            #"add constraints '<rsc_location id="cli-prefer-svc" rsc="svc" node="node-a" score="INFINITY"/>'"#
        ),
        ("warn priority ", ClusterKindTests.prelude + "pacemaker_delays; crm_attribute -t rsc_defaults -n priority -D"),
        ("fail fencing-delays ", "crm_resource -r fence-node-b -d delay"),
        ("warn fence-test fence-node-a", "crm_resource -r fence-node-a -d pcmk_list_action"),
    ]

    @Test(arguments: repairable)
    func aSeededFaultIsFoundAndItsCommandRepairsIt(expected: String, fault: String) async throws {
        let pair = try await correctPair()
        try await pair.shell(fault)
        let report = try await pair.doctor()
        let found = try #require(report.results.first { [$0].problems == [expected] }, "\(report.results.problems)")
        #expect(report.exitCode(isStrict: false) == (found.status == .fail ? 1 : 0))
        try await pair.shell(found.commands.joined(separator: "\n"))
        #expect(try await !pair.doctor().results.problems.contains(expected))
    }

    static let others: [(String, String)] = [
        (
            "fail evacuation node-a",
            #"add constraints '<rsc_location id="pin" rsc="svc" node="node-b" score="-INFINITY"/>'"#
        ),
        ("fail evacuation node-a", "crm_resource -r svc --meta -p is-managed -v false"),
        ("fail node-health ", "node_health"),
        (
            "fail node-health node-b",
            "crm_attribute -n node-health-strategy -v migrate-on-red; crm_attribute -N node-b -n '#health-forewarn' --update=-500"
        ),
        ("fail node node-b", "settle --node-down node-b"),
        ("warn second-level node-a", #"cibadmin -D -X '<fencing-level id="l2a"/>'"#),
        ("warn enrolment fence-node-a", "crm_resource -r fence-node-a -d bmc_identity"),
        (
            "fail fencing node-a",
            #"cibadmin -D -X '<fencing-level id="l2a"/>'; settle -i fence-node-a_monitor_60000@node-b=1 -F fence-node-a_start_0@node-b=1"#
        ),
        ("fail fence-device node-a", "for r in pdu fence-node-a; do crm_resource -r $r -p pcmk_host_list -v x; done"),
        (
            "bundle-unguarded bu",
            #"crm_attribute -n node-health-strategy -v progressive; crm_attribute -n node-health-base -v 1000; add resources "\#(SavedPair.bundle)""#
        ),
        (
            "migration-unsafe vm",
            """
            add resources '<primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain"/>'
            crm_resource -r vm --meta -p allow-migrate -v true; settle
            """
        ),
        (
            "fail replication data",
            """
            add resources '<clone id="data"><primitive id="drbd" class="ocf" provider="linbit" type="drbd"/></clone>'
            crm_resource -r data --meta -p promotable -v true
            crm_attribute -N node-a -n master-drbd -v 10000; crm_attribute -N node-b -n master-drbd -v 5; settle
            """
        ),
    ]

    @Test(arguments: others) func aSeededFaultIsFound(expected: String, fault: String) async throws {
        let pair = try await correctPair()
        try await pair.shell(fault)
        let problems = try await pair.doctor().results.problems
        #expect(problems.contains { $0.hasSuffix(expected) }, "\(problems)")
    }

    @Test(arguments: [("pin", "NOT READY"), ("drbd-fence-by-handler-r0", "NOT READY")])
    func aBannedWorkloadShowsInTheHeadline(id: String, headline: String) async throws {
        let pair = try await correctPair()
        try await pair.shell(
            #"add constraints '<rsc_location id="\#(id)" rsc="svc" node="node-b" score="-INFINITY"/>'"#)
        #expect(try await pair.doctor().lines(on: .plain).first?.hasPrefix(headline) == true)
    }

    @Test func aResourceThatIsNotCriticalMayBePinned() async throws {
        let pair = try await correctPair()
        try await pair.shell(
            #"""
            add constraints '<rsc_location id="pin" rsc="svc" node="node-b" score="-INFINITY"/>'
            crm_resource -r svc --meta -p critical -v false
            """#)
        let report = try await pair.doctor()
        #expect(report.results.problems == [])
        #expect(report.results.contains { $0.text.contains("svc is configured not to fail over") })
    }

    @Test func aFailedLiveTestOverridesTheRecordedMonitor() async throws {
        let pair = try await correctPair()
        let view = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "node-a")
        let way = FencingTest.Way(device: "fence-node-b", level: nil, failure: "wrong password")
        let test = FencingTest(target: "node-b", testedAt: view.observedAt, ways: [way])
        let examination = ClusterExamination(
            survival: SurvivalCheck(try pair.read()), runner: pair, isLive: true, tests: [test])
        #expect(try await examination.diagnoses().problems == ["fail fencing node-b"])
    }

    @Test func aHoldPausesOnlyTheEvacuation() {
        let hold = Check("readiness", affects: .evacuation, isPlanned: true, "a is on hold")
        let report = DoctorReport([hold])
        #expect(report.exitCode(isStrict: false) == 0)
        #expect(
            report.lines(on: .plain).prefix(2) == [
                "PARTLY READY: evacuation is paused (failures: 0, warnings: 1)",
                "Crash recovery: ready. Evacuation: paused.",
            ])
    }

    @Test func aCIBWithoutStatusIsNeverReadyAndACutOneIsRefused() async throws {
        let pair = try await correctPair()
        try await pair.shell("sed -i '/<status/,/<.status/d' cib.xml")
        #expect(try await pair.doctor().exitCode(isStrict: false) == 3)
        try await pair.shell("truncate -s 900 cib.xml")
        await #expect(throws: OperationsError.self) { try await pair.doctor() }
    }

    @Test func corosyncNeedsTwoRingsAndAQuorumRule() {
        let node = "node {\nring0_addr: a\nring1_addr: b\n}\n"
        let text = "nodelist {\n\(node)\(node)}\nquorum {\ntwo_node: 1\n}\n"
        func problems(_ text: String) -> [String] { HostCheck.corosync(CorosyncSection(text)).problems }
        #expect(problems(text) == [] && problems(text.replacing("\n", with: " \r\n")) == [])
        #expect(problems(text.replacing("ring1", with: "# ring1")) == ["warn single-ring "])
        #expect(problems(text.replacing("two_node: 1", with: "")) == ["fail quorum "])
        #expect(problems(text.replacing("two_node: 1", with: "device {\n}")) == [])
    }

    @Test func versionsAndModesMustAgree() {
        var own = PeerStatement(
            boot: "b", seq: 1, health: .green, score: 100, mode: "act", rung: .observe, intent: nil, powerOff: nil)
        (own.release, own.version) = ("0.1.0", "0.2.0")
        var (older, passive) = (own, own)
        older.version = nil
        passive.mode = "shadow"
        let found = [own, older, passive].map { HostCheck.agreement(["a": own, "b": $0], path: "").problems }
        #expect(found == [[], ["warn version "], ["warn mode "]])
    }

    @Test func aMissingDaemonAndAMissingChannelAreFound() async throws {
        let file = try SavedPair(document: Array("version = 1\n".utf8))
        let doctor = PairDoctor(on: LocalNode(), socket: file.directory + "/none", configurationPath: file.path)
        #expect(await doctor.agent().diagnoses.problems == ["fail agent ", "warn notification "])
        try await file.shell(#"printf '[[channel]]\ntype = "webhook"\nurl = "http://127.0.0.1/"\n' >>cib.xml"#)
        #expect(await doctor.agent().diagnoses.problems == ["fail agent "])
    }

    @Test func unmonitoredHardwareAndTheDaemonsObstaclesAreFound() throws {
        let assessment = """
            {"complete": false, "senses": [{"probe": "bmc", "freshness": "failed", "readings": 0},
              {"probe": "nic", "freshness": "fresh", "readings": 2}],
             "findings": [{"id": "x", "rule": "raid.unmonitored", "component": "PERC", "kind": "controller",
              "severity": "degraded", "confidence": "confirmed", "scope": "node", "consequence": "none", "penalty": 5,
              "latched": false, "firstSeenMilliseconds": 0, "lastSeenMilliseconds": 0, "evidence": [], "advice": ""}]}
            """
        let status = StatusDocument(
            node: "a", mode: "act", health: .unknown, score: nil, rung: .observe, wanted: .observe, peer: [],
            assessment: try JSONDecoder().decode(AssessmentDocument.self, from: Data(assessment.utf8)),
            cluster: ClusterDocument(unreachable: "no actuator"), fencing: [],
            decision: DecisionDocument(
                step: "none", reason: "", wanted: .observe, held: .observe, causes: [], gate: [], ageMilliseconds: 0,
                recheckMilliseconds: nil, underWay: nil), alarms: [])
        #expect(
            Set(HostCheck.agent(status).problems) == [
                "warn unmonitored bmc", "warn unmonitored PERC", "fail readiness ",
            ])
    }
}
