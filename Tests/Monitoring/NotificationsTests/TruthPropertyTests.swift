import AgentAPI
import AgentConfiguration
import HealthModel
import Testing

@testable import Notifications

/// Every message agrees with the status at the moment when it is sent, however long it has been queued.
@Suite struct TruthPropertyTests {
    private enum Change: CaseIterable {
        case crash, failedFencing, fencing, cause, boot, ban, losesReplica, rejoins, asks, repaired, moves, stops
        case channelFails, channelWorks
    }

    private func pair() throws -> Stage {
        var stage = try Stage()
        (stage.status.cluster.quorate, stage.status.cluster.transition, stage.status.readiness) = (true, .idle, [:])
        stage.status.fencing = ["a", "b"].map { FencingDocument(target: $0, device: $0, proved: true, evidence: "") }
        stage.status.cluster.resources = [
            ResourceDocument(
                ResourceView(
                    id: "db", agent: "ocf:x", role: "Started", nodes: ["a"], managed: true, blocked: false,
                    failed: false, clone: nil, group: nil))
        ]
        return stage
    }

    private func apply(_ change: Change, to stage: inout Stage) {
        var (peer, cluster) = (stage.status.cluster.nodes[1], stage.status.cluster)
        switch change {
        case .crash where peer.online: (peer.online, peer.unclean, peer.rejoin, peer.crash) = (false, true, nil, nil)
        case .failedFencing where peer.unclean, .fencing where peer.unclean:
            peer.lastFencing = FencingRecord(action: "off", succeeded: change == .fencing, completed: stage.now.wall)
            peer.unclean = change != .fencing
            if change == .fencing { cluster.resources[0].nodes = ["a"] }
        case .cause where !peer.online && !peer.unclean:
            peer.crash = CrashReport(fencedAt: peer.lastFencing?.completed ?? 0, .fault, "CPU2 has failed.")
        case .boot where !peer.unclean: peer.online = true
        case .ban: cluster.faults = [Check(.crash, subject: "a", affects: .both, "db is banned from b")]
        case .losesReplica:
            cluster.faults = [Check(.replication, subject: "db", affects: .both, "no replica", awaits: "b")]
        case .rejoins where peer.online: peer.rejoin = RejoinRecord(.running)
        case .asks where peer.online: peer.rejoin = RejoinRecord(.asks, "Discard?")
        case .repaired: (cluster.faults, peer.rejoin) = (nil, nil)
        case .moves: cluster.resources[0].nodes = [peer.online && cluster.resources[0].nodes == ["a"] ? "b" : "a"]
        case .stops: cluster.resources[0].nodes = []
        case .channelFails: stage.broken = Set(stage.configuration.channels.map(\.name))
        case .channelWorks: stage.broken = []
        default: break
        }
        cluster.nodes[1] = peer
        (stage.status.cluster, stage.status.peer[0].freshness) = (cluster, peer.online ? .fresh : .absent)
        stage.status.protection = Protection(stage.status)
    }

    private func check(_ notice: Notice, _ status: StatusDocument, _ context: Comment) {
        let (peer, reasons) = (status.cluster.nodes[1], Protection(status).reasons)
        let text = notice.text
        #expect(!text.contains("has not been fenced") && !text.contains("--confirm") || peer.unclean, context)
        #expect(!text.contains("forewarn recover") || !peer.online, context)
        #expect(!text.contains("db runs") && !text.contains("db is not") || text.contains(status.placement), context)
        if notice.kind == .peer, peer.crash != nil, !peer.online {
            #expect(text.contains("CPU2") && !text.contains("state: green"), context)
        }
        let needsPerson = reasons.contains { $0.next?.kind == .person }
        #expect(!text.contains("nothing to do") || !needsPerson, context)
        if notice.kind == .alarm {
            let advice = [reasons.first { $0.message.hasPrefix(notice.evidence[0]) }?.next, Protection(status).next]
            #expect(advice[0] != nil && advice.contains { $0?.text == notice.advice }, context)
        }
    }

    @Test(arguments: UInt64(1)...200) func everyMessageAgreesWithTheStatus(seed: UInt64) throws {
        var (random, stage, steps) = (SeededGenerator(state: seed), try pair(), [String]())
        var isLossSent = false
        for _ in 0..<25 {
            let change = try #require(Change.allCases.randomElement(using: &random))
            let seconds = try #require([2, 4, 20, 40, 130].randomElement(using: &random))
            apply(change, to: &stage)
            steps.append("\(change) \(seconds)")
            for message in stage.run(Int64(seconds)) {
                for notice in message.notifications where ProtectionProblems.isLoss(notice.id) {
                    if notice.state == .resolved {
                        #expect(isLossSent && stage.status.protection?.isProtected == true, "\(steps)")
                    }
                    isLossSent = notice.state != .resolved
                }
                for notice in message.notifications where notice.state != .resolved && notice.kind != .channel {
                    if message.text.contains(notice.text) { check(notice, stage.status, "\(steps): \(notice.text)") }
                }
            }
        }
    }

    @Test func aLossThatReturnsIsSentAgainAndASelfRepairIsNot() throws {
        var stage = try pair()
        for (change, headlines) in [
            (Change.rejoins, []), (.losesReplica, []), (.asks, ["CRITICAL a: not protected: no replica"]),
            (.ban, ["CRITICAL a: not protected: db is banned from b, worse than before"]),
            (.repaired, ["RESOLVED a: the loss of protection has ended"]),
            (.ban, ["CRITICAL a: not protected: db is banned from b"]),
        ] {
            apply(change, to: &stage)
            #expect(stage.headlines() == headlines, "\(change)")
        }
    }

    @Test func aPageDoesNotWaitForTheIntervalAndIsNotWorseThanNothing() throws {
        var stage = try pair()
        stage.find(.degraded, ["FAN"])
        #expect(stage.headlines(10).count == 1)
        stage.find(.degraded, ["FAN", "CPU"])
        stage.run(2)
        stage.status.assessment.findings.removeLast()
        let fan = stage.status.assessment.findings
        stage.find(.failing, ["CPU"])
        stage.status.assessment.findings += fan
        let sent = stage.run(10).flatMap(\.notifications)
        #expect(sent.map(\.severity) == [.critical] && sent.first?.change == nil)
    }
}
