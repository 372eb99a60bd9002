import AgentAPI
import AgentConfiguration
import HealthModel
import HealthPolicy
import HealthTestKit
import PartRecords
import Testing

@testable import Notifications

/// A command or a message about one part, at the shipped timings.
@Suite struct PartNoticeTests {
    private func twoFaultyDrives() throws -> Server {
        var server = try Server()
        server.measurements["disk"] = ["sda": "S1", "sdb": "S2"].map {
            Server.part(.drive, $0, [.pendingSectors: 3], serial: $1)
        }
        server.run()
        return server
    }

    @Test(arguments: ["sdb", "/dev/sdb", "sdb (M)", "s2", "id-sdb"])
    func clearingOneMissingDriveKeepsTheOther(name: String) throws {
        var server = try twoFaultyDrives()
        server.measurements["disk"] = [Server.part(.drive, "sdc", serial: "S3")]
        #expect(server.headlines() == [])
        #expect(server.stage.status.faults.map { $0.advice.contains("forewarn clear S") } == [true, true])
        try server.clear(name)
        #expect(server.headlines() == ["CLEARED a: sdb (M) is degraded (drive.pending-sectors)"])
        #expect(server.stage.status.faults.map(\.title) == ["sda (M)"])
    }

    @Test func anOverrideFollowsItsSerialNumber() throws {
        var server = try twoFaultyDrives()
        server.assessor.setOverrides([HealthOverride(component: "S2", effect: .ignore, reason: "test")])
        server.run()
        #expect(server.stage.status.faults.map(\.title) == ["sda (M)"])
        server.measurements["disk"] = ["sda": "S2", "sdb": "S1"].map {
            Server.part(.drive, $0, [.pendingSectors: 3], serial: $1)
        }
        server.run()
        #expect(server.stage.status.faults.map(\.title) == ["sdb (M)"])
    }

    @Test func eachDoublingIsSentAndTheWorstCountIsKept() throws {
        var server = try Server()
        let sent = [3.0, 5, 6, 11, 24, 30].map { count in
            server.drive([.pendingSectors: count])
            return server.run().count
        }
        #expect(sent == [1, 0, 1, 0, 1, 0])
        try server.restartDaemon()
        #expect(server.run().isEmpty)
        #expect(server.ack("sda") == true)
        #expect(server.run().first?.text.contains("pending sectors 30") == true)
    }

    @Test func unreadableSectorsOnTheLastCopyAreCritical() throws {
        var server = try Server("min_severity = 'critical'")
        server.mirrorDrive()
        server.drive([.pendingSectors: 40])
        #expect(server.run().isEmpty)
        server.uses[0].carries[0].redundancy?.working = 1
        let text = try #require(server.run().first).text
        #expect(text.contains("last copy of the data in md0") && text.contains("Back up the data now"))
    }

    @Test(arguments: [[StateName.smartFailed], []])
    func nobodyIsToldToReplaceTheLastCopy(states: [StateName]) throws {
        var server = try Server()
        server.mirrorDrive()
        server.uses[0].carries[0].redundancy?.working = 1
        server.drive([.reallocatedSectors: 900], states)
        #expect(try #require(server.run().first).text.contains("Do not pull this drive"))
    }

    @Test func acknowledgedSectorsCountAgainOnTheLastCopy() throws {
        var server = try Server("min_severity = 'critical'")
        server.mirrorDrive()
        server.drive([.pendingSectors: 4])
        server.run()
        #expect(server.ack("sda") == true)
        #expect(server.run().isEmpty)
        server.uses[0].carries[0].redundancy?.working = 1
        #expect(try #require(server.run().first).text.contains("Back up the data now"))
    }

    @Test func aFaultThatReturnsRightAfterItsClearIsSentAgain() throws {
        var server = try Server()
        server.drive([.pendingSectors: 3])
        #expect(server.run().count == 1)
        #expect(server.ack("sda") == true)
        server.drive([.pendingSectors: 4])
        #expect(server.headlines().contains { $0.hasPrefix("WARNING a: sda") })
    }

    @Test func aSharedSerialNumberJoinsNoDrives() throws {
        var server = try Server()
        server.measurements["disk"] = ["sda", "sdb"].map { Server.part(.drive, $0, serial: "USB") }
        server.run()
        let readings = server.assessor.readings(at: server.now)
        #expect(try server.records.part(named: "sda", readings).components.map(\.id) == ["id-sda"])
        let refusal = #expect(throws: PartChoice.Refusal.self) { try server.records.part(named: "USB", readings) }
        #expect(refusal?.message.hasSuffix("Use one of id-sda, id-sdb") == true)
    }

    @Test func aKickedMemberEndsWithItsRebuildWhateverElseIsMissing() throws {
        var server = try Server()
        func member(_ name: String, working: Int, isSpare: Bool? = nil) -> DeviceUse {
            let redundancy = Redundancy(members: 2, working: working, needed: 1)
            return DeviceUse(
                component: Server.part(.drive, name).component,
                carries: [Carried(kind: .array, name: "md0", redundancy: redundancy, isSpare: isSpare)])
        }
        func drives(_ names: String...) -> [Measurement] {
            names.map { Server.part(.drive, $0, $0 == "sda" ? [.pendingSectors: 3] : [:], serial: $0) }
        }
        (server.measurements["disk"], server.uses) = (
            drives("sda", "sdb", "sdz"), [member("sda", working: 1, isSpare: true), member("sdb", working: 1)]
        )
        server.run()
        (server.measurements["disk"], server.uses) = (
            drives("sdb", "sdc"), ["sdb", "sdc"].map { member($0, working: 2) }
        )
        server.run()
        #expect(server.records.replacedDrives(server.assessor, at: server.now).map(\.id) == ["id-sda"])
        server.deadProbes = ["bmc"]
        try server.restartDaemon()
        server.run(10)
        #expect(
            server.records.replacedDrives(server.assessor, at: server.now) == [], "its finding could not be cleared")
    }

    /// A rebuild takes hours, and the daemon may start again at any moment of it.
    @Test(arguments: [true, false], [nil, 30, 90, 600] as [Int64?])
    func aPulledDriveIsNoNewsWhileItsArrayIsRebuilt(leftItsArrayFirst: Bool, restartAfter: Int64?) throws {
        var server = try Server()
        func use(_ name: String, working: Int?) -> DeviceUse {
            let array = working.map {
                Carried(kind: .array, name: "md0", redundancy: Redundancy(members: 2, working: $0, needed: 1))
            }
            return DeviceUse(
                component: Server.part(.drive, name).component,
                carries: array.map { [$0, Carried(kind: .mount, name: "/")] } ?? [])
        }
        func fit(_ uses: DeviceUse...) {
            server.uses = uses
            server.measurements["disk"] = uses.map { String($0.component.id.suffix(3)) }.map {
                Server.part(.drive, $0, [.pendingSectors: $0 == "sda" ? 3 : 0], serial: $0)
            }
        }
        fit(use("sda", working: 2), use("sdb", working: 2))
        #expect(server.run().count == 1)
        if leftItsArrayFirst {
            fit(use("sda", working: nil), use("sdb", working: 1))
            server.run()
        }
        fit(use("sdb", working: 1), use("sdc", working: 1))
        var sent = server.headlines(restartAfter ?? 0)
        if restartAfter != nil { try server.restartDaemon() }
        sent += server.headlines(2000)
        #expect(sent == [])
        #expect(server.stage.status.faults.map { $0.advice.contains("when md0 has been rebuilt") } == [true])
    }

    @Test func aMutedPartThatBecomesCriticalIsSentOnce() throws {
        var server = try twoFaultyDrives()
        var mute = NotificationsDocument.Mute(until: .max, owner: "root", reason: "ordered")
        mute.components = ["drive/id-sda"]
        server.stage.status.notifications = NotificationsDocument(monitorRunning: true, channels: [], mute: nil)
        server.stage.status.notifications?.partMutes = [mute]
        server.measurements["disk"] = ["sda": "S1", "sdb": "S2"].map {
            Server.part(.drive, $0, [.pendingSectors: 3], $0 == "sda" ? [.smartFailed] : [], serial: $1)
        }
        #expect(server.headlines(4000).count { $0.hasPrefix("CRITICAL a: sda") } == 1)
    }

    @Test func aMutedPartHidesNoOtherAndIsSummarised() throws {
        var server = try twoFaultyDrives()
        var mute = NotificationsDocument.Mute(until: .max, owner: "root", reason: "swap")
        mute.components = ["drive/id-sda"]
        server.stage.status.notifications = NotificationsDocument(monitorRunning: true, channels: [], mute: nil)
        server.stage.status.notifications?.partMutes = [mute]
        server.measurements["disk"] = ["sda": "S1", "sdb": "S2"].map {
            Server.part(.drive, $0, [.pendingSectors: $0 == "sda" ? 4 : 12], serial: $1)
        }
        #expect(server.run().flatMap(\.notifications).map(\.component) == ["sdb (M)"])
        server.stage.status.notifications?.partMutes = []
        #expect(
            server.run().flatMap(\.notifications).map(\.evidence) == [
                ["Still open: sda (M) is degraded (drive.pending-sectors)"]
            ])
    }

    @Test func aFaultThatCameAndWentDuringAMuteIsSummarised() throws {
        var server = try Server()
        let mute = NotificationsDocument.Mute(until: Stage.epoch + 500, owner: "root", reason: "swap")
        server.stage.status.notifications = NotificationsDocument(monitorRunning: true, channels: [], mute: mute)
        server.heat(101)
        #expect(server.run().isEmpty)
        server.heat(40)
        #expect(server.run().isEmpty)
        try server.stage.restart()
        let summary = try #require(server.run().first)
        #expect(summary.severity == "critical" && summary.text.contains("Came and went: CPU Temp"))
    }

    @Test func theHeartbeatStopsWhileNoChannelDelivers() throws {
        var stage = try Stage(
            "[[channel]]\nurl = 'http://localhost'\n[[channel]]\ntype = 'heartbeat'\nurl = 'http://localhost'")
        #expect(!stage.run().isEmpty)
        stage.state.tested("webhook", failure: DeliveryFailure(reason: "wrong password"))
        try stage.restart()
        #expect(stage.run(300).isEmpty)
        #expect(stage.state.health(of: stage.configuration.channels[0]).error == "wrong password")
        stage.state.tested("webhook", failure: nil)
        #expect(!stage.run().isEmpty && stage.state.health(of: stage.configuration.channels[0]).error == nil)
    }

    @Test func aCrashIsOneMessageAndItsEndAnother() throws {
        var stage = try Stage()
        stage.run()
        (stage.status.cluster.nodes[1].online, stage.status.cluster.nodes[1].unclean) = (false, true)
        stage.status.peer[0].freshness = .stale
        #expect(stage.run(10).isEmpty)
        stage.status.cluster.nodes[1].unclean = false
        stage.status.cluster.nodes[1].lastFencing = FencingRecord(
            action: "off", succeeded: true, completed: stage.now.wall)
        stage.status.cluster.transition = .idle
        let pages = stage.run(300)
        #expect(pages.map(\.title) == ["[Forewarn] CRITICAL b: the node was fenced and is offline"])
        #expect(pages.flatMap(\.notifications).map(\.kind) == [.peer, .fencing])
        #expect(pages.first?.text.contains("forewarn recover b") == true)
        stage.status.cluster.nodes[1].online = true
        #expect(stage.run(60).isEmpty)
        stage.status.peer[0].freshness = .fresh
        #expect(stage.headlines() == ["RESOLVED b: the node is back"])
    }
}
