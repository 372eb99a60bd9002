import Cluster
import Glibc
import LinuxAccess
import Testing

@testable import Operations

/// The daemon would reset this machine, so its processes are files here.
@Suite struct SBDSetupTests {
    private static let program: String? = Environment.value("FOREWARN_SBD") ?? SystemProgram.path(of: "sbd")
    private let disk: SBDRollout.Level = .disk(path: "/dev/shared", messageWait: .seconds(10))

    private func prepare(_ choice: String, _ pair: SavedPair, votes: Bool = false) async throws -> SBDPreparation {
        let run: ProgramRunner = ProgramRunner(
            isInstalled: { _ in true },
            result: { command, _ in
                guard command[0] != "systemctl" else { return CommandResult(.exited(code: 0)) }
                return await SystemProgram.run(
                    ["env", command[0] == "sbd" ? Self.program ?? "" : command[0]] + command.dropFirst())
            })
        var host: SBDPreparation.Host = SBDPreparation.Host(
            settings: .read([pair.directory + "/sbd"]), watchdogs: ["watchdog0"],
            daemon: SBDDaemon(processes: pair.directory),
            pidFile: pair.directory + "/1/cmdline", name: "host", totem: TotemTimes(""), run: run)
        var facts: SetupPlan.Facts = try pair.facts()
        (host.totem.hasQuorumDevice, facts.usesQuorumDevice, facts.hasTwoNodeQuorum) = (votes, votes, !votes)
        return try await SBDPreparation(choice, fencing: pair.fencing(), facts: facts, host: host)
    }

    private func start(watching subject: String, _ pair: SavedPair) async throws {
        try await pair.shell(
            "mkdir -p 1/fd 2; ln -s watchdog0 1/fd/4; printf 'sbd: inquisitor' >1/cmdline; printf 'sbd: watcher: \(subject)' >2/cmdline"
        )
    }

    @Test func aCommentDoesNotHideTheTimeout() {
        #expect(SBDSettings("SBD_WATCHDOG_TIMEOUT=15 # slow disk").watchdogTimeout == .seconds(15))
    }

    @Test func theLevelWaitsForEveryNode() async throws {
        let pair: SavedPair = try await .enrolled()
        func rollout(_ proof: String?) throws -> SBDRollout {
            try SBDRollout(pair.fencing(), local: "node-a", running: proof.map { ($0, disk) })
        }
        #expect(try rollout("one").level == nil)
        #expect(try rollout("one").record == "one")
        for node in ["node-a", "node-b"] { try pair.set(SBDRollout.attribute, "one", on: node) }
        #expect(try rollout(nil).awaited == ["node-a"])
        await expectError("same disk") { try rollout("two") }
        try await pair.rerun { $0.sbd = try rollout("one").level }
        #expect(try pair.levels() == "fence-node-a sbd-node-a")
        #expect(try await pair.doctor().results.problems == [])
        #expect(try ConfiguredDevice.devices(in: PlacementCleanup(undoing: pair.read()).draft.tree).isEmpty)
    }

    @Test func aWatchdogNeedsThreeVotesAndARestart() async throws {
        let pair: SavedPair = try await .enrolled()
        try await pair.shell(
            #"printf '# mine\r\n SBD_WATCHDOG_TIMEOUT = "5"' >sbd; crm_attribute -n have-watchdog -v true"#)
        await expectError("three votes") { try await prepare("watchdog", pair) }
        try await prepare("watchdog", pair, votes: true).apply()
        #expect(try TextFile.read(pair.directory + "/sbd") == Array("# mine\nSBD_WATCHDOG_TIMEOUT=35\n".utf8))
        #expect(try await prepare("watchdog", pair, votes: true).running?.level == nil)
        try await start(watching: "Pacemaker", pair)
        let level: SBDRollout.Level? = try await prepare("watchdog", pair, votes: true).running?.level
        let steps: [String] = try await pair.rerun { ($0.sbd, $0.usesQuorumDevice) = (level, true) }
        #expect(steps.contains("cluster: set stonith-watchdog-timeout=70s"))
        #expect(try pair.levels() == "fence-node-a watchdog")
        try await pair.shell("touch -d yesterday 1/cmdline")
        #expect(try await prepare("watchdog", pair, votes: true).running?.level == nil)
    }

    @Test(.enabled(if: program != nil && access("/dev/loop-control", W_OK) == 0, "needs sbd and loop devices"))
    func onlyABlankDiskIsInitialised() async throws {
        let pair: SavedPair = try await .enrolled()
        try await pair.shell("touch sbd; truncate -s 8M image; losetup --find --show image >loop")
        let path: String = try #require(KernelFile.line(pair.directory + "/loop"))
        // A detached loop device lasts until it is closed.
        let holder: Int32 = open(path, O_RDONLY | O_CLOEXEC)
        defer { close(holder) }
        try await pair.shell("losetup -d \(path); mkswap \(path)")
        await expectError("not a block device") { try await prepare(pair.path, pair) }
        await expectError("holds data (swap)") { try await prepare(path, pair) }
        try await pair.shell("wipefs -a \(path)")
        await expectError("not zero") { try await prepare(path, pair) }
        try await pair.shell("dd if=/dev/zero of=\(path) bs=1M count=2 conv=fsync")
        try await prepare(path, pair).apply()
        let values: [String: String]? = SBDSettings.read([pair.directory + "/sbd"])?.values
        #expect(
            values == [
                "SBD_DEVICE": path, "SBD_OPTS": "-n node-a", "SBD_PACEMAKER": "no", "SBD_SYNC_RESOURCE_STARTUP": "no",
            ])
        #expect(try await prepare(path, pair).steps == [])
        try await pair.shell("for n in node-a other; do \(Self.program ?? "") -d \(path) allocate $n; done")
        #expect(try await prepare(path, pair).running?.level == nil)
        try await start(watching: "\(path) - slot: 0", pair)
        #expect(try await prepare(path, pair).running?.level == .disk(path: path, messageWait: .seconds(10)))
        try await pair.shell(": >sbd")
        await expectError("slot for other") { try await prepare(path, pair) }
    }
}
