import HealthModel
import Synchronization
import Testing

@testable import Cluster

/// The actuator's simulation of crashes, by Pacemaker's scheduler.
@Suite struct CrashWatchTests {
    private final class Counting: CommandRunner {
        let cluster: FileCluster
        let simulations = Mutex(0)
        let fails = Mutex(false)

        init(_ cluster: FileCluster) { self.cluster = cluster }

        func run(_ command: PacemakerCommand) async -> CommandResult {
            guard command.tool == .crmSimulate else { return await cluster.run(command) }
            simulations.withLock { $0 += 1 }
            return fails.withLock { $0 } ? .failed(1) : await cluster.run(command)
        }
    }

    private struct Stage {
        let runner: Counting
        let watch: CrashWatch
        let reader: ClusterReader

        init(_ resources: String, constraints: String = "") async throws {
            runner = Counting(try await FileCluster(resources, constraints: constraints))
            watch = CrashWatch(runner: runner, clock: Fixture.clock, patience: .seconds(600))
            reader = ClusterReader(
                runner: runner, now: Fixture.clock.now, hasQuorumDevice: { false }, watches: NodeWatches(crashes: watch)
            )
        }

        func faults(_ code: CheckCode = .crash) async throws -> [String] {
            try await (reader.observe().faults ?? []).filter { $0.code == code }.map(\.cause)
        }

        func checkedFaults() async throws -> [String] {
            _ = try await reader.observe()
            #expect(await watch.check() >= .seconds(5))
            return try await faults()
        }
    }

    private static func dummy(_ id: String, _ content: String = "") -> String {
        "<primitive id='\(id)' class='ocf' provider='pacemaker' type='Dummy'>\(content)</primitive>"
    }

    private static let unchecked = "crash recovery has not been checked yet."
    private static let ban = "<rsc_location id='location-svc' rsc='svc' node='b' score='-INFINITY'/>"

    @Test func aBanShowsAtOnceAndExplainsTheOutage() async throws {
        let stage = try await Stage(Self.dummy("svc"), constraints: Self.ban)
        #expect(
            try await stage.faults() == ["svc cannot fail over from a: the constraint location-svc bans it from b."])
        #expect(stage.runner.simulations.withLock { $0 } == 0)
        #expect(try await stage.checkedFaults().first?.contains("bans it from b. If that is intended") == true)
        try await stage.runner.cluster.settle("--node-fail a")
        #expect(
            try await stage.faults(.resource) == ["svc is not running: the constraint location-svc bans it from b."])
    }

    @Test func whatOnlyASimulationShowsChangesTheRevision() async throws {
        let stage = try await Stage(Self.dummy("svc") + Self.dummy("web"))
        #expect(try await stage.checkedFaults() == [])
        try await stage.runner.cluster.shell(
            "cibadmin -C -o constraints -X \"<rsc_colocation id='apart' rsc='web' with-rsc='svc' score='-INFINITY'/>\"")
        try await stage.runner.cluster.settle()
        let before = try await stage.reader.observe().revision
        #expect(try await stage.reader.revision() != before, "it does not wait for the next regular check")
        let faults = try await stage.faults()
        #expect(faults.count == 2 && faults.allSatisfy { $0.contains("the constraint apart keeps web apart from svc") })
        let after = try await stage.reader.observe().revision
        #expect(try await stage.reader.revision() == after && after != before)
    }

    @Test func anUnchangedClusterIsNotSimulatedAgain() async throws {
        let stage = try await Stage(Self.dummy("svc"))
        #expect(try await stage.checkedFaults() == [])
        #expect(await stage.watch.check() == .zero)
        #expect(stage.runner.simulations.withLock { $0 } == 1)
    }

    @Test func aResourceThatIsNotCriticalMayBePinned() async throws {
        let stage = try await Stage(
            Self.dummy("svc", FileCluster.set("meta", ["critical": "false"])), constraints: Self.ban)
        #expect(try await stage.faults() == [Self.unchecked])
        #expect(try await stage.checkedFaults() == [])
    }

    @Test(arguments: [
        ("", []), ("<rsc_colocation id='c' rsc='db' with-rsc='svc' score='INFINITY'/>", ["a cannot be evacuated"]),
    ])
    func itMustNotHoldBackTheOthers(colocation: String, expected: [String]) async throws {
        let stage = try await Stage(
            Self.dummy("svc") + Self.dummy("db", FileCluster.set("meta", ["critical": "false"])),
            constraints: "<rsc_location id='pin' rsc='db' node='b' score='-INFINITY'/>"
                + "<rsc_location id='home' rsc='svc' node='a' score='10'/>" + colocation)
        #expect(try await stage.checkedFaults().map { $0.prefix { $0 != ":" } } == expected.map { $0[...] })
    }

    @Test func norMayItBeInTheirWay() async throws {
        let stage = try await Stage(
            Self.dummy("svc") + Self.dummy("db", FileCluster.set("meta", ["critical": "false"])),
            constraints: "<rsc_colocation id='apart' rsc='db' with-rsc='svc' score='-INFINITY'/>")
        #expect(try await stage.checkedFaults().map { $0.prefix { $0 != ":" } } == ["a cannot be evacuated"])
    }

    private static let apart = "<rsc_colocation id='apart' rsc='web' with-rsc='svc' score='-INFINITY'/>"

    @Test(arguments: [("", 0), (apart, 2)])
    func anUnmanagedResourceHidesNoOtherFault(constraint: String, count: Int) async throws {
        let stage = try await Stage(Self.dummy("svc") + Self.dummy("web") + Self.dummy("db"), constraints: constraint)
        try await stage.runner.cluster.shell("crm_resource -r db --meta -p is-managed -v false")
        #expect(try await stage.checkedFaults().count == count)
    }

    @Test func aLongTransitionDoesNotPostponeTheCheck() async throws {
        let stage = try await Stage(Self.dummy("svc") + Self.dummy("web"), constraints: Self.apart)
        let start = Fixture.clock.now()
        let seconds = Mutex(0)
        var (view, clock) = (try await stage.reader.observe(), Fixture.clock)
        (view.transition, view.faults) = (.active, nil)
        clock.now = { start.advanced(by: .seconds(seconds.withLock { $0 })) }
        let (watch, cib) = (
            CrashWatch(runner: stage.runner, clock: clock), try await ClusterAccess(runner: stage.runner).read()
        )
        for (elapsed, verdicts) in [(0, [Check.Verdict.unknown]), (29, [.unknown]), (30, [.failed, .failed])] {
            seconds.withLock { $0 = elapsed }
            _ = await watch.observe(view, cib)
            _ = await watch.check()
            #expect(await watch.observe(view, cib).map(\.verdict) == verdicts)
        }
    }

    @Test func onlyARepeatedFailureIsReported() async throws {
        let stage = try await Stage(Self.dummy("svc"))
        stage.runner.fails.withLock { $0 = true }
        #expect(try await stage.checkedFaults() == [Self.unchecked])
        #expect(try await stage.checkedFaults().first?.hasPrefix("a crash cannot be simulated") == true)
        stage.runner.fails.withLock { $0 = false }
        #expect(try await stage.checkedFaults() == [])
    }
}
