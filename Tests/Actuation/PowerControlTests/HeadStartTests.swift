import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import PowerControl

/// The agent's option `head_start`. `FencingRaceTests` has the race of two agents.
@Suite struct HeadStartTests {
    private func off(_ address: String, _ options: String) async throws -> (AgentProcess.Result, Duration) {
        let start = MonotonicClock.now()
        let input = "ip=\(address)\nusername=fence\npassword=fencepass\naction=off\n\(options)\n"
        return (try await AgentProcess(AgentProcess.agent, input: input).wait(), start.age(at: MonotonicClock.now()))
    }

    @Test(arguments: ["never", "auto"]) func withoutADaemonItTakesNoHeadStart(mode: String) async throws {
        try await WireBMC.with { bmc in
            let (result, time) = try await off(bmc.address, "head_start=\(mode)\ndelay=2")
            #expect(result.code == 0 && result.output == "Success: Powered OFF\n" && !bmc.isOn)
            #expect(time >= .seconds(2))
        }
    }

    @Test(.timeLimit(.minutes(3))) func aNodeThatIsOffIsNotWaitedFor() async throws {
        var script = WireBMC.Script()
        script.isOn = false
        try await WireBMC.with(script) { bmc in
            let (result, _) = try await off(bmc.address, "head_start=never\ndelay=3000")
            #expect(result.code == 0 && result.output == "Success: Already OFF\n")
        }
    }

    @Test func aSilentBMCFailsOnlyInTheNodesTurn() async throws {
        let address = try await WireBMC.with { $0.address }
        let (result, time) = try await off(address, "head_start=never\ndelay=4\ncontact_timeout=1")
        #expect(result.code == 1 && result.errors.contains("no lasting contact") && time >= .seconds(5))
    }

    @Test func membershipIsReadFromCmapAndDatedByTheRing() throws {
        let cmap = """
            nodelist.node.0.nodeid (u32) = 7
            nodelist.node.1.nodeid (u32) = 9
            runtime.config.totem.consensus (u32) = 3600
            runtime.config.totem.token (u32) = 3000
            runtime.members.7.join_count (u32) = 3
            runtime.members.7.status (str) = left
            runtime.members.9.status (str) = joined
            runtime.votequorum.this_node_id (u32) = 9
            system.state_dir (str) = /srv/coro sync

            """
        let now = MonotonicInstant(nanoseconds: 100_000_000_000)
        func read(_ text: String, age: Duration?) -> PeerMembership? {
            PeerMembership(cmap: text, at: now) { $0 == "/srv/coro sync/ringid_9" ? age : nil }
        }
        let lost = PeerMembership(
            isMember: false, joins: 3, changedAt: now.advanced(by: .seconds(-2)), detectionTime: .milliseconds(6600))
        #expect(read(cmap, age: .seconds(2)) == lost)
        for age in [nil, Duration.seconds(-30)] {
            let undated = try #require(read(cmap, age: age))
            let member = try #require(read(cmap.replacing("left", with: "joined"), age: age))
            #expect(undated.changedAt == now && !undated.isDated && member.changedAt.age(at: now) == .seconds(10))
        }
        #expect(read(cmap + "nodelist.node.2.nodeid (u32) = 11", age: .zero) == nil && read("", age: .zero) == nil)

        var memory = TurnMemory(lost, continuing: nil, at: now)
        memory.note(askedAt: now, isAnswered: false, at: now.advanced(by: .seconds(3)))
        #expect(TurnMemory(line: memory.line) == memory && memory.silence == .milliseconds(11_600))
        #expect(TurnMemory(line: String(memory.line.dropFirst(2))) == nil)
    }

    @Test func anUnknownModeIsRefused() async throws {
        let (result, _) = try await off("127.0.0.1", "head_start=yes")
        #expect(result.code == 1 && result.errors.contains("head_start must be off, never or auto"))
    }

    @Test func aHintExpires() {
        var hint = FencingHint(.behind, peerAddresses: [])
        hint.mayWithdraw = true
        let line = hint.line(until: MonotonicInstant(nanoseconds: 2))
        #expect([1, 2].map { FencingHint(line: line, at: MonotonicInstant(nanoseconds: $0)) } == [hint, nil])
    }

    @Test(arguments: [("10.99.0.", "24"), ("fd00:99::", "64")]) func theProbeAsksTheNetwork(
        network: String, bits: String
    )
        async throws
    {
        let (own, peer) = (try await NamespaceThread(), try await NamespaceThread())
        let thread = await peer.run {
            KernelFile.linkTarget("/proc/thread-self")?.split(separator: "/").last.map(String.init)
        }
        let flags = bits == "64" ? ["nodad"] : []
        func ip(_ space: NamespaceThread, _ words: String, _ more: [String] = []) async throws {
            try await space.command(["ip"] + words.split(separator: " ").map(String.init) + more)
        }
        func isSilent(_ addresses: String...) async -> Bool {
            await own.run { NeighbourProbe.ask(addresses) { _ in } == .silent }
        }
        try await ip(own, "link add fw0 up type veth peer name fw1 netns \(try #require(thread))")
        try await ip(peer, "link set fw1 up")
        try await ip(own, "addr add \(network)1/\(bits) dev fw0", flags)
        try await ip(peer, "addr add \(network)2/\(bits) dev fw1", flags)
        // The kernel reports a carrier up to a second late.
        for _ in 0..<100 where await !isSilent("\(network)3") { await breathe() }
        #expect(await isSilent("\(network)3", "\(network)1"))
        #expect(await !isSilent("\(network)3", "\(network)2"))
        #expect(await !isSilent("198.51.100.1"), "nobody could be asked")
        guard bits == "24" else { return }
        // IPv6 addresses are those of the process, not of this thread.
        #expect(await peer.run(HostAddresses.read).filter { !$0.contains(":") } == ["\(network)2"])
        try await ip(own, "route add default via \(network)2")
        #expect(await isSilent("\(network)3"))
        try await ip(own, "route replace default via \(network)254")
        #expect(await !isSilent("\(network)3"), "this node is cut off from its gateway")
    }
}
