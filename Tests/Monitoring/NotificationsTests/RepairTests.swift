import AgentAPI
import HealthModel
import HealthTestKit
import Testing

@testable import Notifications

/// What operators do between a warning and its end.
@Suite struct RepairTests {
    @Test func clearingAfterOneRepairKeepsTheFaultOfAnotherDrive() throws {
        var server = try Server()
        server.drive([.reallocatedSectors: 0])
        server.run(30)
        server.drive([.reallocatedSectors: 64])
        server.run()
        try server.restartDaemon()
        server.run(30)
        server.clear()
        #expect(server.headlines() == [] && server.stage.status.health == .yellow)
    }

    @Test func aSleepingDriveWithANewLetterIsRenamedAndIsNoWorse() throws {
        var server = try Server()
        server.drive([:], [.smartFailed])
        server.run()
        try server.restartDaemon()
        server.measurements["disk"] = [
            Measurement(
                component: Component(kind: .drive, id: "id-sda", name: "sdc (M)"), condition: .asleep,
                identity: ["serial": "S1"]),
            Server.part(.drive, "sdb", [:], [.smartPassed], serial: "S2"),
        ]
        #expect(server.headlines() == [])
        server.clear()
        #expect(server.stage.status.openProblems.map(\.title) == ["sdc (M)"])
        #expect(!StatusText.lines(server.stage.status).joined().contains("sda"))
    }

    @Test(arguments: [false, true])
    func anEmptySlotIsNoRepair(isSupply: Bool) throws {
        var server = try Server()
        let sent = try [3, 0, 1].map { bits in
            server.sensors = server.sensors.with(
                isSupply ? .powerSupply("PSU1 Status", bits: bits) : .driveSlot(bits: bits))
            if isSupply { try server.restartDaemon() }
            return server.run().map(\.severity)
        }
        #expect(sent == [["warning"], [], ["resolved"]])
    }

    @Test func aDriveThatGivesNoStatusHasNotPassed() throws {
        var server = try Server()
        let states = [[StateName.smartFailed], [], [.smartPassed]].map { states in
            server.drive([:], states)
            return server.run().flatMap(\.notifications).map(\.state)
        }
        #expect(states == [[.firing], [.firing], [.resolved]])
    }

    @Test func theWorseRuleLeadsAndNoSerialIsFromBeforeTheBoot() throws {
        var server = try Server()
        server.parts = [Part(location: "power supply 1", serial: "OLD")]
        server.run(30)
        server.parts = nil
        try server.restartDaemon()
        let sent = [5, 7].flatMap { bits in
            var supply = SensorReading.powerSupply("PSU1 Status", bits: bits)
            supply.entity = "power supply 1"
            server.sensors = server.sensors.with(supply)
            return server.run().flatMap(\.notifications)
        }
        #expect(sent.last?.advice == "Replace this power supply.")
        #expect(sent.map(\.part?.serial) == [nil, nil])
    }

    @Test func aRestartDoesNotMakeAFailingDriveAcceptable() throws {
        var server = try Server()
        for count in [0.0, 30] {
            server.drive([.reportedUncorrectable: count])
            server.run(50)
        }
        try server.restartDaemon()
        server.run(50)
        #expect(server.ack("sda") == false)
    }

    @Test func anArrayThatLosesAMemberAgainIsSent() throws {
        var server = try Server()
        let counts = [4.0, 5, 4].map { left in
            server.measurements["raid"] = [
                Server.part(.array, "md1", [.arrayMembers: 6, .arrayMembersWorking: left], [.arrayDegraded])
            ]
            return server.headlines().count
        }
        #expect(counts == [1, 0, 1])
    }
}
