import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import PowerControl

/// A BMC that reads off beside its running node confirms no fencing until it reads on, and one that tells the truth always does.
@Suite struct BMCCrossCheckTests {
    /// The server and the cluster. Each run of the agent is a new process, on any node.
    private final class World: ClusterWitness {
        var isRunning: Bool = true
        /// Also for a while after the server has stopped.
        var isMember: Bool = true
        /// So many replies are still sent after the power has gone.
        var lastWords: Int = 0
        var isRecorded: Bool = false
        var looks: Int = 0

        func look() -> ClusterTestimony? {
            looks += 1
            return ClusterTestimony(member: isMember ? "a" : nil, isDisproved: isRecorded)
        }

        func answers(_ node: String) -> Bool {
            defer { lastWords = 0 }
            return isRunning || lastWords > 0
        }

        func record(isDisproved: Bool) -> Bool {
            isRecorded = isDisproved
            return true
        }
    }

    private struct Generator: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return state ^ state >> 29
        }
    }

    private func controller(readsOn: Bool, isRedfish: Bool) throws -> PowerController {
        isRedfish
            ? try ScriptedRedfish(latency: 0.05, isOn: readsOn).controller()
            : (readsOn ? ScriptedBMC(.on, .off) : ScriptedBMC(.off)).controller
    }

    @Test(arguments: [false, true]) func anyHistory(isRedfish: Bool) throws {
        for seed in 0..<UInt64(100) {
            var random: Generator = Generator(state: seed)
            let world: World = World()
            var (lies, isCaught): (Bool, Bool) = (false, false)
            for step in 0..<20 {
                switch Int.random(in: 0..<6, using: &random) {
                case 0: lies.toggle()
                case 1: (world.isRunning, world.isMember) = (true, true)
                case 2: (world.lastWords, world.isRunning) = (world.isRunning ? 1 : 0, false)
                case 3: world.isMember = false
                default: break
                }
                let readsOn: Bool = world.isRunning && !lies
                let isFencing: Bool = Bool.random(using: &random)
                var agent: PowerController = try controller(readsOn: readsOn, isRedfish: isRedfish)
                // The fencer may not have the new option yet.
                let isTold: Bool = world.isRecorded && (readsOn || Bool.random(using: &random))
                agent.crossCheck = BMCCrossCheck(isDisproved: isTold, witness: world)
                world.looks = 0
                let error: PowerError.Code? = failure {
                    if isFencing { _ = try agent.off() } else { _ = try agent.status(isToBeBelieved: false) }
                }
                isCaught = !readsOn && (isCaught || world.isRunning && world.isMember)
                let place: Comment = "seed \(seed), step \(step)"
                try #require(error == (isCaught ? .disproved : nil), place)
                try #require(world.isRecorded == isCaught && (!readsOn || world.looks == 0), place)
                if isFencing, readsOn { world.isRunning = false }
            }
        }
    }

    @Test func aDisprovedBMCFailsAtOnceAndGetsNoCommand() throws {
        let (ipmi, redfish): (ScriptedBMC, ScriptedRedfish) = (
            ScriptedBMC(.off), ScriptedRedfish(latency: 0.05, isOn: false)
        )
        for var agent in [ipmi.controller, try redfish.controller()] {
            agent.crossCheck = BMCCrossCheck(isDisproved: true, witness: World())
            #expect(failure(agent.off) == .disproved && failure(agent.reboot) == .disproved)
        }
        #expect(ipmi.downs + ipmi.ups == 0 && !redfish.requests.contains { $0.hasPrefix("POST") })
        #expect(max(ipmi.elapsedTime, redfish.elapsed) < .seconds(1))
    }

    @Test func anOffThatDoesNotLastIsFollowedByARealPowerOff() throws {
        let bmc: ScriptedBMC = ScriptedBMC(.off, .off, .off, .on, .on, .off)
        let world: World = World()
        var agent: PowerController = bmc.controller
        agent.crossCheck = BMCCrossCheck(isDisproved: false, witness: world)
        #expect(try agent.off() == .poweredOff && bmc.downs == 2 && !world.isRecorded)
    }

    private static func pairs(_ id: String, _ options: String) -> String {
        let all: [String] = options.split(separator: " ").map {
            let parts: [Substring] = $0.split(separator: "=", maxSplits: 1)
            return #"<nvpair id="\#(id)-\#(parts[0])" name="\#(parts[0])" value="\#(parts[1])"/>"#
        }
        return #"<instance_attributes id="\#(id)-set">\#(all.joined())</instance_attributes>"#
    }

    private static func device(_ id: String, _ options: String) -> String {
        #"<primitive id="\#(id)" class="stonith" type="fence_forewarn">\#(pairs(id, options))</primitive>"#
    }

    /// With Pacemaker's own tools, on a file.
    @Test(arguments: [
        (device("f", "ip=192.0.2.1 pcmk_host_list=A password=secret"), "ip=192.0.2.1"),
        (device("f", "ipaddr=192.0.2.1 pcmk_host_map=a:7"), "ipaddr=192.0.2.1"),
        (device("f", "ip=192.0.2.1 plug=a"), "ip=192.0.2.1 plug=a"),
        (device("f", "ip=192.0.2.2 systems_uri=/s/1 pcmk_host_list=a"), "ip=192.0.2.2 systems_uri=/s/1"),
        (device("f", "ip=192.0.2.2 ipport=624 pcmk_host_list=a"), "ip=192.0.2.2 ipport=624"),
        (device("f", "port_as_ip=1 pcmk_host_map=a:192.0.2.1;b:192.0.2.3"), "port_as_ip=1 plug=192.0.2.1"),
        (
            #"<template id="t" class="stonith" type="fence_forewarn">\#(pairs("t", "ip=192.0.2.1"))</template>"#
                + #"<group id="g"><primitive id="f" template="t">\#(pairs("f", "pcmk_host_list=a"))</primitive></group>"#,
            "ip=192.0.2.1"
        ),
    ])
    func theVerdictIsStoredInTheBMCsOwnDevice(resources: String, options: String) throws {
        let files: FixtureTree = try FixtureTree()
        defer { withExtendedLifetime(files) {} }
        try files.write(
            """
            <cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
            <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
            <resources>\(Self.device("other", "ip=192.0.2.2 pcmk_host_list=b"))\(resources)</resources><constraints/>
            </configuration><status><node_state id="1" uname="a" crmd="online"/>
            <node_state id="2" uname="b" crmd="offline"/></status></cib>
            """, to: "cib.xml")
        func witness(_ options: String) -> PacemakerWitness {
            let pairs: [[Substring]] = options.split(separator: " ").map { $0.split(separator: "=") }
            return PacemakerWitness(
                bmc: BMCOptions(pairs.map { (String($0[0]), String($0[1])) }), node: nil,
                environment: ["CIB_file": files.root + "/cib.xml"])
        }
        let (own, other): (PacemakerWitness, PacemakerWitness) = (witness(options), witness("ip=192.0.2.2"))
        #expect(own.look()?.member == "a")
        for verdict in [true, false] {
            #expect(own.record(isDisproved: verdict) && own.look()?.isDisproved == verdict)
            let neighbour: ClusterTestimony = try #require(other.look())
            #expect(neighbour.member == nil && !neighbour.isDisproved)
        }
    }
}
