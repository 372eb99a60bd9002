import AgentAPI
import HealthModel
import Testing

@testable import Operations

@Suite struct DriveSelfTestsTests {
    private let drive = SensorsDocument.Entry(
        id: "wwn-1", name: "sda, sdc (M)", kind: .drive, probe: "disk", verdict: "healthy")

    /// - Returns: the result, and the first argument of each call of smartctl.
    private func run(obstacles: [String?] = [], answers: [String]) async -> (passed: Bool, calls: [String]) {
        var (obstacles, answers, calls) = (obstacles[...], answers[...], [String]())
        let world = DriveSelfTests.World(
            smartctl: {
                #expect($0.last == "/dev/sda")
                calls.append($0[0])
                return Array((answers.popFirst() ?? "").utf8)
            }, obstacle: { obstacles.popFirst() ?? nil }, pause: {}, say: { _ in })
        return (await DriveSelfTests(kind: .long, world: world).test(drive), calls)
    }

    @Test(arguments: [
        (#"{"ata_smart_data":{"self_test":{"status":{"value":N}}}}"#, "249", "121"),
        (#"{"scsi_self_test_0":{"result":{"value":N}}}"#, "15", "7"),
    ])
    func aRebuildDelaysATestAndAbortsOne(log: String, running: String, failed: String) async {
        let (begun, state) = ("Testing has begun.", { (value: String) in log.replacing("N", with: value) })
        let result = await run(
            obstacles: ["rebuild", nil, "move", "move"],
            answers: [begun, state(running), "", begun, state(running), state("0")])
        #expect(
            result.passed && result.calls == ["--test=long", "--json", "--abort", "--test=long", "--json", "--json"])
        #expect(await run(answers: [begun, state(failed)]).passed == false)
    }

    @Test(arguments: [("Completed                ", true), ("Completed, segment failed", false)])
    func anOlderSmartctlHasASCSILogOnlyAsText(status: String, passes: Bool) async {
        let rows = ["Self test in progress ...", status].flatMap {
            ["{}", "Num\n# 1  Background long   \($0)   -   4821   - [-   -    -]\n"]
        }
        let result = await run(answers: ["Self Test has begun"] + rows)
        #expect(result.passed == passes && result.calls.count == 5)
    }

    @Test func onlyAFinishedTestPasses() async {
        let nvme =
            #"{"nvme_self_test_log":{"current_self_test_operation":{"value":N},"table":[{"self_test_result":{"value":0}}]}}"#
        let result = await run(answers: ["Self-test has begun"] + ["2", "0"].map { nvme.replacing("N", with: $0) })
        #expect(result.passed && result.calls.count == 3)
        #expect(await run(answers: ["NVMe device successfully opened"]) == (false, ["--test=long"]))
        #expect(
            await run(answers: ["Testing has begun.", "{"]) == (
                false, ["--test=long", "--json", "--log=selftest", "--abort"]
            ))
        #expect(await run(obstacles: Array(repeating: "rebuild", count: 6000), answers: []) == (false, []))
    }

    @Test func rebuildsAndMovesAreObstacles() {
        var status = StatusDocument(
            node: "a", mode: "act", health: .green, score: 100, rung: .observe, wanted: .observe, peer: [],
            assessment: AssessmentDocument(complete: true, findings: [], senses: []),
            cluster: ClusterDocument(unreachable: ""), fencing: [],
            decision: DecisionDocument(
                step: "wait", reason: "", wanted: .observe, held: .observe, causes: [], gate: [], ageMilliseconds: 0,
                recheckMilliseconds: nil, underWay: nil),
            alarms: [])
        var sensors = SensorsDocument(node: "a", components: [drive])
        #expect(DriveSelfTests.obstacle(status, sensors) == nil)
        status.cluster.transition = .active
        #expect(DriveSelfTests.obstacle(status, sensors) == "services are moving")
        sensors.components.append(
            .init(id: "1", name: "md0", kind: .array, probe: "disk", verdict: "warning", states: ["array-rebuilding"]))
        #expect(DriveSelfTests.obstacle(status, sensors) == "md0 is degraded or rebuilding")
        sensors.components[0].part = Part(location: "/dev/bus/0 megaraid,8")
        #expect(sensors.components.map(DriveSelfTests.device) == [["--device=megaraid,8", "/dev/bus/0"], nil])
    }
}
