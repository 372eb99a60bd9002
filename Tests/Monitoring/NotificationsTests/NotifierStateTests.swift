import AgentAPI
import AgentConfiguration
import HealthModel
import PartRecords
import Testing

@testable import Notifications

@Suite struct NotifierStateTests {
    @Test func aFindingBeginsEscalatesOnceAndEnds() throws {
        var stage = try Stage()
        stage.find(.advisory)
        #expect(stage.headlines() == [])
        stage.find(.failing, ["CPU"], .suspected)
        #expect(stage.headlines() == [])
        stage.find(.degraded)
        #expect(
            stage.run().map(\.text) == [
                """
                WARNING a: CPU is degraded (rule.degraded)
                  Since: 2027-01-15T08:03:22Z
                  Evidence: CPU reads 93
                  Forewarn: Nothing is moved for this.
                  What to do: Check the fans.

                Sent by Forewarn on a.
                """
            ])
        stage.find(.failing)
        #expect(stage.headlines() == ["CRITICAL a: CPU is failing (rule.failing)"])
        for severity in [Finding.Severity.degraded, .failing] {
            stage.find(severity)
            try stage.restart()
            #expect(stage.headlines() == [])
        }
        var ended = try #require(stage.answer.problems?.first)
        ended.outcome = .resolved
        stage.find(.advisory)
        stage.status.problems = [ended]
        #expect(stage.headlines() == ["RESOLVED a: CPU is failing (rule.failing)"])
    }

    @Test func aStoppedOrStartingDaemonResolvesNothing() throws {
        var stage = try Stage()
        stage.find(.failing)
        stage.run()
        stage.isDaemonUp = false
        #expect(stage.headlines(20) == [])
        #expect(stage.headlines() == ["CRITICAL a: forewarnd does not answer"])
        (stage.isDaemonUp, stage.status.health, stage.status.assessment.findings) = (true, .unknown, [])
        #expect(stage.headlines() == ["RESOLVED a: forewarnd does not answer"])
        stage.status.health = .green
        stage.find(.failing, ["CPU"], .suspected)
        #expect(stage.headlines() == [])
    }

    @Test func anAlarmMustLastAndIsNotIdentifiedByItsText() throws {
        var stage = try Stage()
        let alarm = Alarm(Alarm.Code(rawValue: "code"), subject: "vm", .warning, "text")
        stage.status.alarmDetails = [alarm]
        #expect(stage.headlines(20) == [])
        stage.status.alarmDetails = []
        #expect(stage.headlines() == [])
        stage.status.alarmDetails = [alarm]
        #expect(stage.headlines() == ["WARNING a: alarm code (vm)"])
        stage.status.alarmDetails[0].message = "newer text"
        let reminders = stage.run(25 * 3600, step: 600).flatMap(\.notifications)
        #expect(reminders.map(\.state) == [.reminder, .reminder] && reminders.last?.evidence == ["newer text"])
    }

    @Test func changesAreGroupedAndRateLimited() throws {
        var stage = try Stage()
        var sizes: [Int] = []
        for count in 1...40 {
            stage.find(.degraded, (1...count).map { "FAN\($0)" })
            sizes += stage.run(2).map(\.notifications.count)
        }
        sizes += stage.run().map(\.notifications.count)
        #expect(sizes == [4, 30, 6])
    }

    @Test func aFailedFencingComesWithTheManualSteps() throws {
        var stage = try Stage()
        stage.status.cluster.quorate = true
        stage.run()
        stage.status.peer[0].freshness = .absent
        (stage.status.cluster.nodes[1].online, stage.status.cluster.nodes[1].unclean) = (false, true)
        stage.status.cluster.nodes[1].lastFencing = FencingRecord(
            action: "off", succeeded: false, completed: stage.now.wall)
        let notices = stage.run().flatMap(\.notifications)
        #expect(notices.map { $0.advice.contains("stonith_admin --confirm b") } == [true, true])
    }

    @Test func theSurvivorReportsItsPeerWithTheLastKnownReason() throws {
        var stage = try Stage()
        (stage.status.peer[0].health, stage.status.peer[0].reason) = (.red, "DIMM 3 failed")
        stage.run()
        try stage.restart()
        (stage.status.peer[0].freshness, stage.status.peer[0].reason) = (.absent, nil)
        stage.status.cluster.nodes[1].online = false
        stage.status.cluster.nodes[1].lastFencing = FencingRecord(
            action: "off", succeeded: true, completed: stage.now.wall)
        let notices = stage.run().flatMap(\.notifications)
        #expect(
            notices.map(\.headline) == [
                "CRITICAL b: the node was fenced and is offline", "UPDATE b: the node was fenced (off)",
            ])
        #expect(notices.allSatisfy { $0.evidence == ["Last known state: red, DIMM 3 failed"] })
        stage.status.cluster = ClusterDocument(unreachable: "stopped")
        #expect(stage.headlines() == [])
    }

    @Test(arguments: [true, false]) func oneOfSeveralSurvivorsReportsADeadNode(otherNotifies: Bool) throws {
        var stage = try Stage()
        stage.status.peer += stage.status.peer
        stage.status.cluster.nodes.append(stage.status.cluster.nodes[1])
        (stage.status.peer[1].node, stage.status.cluster.nodes[2].name) = ("c", "c")
        (stage.status.peer[1].notifies, stage.status.cluster.nodes[1].online) = (otherNotifies, false)
        stage.status.cluster.nodes[1].lastFencing = FencingRecord(
            action: "off", succeeded: true, completed: stage.now.wall)
        #expect(stage.headlines().count == (otherNotifies ? 0 : 2))
        // The duty changes hands, which resolves nothing.
        stage.status.peer[1].notifies = !otherNotifies
        #expect(stage.headlines() == (otherNotifies ? ["CRITICAL b: the node was fenced and is offline"] : []))
        stage.status.cluster.nodes[1].online = true
        #expect(stage.headlines() == ["RESOLVED b: the node is back"])
    }

    @Test(arguments: [true, false]) func aMissingAgentIsReportedOnlyIfItHasRun(hasRun: Bool) throws {
        var stage = try Stage()
        if hasRun { stage.run() }
        (stage.status.peer[0].freshness, stage.status.peer[0].lacksAgent) = (.absent, true)
        #expect(stage.headlines() == (hasRun ? ["CRITICAL b: its Forewarn agent is silent"] : []))
    }

    @Test func aSilentPeerIsOneProblem() throws {
        var stage = try Stage()
        stage.status.peer[0].freshness = .stale
        stage.status.alarmDetails = [Alarm(Alarm.Code(rawValue: "peer-silent"), subject: "b", .critical, "silent")]
        #expect(stage.headlines() == ["CRITICAL b: its Forewarn agent is silent"])
        stage.status.cluster.nodes[1].online = false
        #expect(stage.headlines() == ["CRITICAL b: the node is offline"])
    }

    @Test func retriesOfAFailedFencingAreOneEvent() throws {
        var stage = try Stage()
        var headlines: [String] = []
        for succeeded in [false, false, false, true] {
            stage.status.cluster.nodes[1].lastFencing = FencingRecord(
                action: "off", succeeded: succeeded, completed: stage.now.wall)
            headlines += stage.headlines()
        }
        #expect(headlines == ["CRITICAL b: fencing failed (off)", "CRITICAL b: the node was fenced (off)"])
    }

    @Test func eventsWhileStoppedAreSentOnceAndThoseBeforeTheFirstStartNever() throws {
        var stage = try Stage()
        stage.entries.append(stage.entry(outcome: "confirmed", age: 3600))
        #expect(stage.headlines() == [])
        stage.entries.append(stage.entry(outcome: "confirmed"))
        stage.withoutMove.append(stage.entry(outcome: "confirmed", rung: "avoid"))
        stage.withoutMove.append(stage.entry(outcome: "unconfirmed", rung: "power-off"))
        stage.seconds += 86_400
        try stage.restart()
        #expect(
            stage.headlines() == [
                "CRITICAL a: evacuation is complete", "CRITICAL a: power-off of its peer is not confirmed",
            ])
        try stage.restart()
        #expect(stage.headlines() == [])
    }

    @Test(arguments: [false, true]) func anEmptyNodeDoesNotPageThatItsEvacuationIsBlocked(isOver: Bool) throws {
        var stage = try Stage()
        let app = ResourceView(
            id: "app", agent: "ocf:x", role: "Started", nodes: ["b"], managed: true, blocked: false, failed: false,
            clone: nil, group: nil)
        stage.status.cluster.resources = [ResourceDocument(app)]
        stage.entries = [stage.entry(outcome: nil)]
        stage.entries[0].stoppedBy = ["peer-agent-fresh": "b has published no status"]
        stage.find(.failing)
        stage.entries[0].causes = stage.status.assessment.findings.map(\.id)
        #expect(!stage.headlines(20).contains { $0.contains("evacuation") })
        if isOver { stage.find(.failing, []) }
        stage.run(20)
        stage.status.cluster.resources[0].nodes = ["a"]
        #expect(stage.headlines().contains("CRITICAL a: evacuation is blocked") == !isOver)
    }

    @Test func aRehearsalThatIsOverReportsNoMoveThatItDidNotMake() throws {
        var stage = try Stage()
        stage.entries = [stage.entry(outcome: nil)]
        stage.entries[0].causes = [TestFault.findingID]
        #expect(stage.headlines(200) == [])
    }

    @Test func realNewsNeverSharesAMessageWithARehearsal() {
        var real = Notice(.finding, key: "fan", .warning, node: "a", summary: "a fan", advice: "", at: 1)
        var test = Notice(.finding, key: "test", .critical, node: "a", summary: "a test", advice: "", at: 1)
        (real.state, test.isRehearsal) = (.resolved, true)
        var outbox = Outbox()
        outbox.enqueue([test, real])
        #expect(outbox.batch(bytes: .max) == [real])
        outbox.discard { $0 == real }
        #expect(outbox.batch(bytes: .max) == [test])
    }

    @Test func anEvacuationIsFollowedThroughItsPhases() throws {
        var stage = try Stage()
        stage.entries = [stage.entry(outcome: nil)]
        #expect(stage.headlines(20) == [])
        stage.entries[0].stoppedBy = ["peer-better": "b is red"]
        #expect(stage.run().first?.text.contains("Blocked because b is red") == true)
        (stage.entries[0].stoppedBy, stage.status.mode) = (nil, "shadow")
        #expect(stage.run().first?.text.contains("Would have carried out the evacuation; the mode is shadow") == true)
        stage.entries[0].carriedOut = true
        (stage.entries[0].outcome, stage.entries[0].unfinished) = ("confirmed", true)
        #expect(stage.headlines() == ["CRITICAL a: evacuation has started"])
    }

    @Test(arguments: ["only-good-copy", "standalone-health-unknown"])
    func anAlarmThatCannotBeEvaluatedIsNotResolved(code: String) throws {
        var stage = try Stage()
        stage.status.alarmDetails = [Alarm(Alarm.Code(rawValue: code), .critical, "text")]
        stage.run()
        stage.status.alarmDetails = []
        if code == "only-good-copy" { stage.status.cluster.reachable = false } else { stage.status.health = .unknown }
        #expect(stage.headlines() == [])
        (stage.status.cluster.reachable, stage.status.health) = (true, .green)
        #expect(stage.headlines() == ["RESOLVED a: \(AlarmFacts(Alarm.Code(rawValue: code)).title)"])
    }

    @Test func aFailingPartThatFailsIsNotifiedOnceMore() throws {
        var stage = try Stage()
        let counts = [Finding.Severity.failing, .failed, .failing, .failed].map { severity in
            stage.find(severity)
            return stage.headlines().count
        }
        #expect(counts == [1, 1, 0, 0])
    }

    @Test func aHoveringReadingIsOneRecordedEvacuation() throws {
        var stage = try Stage()
        stage.status.mode = "shadow"
        let counts = [Finding.Severity.degraded, .degraded, .advisory].map { between in
            stage.find(between)
            stage.run()
            stage.find(.failing)
            var entry = stage.entry(outcome: nil)
            entry.causes = stage.status.assessment.findings.map(\.id)
            stage.entries.append(entry)
            return stage.headlines().count { $0.contains("evacuation") }
        }
        #expect(counts == [1, 0, 1])
    }

    @Test func theEvacuationBelongsToItsIncidentAndPagesOnlyIfItFails() throws {
        var stage = try Stage()
        stage.find(.failing)
        stage.entries = [stage.entry(outcome: "confirmed")]
        stage.entries[0].causes = stage.status.assessment.findings.map(\.id)
        stage.status.alarmDetails = [
            Alarm(
                Alarm.Code(rawValue: "node-unhealthy"), .critical,
                "a is unhealthy (CPU: rule.failing) and runs no services")
        ]
        stage.status.alarmDetails[0].brief = "a is unhealthy and runs no services"
        let notices = stage.run().flatMap(\.notifications)
        #expect(
            notices.map(\.headline) == [
                "CRITICAL a: CPU is failing (rule.failing)", "UPDATE a: evacuation is complete",
            ])
        #expect(
            notices.map(\.severity) == [.critical, .warning]
                && notices.allSatisfy { $0.incident == "finding/temperature/CPU@1800000002" })
        #expect(notices.first?.action == "a is unhealthy and runs no services.")
        stage.entries[0].outcome = "failed"
        #expect(stage.headlines() == ["CRITICAL a: evacuation is not confirmed"])
    }

    @Test func aRestartedDaemonHasTimeToRaiseItsAlarmsAgain() throws {
        var stage = try Stage()
        stage.status.alarmDetails = [Alarm(Alarm.Code(rawValue: "code"), .warning, "text")]
        stage.run()
        (stage.status.alarmDetails, stage.status.uptimeMilliseconds) = ([], 0)
        #expect(stage.headlines() == [])
        stage.status.uptimeMilliseconds = 400_000
        #expect(stage.headlines() == ["RESOLVED a: alarm code"])
    }

    @Test(arguments: ["slack", "ntfy"], [false, true])
    func aStormIsOneSummary(type: String, isDown: Bool) throws {
        var stage = try Stage("[[channel]]\ntype = '\(type)'\nurl = 'http://localhost/topic'")
        (stage.rejects, stage.broken) = ({ $0.text.count > (type == "slack" ? 2000 : 4000) }, isDown ? [type] : [])
        stage.find(.degraded, (1...50).map { "FAN\($0)" })
        var messages = stage.run()
        stage.find(.degraded, [])
        messages += stage.run()
        stage.broken = []
        messages += stage.run(900)
        #expect(
            messages.map { $0.text.prefix { $0 != "." } }
                == ["50 open (0 critical), 0 ended", "0 open (0 critical), 50 ended"].suffix(isDown ? 1 : 2))
    }

    @Test func aBrokenChannelOrAStoppedMonitorShowsInStatusCheckAndMetrics() throws {
        var stage = try Stage()
        (stage.status.standalone, stage.broken) = (true, ["webhook"])
        stage.find(.degraded)
        stage.run()
        stage.find(.degraded, [])
        var watch = ChannelWatch(names: [], at: stage.now.instant)
        func shown() -> String {
            stage.status.notifications = watch.document(at: stage.now.instant)
            return (StatusText.lines(stage.status) + CheckResult(stage.status).lines).joined()
                + Metrics(status: stage.status, sensors: SensorsDocument(node: "a", components: [])).text
        }
        #expect(["WARNING   No notification channel", "FOREWARN OK"].allSatisfy { shown().contains($0) })
        watch.received(stage.configuration.channels.map(stage.state.health), at: stage.now.instant)
        let labels = "{node=\"a\",channel=\"webhook\"}"
        #expect(
            ["WARNING - Notification channel webhook is failing", "channel_up\(labels) 0", "queue_length\(labels) 1"]
                .allSatisfy { shown().contains($0) })
        stage.seconds += 60
        #expect(shown().contains("WARNING - forewarn-monitor is not running"))
    }

    @Test func alertmanagerGetsEachWorseningAndNoWarningThatNeverFired() throws {
        var stage = try Stage()
        let ends = [Finding.Severity.failing, .failed, .advisory].map { severity in
            stage.find(severity)
            return stage.run().flatMap { AlertmanagerAlert.all(in: $0, at: 0) }.map {
                "\($0.labels["severity"] ?? "") \($0.endsAt?.suffix(6) ?? "open")"
            }
        }
        #expect(ends == [["critical open"], ["critical open", "critical 10:00Z"], ["critical 00:00Z"]])
    }

    @Test func eachPhaseIsItsOwnAlert() throws {
        var stage = try Stage()
        stage.entries = [stage.entry(outcome: "failed")]
        let first = stage.run()
        stage.entries[0].outcome = "confirmed"
        let alerts = (first + stage.run()).flatMap { AlertmanagerAlert.all(in: $0, at: Stage.epoch) }
        #expect(Set(alerts.map(\.labels)).count == 2)
    }

    @Test func aRejectedNoticeDoesNotBlockTheOthersAndCriticalOnesGoFirst() throws {
        var stage = try Stage()
        stage.rejects = { $0.notifications.count > 2 || $0.text.contains("FAN2") }
        stage.find(.degraded, ["FAN1", "FAN2", "FAN3"])
        stage.entries = [stage.entry(outcome: "confirmed")]
        let messages = stage.run(1200)
        #expect(messages.flatMap(\.notifications).map(\.component).prefix(3) == ["", "FAN1", "FAN3"])
        #expect(messages.map(\.dropped).reduce(0, +) == 1)
    }

    @Test func aStandaloneServerHasNoEvacuations() throws {
        var stage = try Stage()
        (stage.status.standalone, stage.status.cluster, stage.status.mode) = (
            true, ClusterDocument(unreachable: ""), "shadow"
        )
        stage.entries = [stage.entry(outcome: nil)]
        stage.find(.failing)
        #expect(
            stage.run().flatMap(\.notifications).map(\.action) == ["This server is standalone, so nothing is moved."])
    }

    @Test func aBrokenChannelIsReportedAndCatchesUp() throws {
        var stage = try Stage(
            "[[channel]]\nurl = 'http://localhost'\n[[channel]]\nname = 'pager'\nurl = 'http://localhost'\nmin_severity = 'critical'"
        )
        stage.broken = ["pager"]
        stage.find(.failing)
        let report = stage.run(600).last?.notifications.last
        #expect(report?.summary == "notification channel pager is failing" && report?.evidence == ["refused"])
        stage.find(.advisory)
        stage.run()
        stage.broken = []
        try stage.restart()
        let late = stage.run(2)
        #expect(late.flatMap(\.notifications).map(\.state) == [.firing, .resolved])
        #expect(late.map(\.severity) == ["resolved"])
        #expect(stage.headlines() == ["RESOLVED a: notification channel pager is failing"])
    }

    @Test func aFullQueueKeepsEventsAndCountsItsLoss() throws {
        var stage = try Stage()
        stage.entries = [stage.entry(outcome: "confirmed")]
        stage.run(2)
        stage.find(.degraded, (1...249).map { "FAN\($0)" })
        let messages = stage.run(240, step: 60)
        #expect(messages.map(\.dropped) == [50])
        #expect(messages.flatMap(\.notifications).count == Outbox.capacity)
        #expect(messages.first?.notifications.first?.kind == .evacuation)
    }

    @Test func aNewChannelLearnsOfActiveProblemsAndAlertmanagerIsRefreshed() throws {
        var stage = try Stage()
        stage.find(.failing)
        stage.run()
        stage.configuration = try Stage("[[channel]]\ntype = 'alertmanager'\nurl = 'http://localhost'").configuration
        let alerts = stage.run(150).flatMap { AlertmanagerAlert.all(in: $0, at: Stage.epoch) }
        #expect(alerts.count == 3 && Set(alerts.map(\.labels)).count == 1)
    }
}
