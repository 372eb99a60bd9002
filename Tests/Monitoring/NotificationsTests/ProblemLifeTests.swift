import AgentAPI
import AgentConfiguration
import HealthModel
import HealthPolicy
import HealthTestKit
import PartRecords
import Testing

@testable import Notifications

/// From readings to messages.
@Suite struct ProblemLifeTests {
    @Test func eachWorseRuleAndEachLostMemberIsSent() throws {
        var server = try Server()
        server.mirrorDrive()
        let steps: [(inout Server) -> Void] =
            [
                { $0.drive([.pendingSectors: 1]) }, { $0.drive([.pendingSectors: 900]) },
                { $0.drive([.pendingSectors: 900], [.smartFailed]) },
            ]
            + [5.0, 4].map { left in
                {
                    $0.measurements["raid"] = [
                        Server.part(.array, "md1", [.arrayMembers: 6, .arrayMembersWorking: left], [.arrayDegraded])
                    ]
                }
            }
            + [4.0, 0].map { free in { $0.measurements["system"] = [Server.part(.fileSystem, "/", [.spaceFree: free])] }
            }
            + [93.0, 101].map { value in { $0.heat(value) } }
        let sent = steps.map { step in
            step(&server)
            return server.run().flatMap(\.notifications).map(\.change)
        }
        #expect(sent == [[nil], [.worse], [.worse], [nil], [.worse], [nil], [.worse], [nil], [.worse]])
    }

    @Test func aSecondOverheatingAfterALastingImprovementIsSent() throws {
        var server = try Server()
        let counts = [(93.0, 200), (83, 100), (93, 200), (83, 1200), (93, 200)].map { value, seconds in
            server.heat(value)
            return server.headlines(Int64(seconds)).count
        }
        #expect(counts == [1, 0, 0, 0, 1])
    }

    @Test func faultsThatOnlyThePastShowsSurviveRestarts() throws {
        var server = try Server()
        server.drive([.reallocatedSectors: 0])
        server.measurements["memory"] = [Server.part(.memory, "DIMM", [.correctedErrors: 0])]
        server.measurements["nic"] = ["eth0", "eth1"].map { Server.part(.nic, $0, [:], [.carrierUp]) }
        server.run()
        server.drive([.reallocatedSectors: 64])
        server.measurements["memory"] = [Server.part(.memory, "DIMM", [.correctedErrors: 300])]
        server.measurements["nic"]?.removeLast()
        server.sensors = server.sensors.with(.powerSupply("PSU1 Status", bits: 0))
        let logOnly = SensorReading.powerSupply("PS9", bits: 0, number: 99)
        server.log = [.event(1, of: logOnly, typeCode: 8, offset: 1, timestamp: Int64(server.stage.now.wall))]
        #expect(server.headlines().count == 5)
        let faults = Set(server.stage.status.assessment.findings.map(\.id))
        for _ in 0..<2 {
            try server.restartDaemon()
            #expect(server.headlines(600) == [])
            #expect(
                server.stage.status.health == .yellow
                    && faults.isSubset(of: server.stage.status.assessment.findings.map(\.id)))
        }
        server.log.append(.event(2, of: logOnly, typeCode: 8, offset: 1, .deassertion))
        #expect(server.headlines() == ["RESOLVED a: PS9 is degraded (power-supply.failed)"])
        server.drive([.reallocatedSectors: 0], serial: "S2")
        #expect(server.headlines() == ["REPLACED a: sda (M) is degraded (drive.reallocated-sectors-growing)"])
        server.stage.seconds += 86_400
        #expect(server.run().flatMap(\.notifications).filter { $0.outcome == .resolved }.map(\.component) == ["DIMM"])
        server.clear()
        #expect(server.run().flatMap(\.notifications).map(\.outcome) == [.cleared, .cleared])
        #expect(server.stage.status.health == .green)
    }

    @Test func theFirstReadingAfterARestartDoesNotTurnANodeGreen() throws {
        var server = try Server()
        server.drive([.pendingSectors: 1])
        server.run()
        try server.restartDaemon()
        server.run(10)
        #expect(server.stage.status.health == .yellow)
    }

    @Test func aDeadProbeIsNoAllClearAndOneFaultPagesOnce() throws {
        var server = try Server("min_severity = 'critical'")
        let hot = "a: CPU Temp is failing (temperature.upper-critical)"
        server.heat(93)
        let page = server.run().flatMap(\.notifications)
        #expect(
            page.map(\.headline) == ["CRITICAL \(hot)"]
                && page.first?.advice == "Check heat sink, fans and airflow of this node.")
        #expect(StatusText.lines(server.stage.status).count { $0.hasPrefix("CRITICAL") } == 1)
        server.deadProbes = ["bmc"]
        #expect(server.headlines(400) == ["CRITICAL \(hot), no longer visible"])
        try server.restartDaemon()
        #expect(server.headlines(2000) == [] && CheckResult(server.stage.status).state == .critical)
        #expect(server.stage.status.health == .unknown)
        server.deadProbes = []
        server.heat(45)
        #expect(server.headlines() == ["RESOLVED \(hot)"])
    }

    @Test func aFailedUnusedDriveWarnsAndAnUnusedPortDoesNot() throws {
        var server = try Server()
        server.measurements["disk"] = [
            Server.part(.drive, "sda", [:], [.smartFailed]), Server.part(.nic, "eth3", [:], [.carrierLost]),
        ]
        server.uses = server.measurements["disk", default: []].map { DeviceUse(component: $0.component, carries: []) }
        #expect(server.headlines() == ["WARNING a: sda (M) is failing (drive.smart-failed)"])
        #expect(server.stage.status.health == .green && CheckResult(server.stage.status).state == .warning)
        #expect(server.assessor.readings(at: server.now).first { $0.component.kind == .drive }?.verdict == .failing)
    }

    @Test func aSupplyIsNamedByItsEntityAndOnlyByAnUnambiguousFRU() throws {
        for twins in [false, true] {
            var server = try Server()
            server.parts = [
                Part(location: Part.server, serial: "TAG"), Part(location: "power supply 2", serial: "PS\r\n2"),
            ]
            if twins { server.parts?.append(Part(location: "power supply 2", serial: "other")) }
            for number in 1...2 {
                server.sensors.append(.powerSupply("Status", bits: number == 2 ? 0x0B : 1, number: 40 + number))
                server.sensors[server.sensors.count - 1].entity = "power supply \(number)"
            }
            let text = try #require(server.run().first?.text)
            #expect(
                ["a: power supply 2 Status is", "service tag TAG", "input lost", "power cord"].allSatisfy {
                    text.contains($0)
                })
            #expect(text.contains("serial PS") != twins && !text.contains("\r\n"))
        }
    }

    @Test(arguments: ["advisory", "warning"])
    func advisoriesAreSentOnRequest(threshold: String) throws {
        var server = try Server("min_severity = '\(threshold)'")
        let watchdog = SensorReading.discrete(.other, "Watchdog 2", "Watchdog", bits: 0, number: 90)
        server.log = [.event(1, of: watchdog, typeCode: 0x23, offset: 1)]
        #expect(server.headlines() == [])
        server.log.append(.event(2, of: watchdog, typeCode: 0x23, offset: 1, timestamp: 1_700_000_900))
        try server.restartDaemon()
        server.drive([.reallocatedSectors: 8])
        let expected = [
            "ADVISORY a: Watchdog logged an event (watchdog.reset)",
            "ADVISORY a: sda (M) needs attention (drive.reallocated-sectors)",
        ]
        #expect(server.headlines(4000) == (threshold == "advisory" ? expected : []))
        try server.restartDaemon()
        #expect(server.headlines() == [])
    }

    @Test func slowFlappingIsAnnouncedOnce() throws {
        var server = try Server()
        var sent: [Message] = []
        for _ in 0..<12 {
            server.heat(82)
            sent += server.run(30)
            server.heat(72)
            sent += server.run(90)
        }
        #expect(sent.flatMap(\.notifications).map(\.change) == [nil, nil, .flapping])
        #expect(server.run(700).map(\.severity) == ["resolved"])
    }

    @Test func aRepairResolvesWithoutABMCAndAnOptionalBMCIsNotDown() throws {
        var server = try Server()
        server.deadProbes = ["bmc"]
        server.drive([.pendingSectors: 1])
        server.run()
        server.drive([.pendingSectors: 0])
        #expect(server.run().map(\.severity) == ["resolved"] && server.stage.status.health == .unknown)
        server.assessor = Assessor(configuration: AssessorConfiguration(requiredProbes: [], optionalProbes: ["bmc"]))
        var bmc = ReportBuilder()
        server.assessor.received(bmc.failure(at: server.now, code: "no-device"), at: server.now)
        #expect(server.headlines() == [])
        let metrics = Metrics(status: server.stage.status, sensors: SensorsDocument(node: "a", components: [])).text
        #expect(metrics.contains("forewarn_probe_up{node=\"a\",probe=\"bmc\"} 1"))
    }

    @Test func anAcknowledgedCountWarnsOnlyWhenItGrows() throws {
        var server = try Server()
        server.drive([.reportedUncorrectable: 1, .pendingSectors: 8])
        server.run()
        #expect(["CPU Temp", "/dev/sda"].map { server.ack($0) } == [false, true])
        try server.restartDaemon()
        #expect(
            server.run().flatMap(\.notifications).map(\.outcome) == [.acknowledged]
                && server.stage.status.health == .green)
        server.drive([.reportedUncorrectable: 1, .pendingSectors: 0])
        #expect(server.headlines() == [])
        server.drive([.reportedUncorrectable: 1, .pendingSectors: 1])
        #expect(server.run().map(\.severity) == ["warning"])
        #expect(server.ack("S1") == true)
        server.run()
        server.drive([.reportedUncorrectable: 1], serial: "S2")
        #expect(server.run().map(\.severity) == ["warning"])
        server.drive([.pendingSectors: 900], serial: "S2")
        server.run()
        #expect(server.ack("sda") == false)
    }

    @Test(arguments: [
        HealthOverride(component: "sda", effect: .ignore, reason: "known"),
        HealthOverride(rule: "drive.*", effect: .cap(severity: .advisory), reason: "known"),
        HealthOverride(component: "CPU Temp", effect: .thresholds(values: ["upper_non_critical": 88]), reason: "known"),
    ])
    func anOverrideSilencesAndRepairsNothing(entry: HealthOverride) throws {
        var server = try Server()
        server.drive([:], [.smartFailed])
        server.heat(82)
        server.run()
        server.assessor.setOverrides([entry])
        let sent = server.run()
        #expect(sent.flatMap(\.notifications).map(\.outcome) == [.silenced])
        #expect(sent.allSatisfy { $0.title.contains("SILENCED") && $0.text.contains("(known)") })
    }

    @Test func aMuteDelaysWhatLastsAndStopsNoHeartbeat() throws {
        var server = try Server("[[channel]]\ntype = 'heartbeat'\nurl = 'http://localhost'")
        let mute = NotificationsDocument.Mute(until: Stage.epoch + 900, owner: "root", reason: "swap")
        server.stage.status.notifications = NotificationsDocument(monitorRunning: true, channels: [], mute: mute)
        server.heat(93)
        server.drive([.pendingSectors: 1])
        #expect(server.run(300).map(\.notifications.count) == [0, 0, 0, 0, 0])
        server.heat(45)
        server.stage.isDaemonUp = false
        try server.stage.restart()
        #expect(server.run(300).isEmpty)
        server.stage.isDaemonUp = true
        #expect(
            server.headlines(600) == [
                "CRITICAL a: a mute has ended, with 1 fault to report",
                "WARNING a: sda (M) is degraded (drive.pending-sectors)",
            ])
    }
}
