import Cluster
import HealthModel
import Synchronization
import Testing

/// Trying to switch a node off without doing it. The exit codes are those of stonith_admin(8) 2.1.5.
@Suite struct FencingTesterTests {
    private func tester(_ runner: ScriptedRunner, clock: ActuatorClock = Fixture.clock) -> FencingTester {
        FencingTester(runner: runner, clock: clock, timeoutSeconds: 20, hasQuorumDevice: true)
    }

    private func query(_ device: String) -> [String] { ["stonith_admin", "--query", device, "--timeout", "20"] }

    @Test func everyDeviceThatNamesTheNodeIsAskedAndNothingElse() async throws {
        let runner = try Fixture.runner("healthy")
        runner.answer(query("fence-b"), .done)
        let test = try await tester(runner).test("node-b")
        #expect(test.works)
        #expect(test.ways == [FencingTest.Way(device: "fence-b", level: nil, failure: nil)])
        #expect(runner.calls == [Argv.cib, query("fence-b")])
    }

    @Test func aDeviceThatFailsIsNamedWithWhatItSaid() async throws {
        let runner = try Fixture.runner("healthy")
        runner.answer(query("fence-b"), .failed(1, "The BMC 10.63.0.12 does not accept the password"))
        let test = try await tester(runner).test("node-b")
        #expect(!test.works)
        #expect(test.failures.first?.failure?.contains("does not accept the password") == true)
    }

    /// Its monitor succeeds, and it would switch off whichever node has that BMC.
    @Test func aBMCThatIsSetForBothNodesFencesNeither() async throws {
        let runner = try Fixture.runner("healthy") { text in
            text.replacing(/name="ip" value="[^"]*"/) { _ in #"name="ip" value="192.0.2.1""# }
        }
        runner.answer(query("fence-b"), .done)
        let test = try await tester(runner).test("node-b")
        #expect(!test.works && test.failures.first?.failure?.contains("its BMC is set for node-a and node-b") == true)
        #expect(!runner.calls.contains(query("fence-b")))
    }

    private let list = ["stonith_admin", "--list", "node-b", "--output-as=xml", "--timeout", "20"]

    private func listing(_ devices: String...) -> CommandResult {
        let items = devices.map { #"<item name="device">\#($0)</item>"# }.joined()
        return .printed(
            #"<pacemaker-result><list name="fence devices">\#(items)</list><status code="0"/></pacemaker-result>"#)
    }

    private static func shared(_ ids: String...) -> String {
        ids.map { #"<primitive id="\#($0)" class="stonith" type="fence_apc"/>"# }.joined()
    }

    @Test(arguments: [(true, true, 0), (true, false, 1), (false, true, 0), (false, false, 2)])
    func aDeviceWithoutAHostListCountsIfItListsTheNode(isListed: Bool, otherWorks: Bool, failures: Int) async throws {
        let runner = try Fixture.runner("healthy") {
            $0.replacing(#"<primitive id="fence-a""#) { Self.shared("pdu") + #"<primitive id="fence-a""# }
        }
        runner.answer(query("pdu"), .done).answer(query("fence-b"), otherWorks ? .done : .failed(1))
        runner.answer(list, isListed ? listing("fence-b", "pdu") : listing("fence-b"))
        let test = try await tester(runner).test("node-b")
        #expect(test.works == (isListed || otherWorks) && test.failures.count == failures)
    }

    private static let topology = """
        <fencing-topology><fencing-level id="l1" target="node-b" index="1" devices="fence-b"/>\
        <fencing-level id="l2" target="node-b" index="2" devices="pdu-1,pdu-2"/>\
        <fencing-level id="l3" target="node-a" index="1" devices="fence-a"/></fencing-topology></configuration>
        """

    @Test(arguments: [
        ([], true, 0), (["fence-b"], true, 1), (["pdu-1"], true, 1), (["fence-b", "pdu-2"], false, 2),
    ])
    func ofALevelAllDevicesAreNeededAndOneLevelIsEnough(broken: [String], works: Bool, failures: Int) async throws {
        let runner = try Fixture.runner("healthy") {
            $0.replacing("</configuration>") { Self.topology }
                .replacing(#"<primitive id="fence-a""#) { Self.shared("pdu-1", "pdu-2") + #"<primitive id="fence-a""# }
        }
        runner.answer(list, listing("pdu-1", "pdu-2"))
        for device in ["fence-b", "pdu-1", "pdu-2"] {
            runner.answer(query(device), broken.contains(device) ? .failed(1) : .done)
        }
        let test = try await tester(runner).test("node-b")
        #expect(test.ways.map(\.device) == ["fence-b", "pdu-1", "pdu-2"])
        #expect(test.levels.count == 2)
        #expect(test.works == works)
        #expect(test.failures.count == failures)
    }

    @Test(arguments: [("true", "10s", true), ("false", "10s", false), ("true", "0", false), ("true", nil, false)])
    func theWatchdogCountsWhereSbdRunsAndTheClusterWaitsForIt(
        running: String, timeout: String?, works: Bool
    ) async throws {
        let level = #"<fencing-level id="l1" target="node-b" index="1" devices="watchdog"/>"#
        let runner = try Fixture.runner("healthy") {
            $0.replacing("</configuration>") { "<fencing-topology>\(level)</fencing-topology></configuration>" }
                .replacing(#"name="have-watchdog" value="false"/>"#) {
                    #"name="have-watchdog" value="\#(running)"/>"#
                        + (timeout.map { #"<nvpair id="w" name="stonith-watchdog-timeout" value="\#($0)"/>"# } ?? "")
                }
        }
        #expect(try await tester(runner).test("node-b").works == works)
        #expect(runner.calls == [Argv.cib])
    }

    @Test func whoAsksTooOftenGetsTheLastAnswer() async throws {
        let now = Mutex(MonotonicInstant(nanoseconds: 5_000_000_000))
        let clock = ActuatorClock(now: { now.withLock { $0 } }, wallSeconds: { 0 }, pause: { _ in })
        let runner = try Fixture.runner("healthy")
        runner.answer(query("fence-b"), .failed(1), .done)
        let tester = tester(runner, clock: clock)
        #expect(try await tester.test("node-b").works == false)
        now.withLock { $0 = $0.advanced(by: FencingTester.pause - .nanoseconds(1)) }
        #expect(try await tester.test("node-b").works == false)
        now.withLock { $0 = $0.advanced(by: .nanoseconds(1)) }
        #expect(try await tester.test("node-b").works)
    }

    @Test func aNodeThatDoesNotExistIsAnError() async throws {
        let runner = try Fixture.runner("healthy")
        await #expect(throws: ClusterError.self) { try await tester(runner).test("node-x") }
    }

    @Test(arguments: [true, false])
    func ofTwoNodesTheWatchdogIsAWayOnlyWithAThirdVote(hasVote: Bool) async throws {
        let runner = try Fixture.runner("healthy") {
            $0.replacing(#"name="have-watchdog" value="false"/>"#) {
                #"name="have-watchdog" value="true"/><nvpair id="t" name="stonith-watchdog-timeout" value="10s"/>"#
            }
        }
        runner.answer(query("fence-b"), .failed(1))
        let tester = FencingTester(runner: runner, clock: Fixture.clock, timeoutSeconds: 20, hasQuorumDevice: hasVote)
        #expect(try await tester.test("node-b").works == hasVote)
    }

    /// As after a change of type from fence_ipmilan, and then of the password.
    @Test(arguments: [(#"rc-code="0""#, #"rc-code="1""#), (#"interval="60000""#, #"interval="0""#)])
    func aQueryThatAsksNoBMCDoesNotStandForAMonitorThatFailsOrIsMissing(old: String, new: String) async throws {
        let runner = try Fixture.runner("healthy") { $0.replacing(old, with: new) }
        runner.answer(query("fence-b"), .done)
        #expect(try await tester(runner).test("node-b").failures.first?.failure?.contains("pcmk_list_action") == true)
    }

    /// Pacemaker goes by the list unless pcmk_host_check says otherwise.
    @Test(arguments: [(nil, false), ("static-list", false), ("none", true)])
    func aDeviceOfALevelHasToBeForTheNode(check: String?, works: Bool) async throws {
        let level = #"<fencing-level id="l1" target="node-b" index="1" devices="fence-a"/>"#
        let list = #"name="pcmk_host_list" value="node-a"/>"#
        let runner = try Fixture.runner("healthy") {
            $0.replacing("</configuration>") { "<fencing-topology>\(level)</fencing-topology></configuration>" }
                .replacing("fence_ipmilan") { "fence_apc" }.replacing("-INFINITY") { "0" }
                .replacing(list) {
                    list + #"<nvpair id="m" name="pcmk_list_action" value="monitor"/>"#
                        + (check.map { #"<nvpair id="c" name="pcmk_host_check" value="\#($0)"/>"# } ?? "")
                }
        }
        runner.answer(query("fence-a"), .done).answer(self.list, listing("fence-a"))
        #expect(try await tester(runner).test("node-b").works == works)
    }

    @Test(
        arguments: [(nil, true), ("none/4753/3842/35", true), ("a123456789abcdefa12345677f000001/4753/3842/35", nil)]
            as [(String?, Bool?)])
    func withoutAnEnrolledGUIDNoIdentityIsProved(pin: String?, lacks: Bool?) async throws {
        let option = pin.map { #"name="bmc_identity" value="\#($0)"/><nvpair "# } ?? ""
        let runner = try Fixture.runner("healthy") {
            $0.replacing("fence_ipmilan") { "fence_forewarn" }.replacing(#"name="ip""#) { option + #"name="ip""# }
        }
        runner.answer(query("fence-b"), .done)
        #expect(try await tester(runner).test("node-b").ways.map(\.lacksIdentity) == [lacks])
    }

    @Test func aQueryOfAnotherBMCThanTheNodesProvesNothing() async throws {
        let runner = try Fixture.runner("healthy") {
            $0.replacing(#"name="pcmk_host_list" value="node-b""#) {
                #"name="pcmk_host_map" value="node-b:10.73.0.99"/><nvpair id="p" name="port_as_ip" value="1""#
            }
        }
        runner.answer(query("fence-b"), .done)
        #expect(try await tester(runner).test("node-b").failures.first?.failure?.contains("10.73.0.99") == true)
    }
}
