import Cluster
import HealthModel
import HealthPolicy
import Testing

/// From a live cluster: a device with the right password, one with a wrong one, and damage done to the recording.
@Suite struct FencePathTests {
    private func paths(_ fixture: String, edit: (String) -> String = { $0 }) async throws -> [FencePath] {
        try await Fixture.reader(try Fixture.runner(fixture, edit: edit)).observe().fencePaths
    }

    private func path(_ target: String, _ paths: [FencePath]) throws -> FencePath {
        try #require(paths.first { $0.target == target })
    }

    /// Its monitor succeeds where the kernel has a crash kernel, and it switches nothing off.
    @Test func whoOnlyListensFencesNobody() async throws {
        let paths = try await paths("healthy") {
            $0.replacing(#"id="fence-a" class="stonith" type="fence_ipmilan""#) {
                #"id="fence-a" class="stonith" type="fence_kdump""#
            }
        }
        let path = try path("node-a", paths)
        #expect(!path.proved && path.evidence.contains("powers nothing off"))
    }

    /// Pacemaker uses nothing else where there is a topology, and of a level everything.
    @Test func theTopologySaysWhichDevicesAreNeeded() async throws {
        let paths = try await paths("healthy") {
            $0.replacing("</configuration>") {
                #"<fencing-topology><fencing-level id="l1" target="node-a" index="1" devices="fence-a,pdu-a"/>"#
                    + #"<fencing-level id="l2" target="node-a" index="2" devices="watchdog"/></fencing-topology></configuration>"#
            }
        }
        let own = paths.filter { $0.target == "node-a" }
        #expect(own.map(\.device) == ["fence-a", "pdu-a", "watchdog"])
        #expect(own.map(\.level) == [1, 1, 2])
        #expect(own.map(\.proved) == [true, false, false])
        #expect(try path("node-b", paths).level == nil)
    }

    @Test(arguments: [
        (["fence-a"], GateAnswer.Verdict.yes), (["fence-a,pdu-a"], .unknown), (["fence-a,pdu-a", "fence-a"], .yes),
    ])
    func ofOneLevelAllDevicesHaveToBeProved(levels: [String], expected: GateAnswer.Verdict) async throws {
        let topology = levels.enumerated().map { index, devices in
            #"<fencing-level id="l\#(index)" target="node-a" index="\#(index + 1)" devices="\#(devices)"/>"#
        }.joined()
        let runner = try Fixture.runner("healthy") {
            $0.replacing("</configuration>") { "<fencing-topology>\(topology)</fencing-topology></configuration>" }
        }
        let view = try await Fixture.reader(runner).observe()
        let keeper = GateKeeper(
            view: view, now: view.observedAt, boot: "boot", configuration: DecisionConfiguration(), source: "node-a",
            targets: [])
        #expect(keeper.fencePathProved(to: "node-a").verdict == expected)
    }

    /// What is tested once a day proves nothing now.
    @Test func aMonitorThatRunsSeldomIsNoProof() async throws {
        func every(_ milliseconds: Int) async throws -> [FencePath] {
            try await paths("healthy") { $0.replacing(#"interval="60000""#) { #"interval="\#(milliseconds)""# } }
        }
        #expect(try await every(600_000).allSatisfy(\.proved))
        let seldom = try await every(86_400_000)
        #expect(!seldom.isEmpty && seldom.allSatisfy { !$0.proved && $0.evidence.contains("1440 min") })
    }

    @Test func aMonitoredDeviceOnTheOtherNodeIsProof() async throws {
        let path = try path("node-a", try await paths("healthy"))
        #expect(path.proved && path.device == "fence-a" && path.node == "node-b")
        #expect(path.since == 1_795_385_877)
        #expect(path.evidence == "fence-a runs on node-b; its last monitor there succeeded (it runs every 60 s).")
    }

    /// The record of the last successful monitor is still in the CIB: it must not count for a device that is stopped.
    @Test func aWrongPasswordIsNoProof() async throws {
        let paths = try await paths("wrongpw")
        let path = try path("node-a", paths)
        #expect(!path.proved && path.node == nil)
        #expect(path.evidence.contains("its start on node-b failed."))
        #expect(try self.path("node-b", paths).proved)
    }

    @Test func aDeviceThatRunsOnItsTargetIsNoProof() async throws {
        let paths = try await paths("healthy") {
            // fence-a, the first device of the recording, seen on node-a.
            $0.replacing(#"<node name="node-b" id="2" cached="true"/>"#) {
                #"<node name="node-a" id="1" cached="true"/>"#
            }
        }
        let path = try path("node-a", paths)
        #expect(!path.proved)
        // Pacemaker puts it there by itself where no constraint forbids it, and the gate then stays shut: say the way out.
        #expect(path.isUnverified == true && path.repairs?.first?.text.contains("pcmk_list_action") == true)
    }

    @Test func anOfflineNodeProvesNothing() async throws {
        let paths = try await paths("healthy") {
            $0.replacing(#"name="node-b" id="2" online="true""#) { #"name="node-b" id="2" online="false""# }
        }
        #expect(!(try path("node-a", paths).proved))
        #expect(try path("node-b", paths).proved)
    }

    @Test func aFailedMonitorIsNoProof() async throws {
        let paths = try await paths("healthy") { failMonitor(of: "fence-a", in: $0) }
        let path = try path("node-a", paths)
        #expect(!path.proved)
        #expect(path.evidence.contains("its last monitor on node-b failed."))
    }

    private func failMonitor(of device: String, in text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            line.contains(#"id="\#(device)_monitor_60000""#)
                ? String(line).replacing(#"rc-code="0""#) { #"rc-code="1""# } : String(line)
        }.joined(separator: "\n")
    }

    @Test func withoutARecurringMonitorThereIsNoProof() async throws {
        let paths = try await paths("healthy") {
            $0.replacing(#"<op id="fam" name="monitor" interval="60s" timeout="20s"/>"#) { "" }
        }
        #expect(!(try path("node-a", paths).proved))
        #expect(try path("node-a", paths).evidence.contains("no recurring monitor"))
    }

    /// It is started on one of its targets, and the peer's test shows whether it lists that node.
    @Test func aDeviceThatListsItsOwnNodesIsProofForEach() async throws {
        let paths = try await paths("healthy") {
            $0.replacing(#"<nvpair id="fa7" name="pcmk_host_list" value="node-a"/>"#) { "" }
                .replacing(#"id="fence-a" class="stonith" type="fence_ipmilan""#) {
                    #"id="fence-a" class="stonith" type="fence_sbd""#
                }
                .replacing("-INFINITY") { "0" }
        }.filter { $0.device == "fence-a" }
        #expect(paths.map(\.target) == ["node-a", "node-b"] && paths.allSatisfy(\.proved))
    }

    /// Its monitor succeeds all the time, and fencing node-b switches off node-a.
    @Test func oneBMCIsNoWayToTwoNodes() async throws {
        let list = #"name="pcmk_host_list" value="node-a""#
        let both = #"name="pcmk_host_list" value="node-a node-b""#
        let paths = try await paths("healthy") { $0.replacing(list) { both }.replacing("-INFINITY") { "0" } }.filter {
            $0.device == "fence-a"
        }
        #expect(paths.map(\.target).sorted() == ["node-a", "node-b"] && paths.allSatisfy { !$0.proved })
        #expect(paths.allSatisfy { $0.evidence.contains("its BMC is set for node-a and node-b (fence-a)") })
    }

    @Test(
        arguments: ["fence_redfish", "fence_forewarn"],
        [("/S/1/", false), ("/S/2", true), (nil, false)] as [(String?, Bool)])
    func twoNodesMustNotShareARedfishSystem(agent: String, second: (system: String?, isDistinct: Bool)) async throws {
        let text = [
            #"name="systems_uri" value="/S/1""#,
            second.system.map { #"name="systems-uri" value="\#($0)""# } ?? #"name="ipport" value="443""#,
        ]
        let paths = try await paths("healthy") { cib in
            var index = 0
            return cib.replacing(/type="fence_\w+"/) { _ in #"type="\#(agent)""# }.replacing(/name="ip" value="[^"]*"/)
            { _ in
                defer { index += 1 }
                return #"name="ip" value="192.0.2.1"/><nvpair id="t\#(index)" name="transport" value="redfish"/>"#
                    + #"<nvpair id="system\#(index)" \#(text[index % 2])"#
            }
        }
        #expect(paths.map { $0.evidence.contains("its BMC is set for") } == [!second.isDistinct, !second.isDistinct])
    }

    /// A monitor is given no plug: it asks `ip`, wherever an "off" would go.
    @Test(arguments: [
        (#"name="pcmk_host_list" value="node-a""#, false),
        (#"name="pcmk_host_map" value="node-a:10.73.0.99""#, false),
        (#"name="pcmk_host_map" value="node-a:10.73.0.11""#, true),
        (#"name="pcmk_host_list" value="node-a"/><nvpair id="p" name="plug" value="10.73.0.99""#, true),
        (#"name="pcmk_host_list" value="node-a node-b"/><nvpair id="p" name="plug" value="10.73.0.99""#, false),
    ])
    func withThePlugAsAddressOnlyTheBMCThatIsAskedIsProved(hosts: String, proved: Bool) async throws {
        let paths = try await paths("healthy") {
            $0.replacing(#"name="pcmk_host_list" value="node-a""#) {
                hosts + #"/><nvpair id="fa8" name="port_as_ip" value="1""#
            }
        }.filter { $0.device == "fence-a" }
        #expect(try path("node-a", paths).proved == proved)
    }

    /// A device that was copied, and only its node changed.
    @Test func twoDevicesWithOneAddressAreNoWayEither() async throws {
        let paths = try await paths("healthy") {
            $0.replacing(#"name="ip" value="10.73.0.12""#) { #"name="ip" value="10.73.0.11""# }
        }
        #expect(Set(paths.map(\.device)) == ["fence-a", "fence-b"] && paths.allSatisfy { !$0.proved })
        #expect(paths.allSatisfy { $0.evidence.contains("(fence-a, fence-b)") })
    }

    @Test(arguments: [
        (#"name="pcmk_host_list" value="node-a""#, #"name="pcmk_host_map" value="node-a:1,2;other:3""#),
        (#"name="pcmk_host_list" value="node-a""#, #"name="pcmk_host_list" value="other,node-a""#),
        (#"name="pcmk_host_list" value="node-a""#, #"name="pcmk_host_list" value="other node-a""#),
    ])
    func readsListsAndMaps(from: String, to: String) async throws {
        let paths = try await paths("healthy") { $0.replacing(from) { to } }
        #expect(try path("node-a", paths).proved)
    }
}
