import AgentAPI
import HealthModel
import Testing

@testable import Notifications

/// Outages and losses of protection, at the shipped timings.
@Suite struct ProtectionNoticeTests {
    private let ban = Check(.crash, subject: "a", affects: .both, "app cannot fail over from a")

    private func protectedPair() throws -> Stage {
        var stage = try Stage()
        (stage.status.cluster.quorate, stage.status.cluster.transition, stage.status.readiness) = (true, .idle, [:])
        stage.status.fencing = ["a", "b"].map { FencingDocument(target: $0, device: $0, proved: true, evidence: "") }
        run(["app", "vip"], in: &stage)
        try #require(headlines(&stage) == [] && stage.status.protection?.isProtected == true)
        return stage
    }

    private func run(_ running: [String], in stage: inout Stage) {
        stage.status.cluster.resources = ["app", "vip"].map { id in
            ResourceDocument(
                ResourceView(
                    id: id, agent: "ocf:x", role: "Started", nodes: running.contains(id) ? ["a"] : [], managed: true,
                    blocked: false, failed: false, clone: nil, group: nil))
        }
    }

    private func headlines(_ stage: inout Stage, _ seconds: Int64 = 100) -> [String] {
        stage.status.protection = Protection(stage.status)
        return stage.headlines(seconds)
    }

    @Test func anAwaitedPeerStartsAndEndsNoNotice() throws {
        var stage: Stage = try protectedPair()
        stage.status.peer[0].freshness = .stale
        for (isAwaited, count) in [(true, 0), (false, 1), (true, 0), (false, 0)] {
            stage.status.peer[0].isAwaited = isAwaited
            #expect(headlines(&stage, 200).count == count)
        }
    }

    @Test func anOutageIsSentAndSoAreItsGrowthAndItsEnd() throws {
        var stage = try protectedPair()
        run(["app"], in: &stage)
        #expect(headlines(&stage) == ["CRITICAL a: vip is not running"])
        // Pacemaker tries again.
        stage.status.cluster.transition = .active
        #expect(headlines(&stage) == [])
        stage.status.cluster.transition = .idle
        run([], in: &stage)
        #expect(headlines(&stage) == ["CRITICAL a: 2 services are down: app, vip, worse than before"])
        run(["app", "vip"], in: &stage)
        #expect(headlines(&stage) == ["RESOLVED a: 2 services are down: app, vip"])
    }

    /// Also after a restart of the daemon or the monitor, and however often the same has happened before.
    @Test(arguments: UInt64(1)...100) func nothingAboutProtectionStaysOpenOnceItIsBack(seed: UInt64) throws {
        var (random, stage) = (SeededGenerator(state: seed), try protectedPair())
        var (open, steps) = (Set<String>(), [String]())
        func pass(_ seconds: Int64) {
            stage.status.protection = Protection(stage.status)
            for notice in stage.run(seconds).flatMap(\.notifications) {
                if notice.state == .resolved { open.remove(notice.id) } else { open.insert(notice.id) }
            }
            stage.status.uptimeMilliseconds? += seconds * 1000
        }
        for _ in 0..<4 {
            for _ in 0..<3 {
                let step = try #require(["ban", "hold", "outage", "daemon", "monitor"].randomElement(using: &random))
                switch step {
                case "ban": stage.status.cluster.faults = [ban]
                case "hold":
                    stage.status.hold = HoldDocument(
                        owner: "root", reason: "repair", ageMilliseconds: 0, remainingMilliseconds: nil)
                // A service that fails again and again is flapping.
                case "outage" where !steps.contains(step): run(["app"], in: &stage)
                case "daemon": stage.status.uptimeMilliseconds = 0
                default: try stage.restart()
                }
                steps.append(step)
                pass(try #require([4, 34, 100].randomElement(using: &random)))
            }
            (stage.status.cluster.faults, stage.status.hold) = (nil, nil)
            run(["app", "vip"], in: &stage)
            // alarm_delay, min_interval and group_wait.
            pass(100)
            try #require(open.isEmpty, "\(steps)")
            steps.append("repair")
        }
    }

    @Test func aLossIsNotResolvedWhileAnotherObstacleHidesIt() throws {
        var stage = try protectedPair()
        stage.status.cluster.faults = [ban]
        #expect(headlines(&stage) == ["CRITICAL a: not protected: app cannot fail over from a"])
        (stage.status.cluster.nodes[1].standby, stage.status.cluster.faults) = (true, nil)
        #expect(headlines(&stage) == ["UPDATE a: not protected: b is in standby"])
        stage.status.cluster.nodes[1].standby = false
        #expect(headlines(&stage) == ["RESOLVED a: the loss of protection has ended"])
    }

    @Test(arguments: [(Finding.Consequence.none, "moves this node's services away."), (.corruptsData, "powered off")])
    func aFaultPolledBeforeTheDecisionAnnouncesTheMove(consequence: Finding.Consequence, action: String) throws {
        var stage = try protectedPair()
        stage.find(.failing)
        (stage.status.health, stage.status.assessment.findings[0].consequence) = (.red, consequence)
        let text = try #require(stage.run().first).text
        #expect(text.contains(action) && !text.contains("Nothing is moved"), "\(text)")
    }

    @Test(arguments: [(NodeHealth.green, true), (.unknown, true), (.red, false)])
    func nobodyIsToldToMoveToAnUnhealthyPeer(peer: NodeHealth, isTold: Bool) throws {
        var stage = try protectedPair()
        stage.find(.failing)
        stage.status.alarmDetails = [Alarm(.evacuationBlocked, .critical, "blocked")]
        stage.status.peer[0].health = peer
        #expect(FaultResponse(stage.answer).operatorMoves == isTold)
    }

    @Test func aHoldIsAWarningAndTheDwellIsNothing() throws {
        var stage = try protectedPair()
        stage.status.hold = HoldDocument(owner: "root", reason: "test", ageMilliseconds: 0, remainingMilliseconds: nil)
        #expect(headlines(&stage) == ["WARNING a: protection is paused: a is on hold"])
        (stage.status.hold, stage.status.recovering) = (nil, ["a"])
        #expect(headlines(&stage) == ["RESOLVED a: protection is paused: a is on hold"])
        #expect(
            stage.status.protection?.outlook?.line
                == "Crash recovery: ready. Evacuation: paused until a has been healthy for long enough.")
        #expect(stage.status.protection?.isProtected == true)
    }

    @Test func aRepairDoesNotHideACauseThatNeedsAPerson() throws {
        var stage = try protectedPair()
        stage.status.cluster.faults = [Check(.replication, subject: "db", affects: .both, "no replica", awaits: "b")]
        stage.status.cluster.nodes[1].rejoin = RejoinRecord(.running)
        #expect(headlines(&stage) == [] && stage.status.protection?.next?.text.hasSuffix("nothing to do.") == true)
        stage.status.fencing[1].proved = false
        #expect(headlines(&stage) == ["CRITICAL a: not protected: b cannot be fenced"])
        #expect(stage.status.protection?.next?.kind == .person)
        #expect(stage.status.protection?.reasons.contains { $0.message.contains("nothing to do") } == false)
    }

    @Test func anUnrelatedCriticalFaultDoesNotHideTheLoss() throws {
        var stage = try protectedPair()
        stage.status.alarmDetails = [Alarm(.stateUnwritable, .critical, "disk full")]
        #expect(headlines(&stage).count == 1)
        stage.status.cluster.faults = [ban]
        #expect(headlines(&stage) == ["CRITICAL a: not protected: app cannot fail over from a"])
    }

    @Test func aRepairThatFailsPagesAgainAndOneThatRunsDoesNot() throws {
        var stage = try protectedPair()
        stage.status.cluster.faults = [Check(.replication, subject: "db", affects: .both, "no replica", awaits: "b")]
        for (state, severity) in [(nil, "critical"), (RejoinRecord.State.running, "warning"), (.failed, "critical")] {
            stage.status.cluster.nodes[1].rejoin = state.map { RejoinRecord($0, "No space left.") }
            stage.status.protection = Protection(stage.status)
            #expect(stage.run().map(\.severity) == [severity])
        }
    }

    @Test func aSlowMovePagesOnlyIfItGetsNowhere() throws {
        var stage = try protectedPair()
        (stage.status.cluster.faults, stage.status.cluster.transition) = ([ban], .active)
        #expect(headlines(&stage, 250) == [])
        #expect(headlines(&stage) == ["CRITICAL a: not protected: app cannot fail over from a"])
    }

    @Test(arguments: [("0", 0), ("b", 1)]) func oneNodeOfAPairReportsTheLoss(peer: String, count: Int) throws {
        var stage = try protectedPair()
        (stage.status.peer[0].node, stage.status.cluster.nodes[1].name, stage.status.fencing[1].target) = (
            peer, peer, peer
        )
        (stage.status.peer[0].notifies, stage.status.cluster.faults) = (true, [ban])
        #expect(headlines(&stage).count == count)
    }

    @Test func aDatabaseIsNamedWithoutItsAddress() throws {
        var stage = try protectedPair()
        stage.status.cluster.resources[1].helps = "app"
        #expect(stage.status.placement == "app runs on a.")
        stage.status.cluster.resources[1].nodes = []
        #expect(headlines(&stage) == ["CRITICAL a: vip is not running"])
        stage.status.cluster.resources[0].nodes = []
        #expect(Protection(stage.status).reasons.map(\.subject) == ["app"])
    }

    @Test func statusLeadsWithTheStoppedService() throws {
        var stage = try protectedPair()
        run(["vip"], in: &stage)
        stage.status.cluster.nodes[1].online = false
        #expect(Protection(stage.status).headline == "NOT PROTECTED: app is not running (mode: act)")
    }
}
