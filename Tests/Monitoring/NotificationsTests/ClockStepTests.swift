import AgentAPI
import HealthModel
import HealthPolicy
import HealthTestKit
import Testing

@testable import Notifications

/// Setting the wall clock back neither prolongs nor shortens a duration, also across restarts and reboots.
@Suite struct ClockStepTests {
    private static let year: Int64 = 365 * 86_400

    private struct Disturber {
        var state: UInt64
        private(set) var reboots: Int64 = 0

        /// Runs the server until it sends something that `isAwaited`.
        /// - Returns: the seconds that this took, at most `limit`.
        mutating func run(_ server: inout Server, limit: Int64, until isAwaited: (Notice) -> Bool) throws -> Int64 {
            let start: Int64 = server.stage.seconds
            while server.stage.seconds - start < limit {
                if server.run(10).flatMap(\.notifications).contains(where: isAwaited) { break }
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                let step: Int64 = [20, 300, 3600, ClockStepTests.year][Int(state >> 62)]
                switch (state >> 33) % 80 {
                case 0, 1: server.stage.clockError -= step
                case 2: try server.restartDaemon()
                case 3: try server.stage.restart()
                case 4 where reboots < 2:
                    (server.stage.clockError, reboots) = (server.stage.clockError - step, reboots + 1)
                    try server.reboot()
                default: break
                }
            }
            return server.stage.seconds - start
        }
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>, [nil, ["drive/id-sda"]])
    func aMuteLastsItsDuration(seed: UInt64, components: [String]?) throws {
        var (server, disturber) = (try Server(), Disturber(state: seed))
        server.mute(components, for: 900)
        server.drive([.pendingSectors: 1])
        let silence: Int64 = try disturber.run(&server, limit: 2000) { _ in true }
        // A reboot loses the uptime since the last write.
        #expect((900...940 + 60 * disturber.reboots).contains(silence))
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>) func aReminderComesInTime(seed: UInt64) throws {
        var (server, disturber) = (try Server("[notify]\nrepeat_interval = '30m'"), Disturber(state: seed))
        server.drive([.pendingSectors: 1])
        #expect(server.run(100).count == 1)
        let silence: Int64 = try 100 + disturber.run(&server, limit: 4000) { $0.state == .reminder }
        #expect((1780...1860 + 600 * disturber.reboots).contains(silence))
    }

    @Test(arguments: [false, true]) func aMuteEndsWithoutTheDaemon(reboots: Bool) throws {
        var server = try Server()
        server.mute(nil, for: 900)
        server.run(600)
        (server.stage.isDaemonUp, server.stage.clockError) = (false, -Self.year)
        if reboots { try server.stage.reboot() }
        #expect(server.stage.run(290).isEmpty)
        #expect(server.stage.run(120).flatMap(\.notifications).map(\.kind) == [.daemon])
    }

    @Test func statusShowsTheEndByTheNewClockAndAnEndedMuteStaysEnded() throws {
        var server = try Server()
        server.mute(nil, for: 900)
        for error in [-7200, 0] as [Int64] {
            server.stage.clockError = error
            server.run(10)
            #expect(server.stage.status.notifications?.mute?.until == Stage.epoch + 900 + error)
        }
        for error in [7200, 0] as [Int64] {
            server.stage.clockError = error
            server.run(10)
            #expect(server.stage.status.notifications?.mute == nil)
        }
    }

    @Test func anEvacuationDuringAMuteIsSentAfterIt() throws {
        var stage = try Stage()
        let mute = NotificationsDocument.Mute(until: Stage.epoch + 300, owner: "root", reason: "swap")
        stage.status.notifications = NotificationsDocument(monitorRunning: true, channels: [], mute: mute)
        stage.run(100)
        stage.clockError = -Self.year
        stage.entries = [stage.entry(outcome: "confirmed")]
        #expect(stage.run(190).isEmpty)
        #expect(stage.headlines(100) == ["CRITICAL a: evacuation is complete"])
    }

    @Test func aDecisionThatIsNotCarriedOutIsSentInTime() throws {
        var stage = try Stage()
        stage.entries = [stage.entry(outcome: nil)]
        stage.run(10)
        stage.clockError = -Self.year
        try stage.restart()
        #expect(stage.run(100).isEmpty)
        #expect(stage.headlines(30) == ["CRITICAL a: evacuation was decided but not carried out"])
    }

    @Test func aFencingThatKeepsFailingIsSentEachHour() throws {
        var stage = try Stage()
        let sent: [Notice] = (0..<8).flatMap { _ in
            stage.status.cluster.nodes[1].lastFencing = FencingRecord(
                action: "off", succeeded: false, completed: stage.now.wall)
            defer { stage.clockError -= 590 }
            return stage.run(600, step: 10).flatMap(\.notifications)
        }
        #expect(sent.count { $0.kind == .fencing } == 2)
    }

    @Test func aProblemThatARestartHoldsOpenEndsInTime() throws {
        var server = try Server()
        for count in [0.0, 300] {
            server.measurements["memory"] = [Server.part(.memory, "DIMM", [.correctedErrors: count])]
            server.run()
        }
        try server.restartDaemon()
        server.stage.clockError = -Self.year
        #expect(server.run().isEmpty)
        server.stage.seconds += 86_400
        #expect(server.run().flatMap(\.notifications).contains { $0.outcome == .resolved })
    }

    @Test func anAdvisoryHidesItsRepetitionForAnHour() throws {
        var server = try Server()
        server.run(10)
        let watchdog = SensorReading.discrete(.other, "Watchdog 2", "Watchdog", bits: 0, number: 90)
        server.log = [.event(1, of: watchdog, typeCode: 0x23, offset: 1)]
        for isOffered in [true, true, false] {
            server.run(10)
            #expect(server.stage.status.problems?.contains { $0.isEvent == true } == isOffered)
            (server.stage.seconds, server.stage.clockError) = (
                server.stage.seconds + 2000, server.stage.clockError - 1000
            )
        }
    }

    @Test func aFaultThatReturnsAfterAnHourIsNotFlapping() throws {
        var server = try Server()
        for heat in [101.0, 45] {
            server.heat(heat)
            server.run(600)
        }
        (server.stage.seconds, server.stage.clockError) = (server.stage.seconds + 3600, -3000)
        server.heat(101)
        #expect(server.run().flatMap(\.notifications).map(\.change) == [nil])
    }
}
