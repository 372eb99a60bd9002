import HealthModel
import Testing

@testable import HealthPolicy

/// Node a has survived the crash of b, whose event log is clean.
@Suite struct RepairPolicyTests {
    private static let wall: Int64 = 1_800_000_000

    private func input(_ state: CrashReport.State?, at second: Int = 0) -> RepairPolicy.Input {
        let now = MonotonicInstant(nanoseconds: 0).advanced(by: .seconds(second))
        var view = ClusterView(
            observedAt: now, localNode: "a", dc: "a", quorate: true, maintenanceMode: false, transition: .idle,
            stonithEnabled: true, stonithAction: "off", symmetric: true,
            nodes: ["a", "b"].map {
                NodeView(
                    name: $0, id: $0, online: $0 == "a", unclean: false, standby: false, maintenance: false,
                    pending: false,
                    shutdown: false, isDC: $0 == "a", transientHealth: .absent, permanentHealth: .absent,
                    standbyMark: nil,
                    statement: "")
            }, resources: [], fencePaths: [], replicated: [])
        view.nodes[1].lastFencing = FencingRecord(action: "off", succeeded: true, completed: Self.wall)
        view.nodes[1].crash = state.map { CrashReport(fencedAt: Self.wall, $0, "Clean.") }
        view.repairs = RepairFacts()
        view.repairs?.reported = state == nil ? [] : ["b"]
        return RepairPolicy.Input(
            view: view, mode: .act, isHeld: false, isFit: true, peers: [:], now: now, wall: Self.wall + Int64(second))
    }

    @Test func aFencingIsExaminedOnceButAgainIfThatCouldNotBeOrdered() throws {
        var policy = RepairPolicy(startedAt: 0)
        for status in [ActionOutcome.Status.failed, .confirmed] {
            let next = policy.next(input(nil))
            let decision = try #require(next)
            #expect(decision.repair == .examine(node: "b", CrashReport(fencedAt: Self.wall, .pending)))
            policy.finished(decision, ActionOutcome(status: status, message: "", finishedAt: input(nil).now))
        }
        #expect(policy.next(input(.pending)) == nil)
    }

    @Test func aRestartNeedsEveryCondition() {
        let cases: [(String?, (inout RepairPolicy.Input) -> Void)] = [
            (nil, { _ in }), ("the mode is shadow", { $0.mode = .shadow }), ("a node is on hold", { $0.isHeld = true }),
            ("it is not known to be off", { $0.view.nodes[1].unclean = true }),
            ("it is out of service", { $0.view.nodes[1].standby = true }),
            ("its fencing is more than ten minutes ago", { $0.wall += 601 }),
            ("it was restarted within the last day", { $0.view.repairs?.restartedAt["b"] = Self.wall - 80_000 }),
            ("Redis would overwrite writes that only it has", { $0.view.repairs?.overwritten = ["b"] }),
        ]
        for (obstacle, change) in cases {
            var (policy, changed) = (RepairPolicy(startedAt: 0), input(.examined))
            change(&changed)
            let expected: Repair =
                obstacle.map {
                    .recordCrash(
                        node: "b", CrashReport(fencedAt: Self.wall, .clean, "Clean. It is not restarted: \($0)."))
                }
                ?? .restart(node: "b", CrashReport(fencedAt: Self.wall, .restarting, "Clean."))
            #expect(policy.next(changed)?.repair == expected)
        }
    }

    /// The service publishes its result and ends, while the daemon still holds an older reading.
    @Test func aRestartIsGivenUpOnlyByAReadingFromAfterItsEnd() {
        var policy = RepairPolicy(startedAt: 0)
        #expect([0, 1].map { policy.next(input(.restarting, at: $0)) } == [nil, nil])
        #expect(policy.awaitsReading(input(.restarting, at: 2)))
        #expect(policy.next(input(.restarting, at: 3))?.repair.word == "record-crash")
    }

    @Test func aRejoinStartsWhenTheHoldEndsAndFailsIfItsServiceNeverDoes() {
        var (policy, held) = (RepairPolicy(startedAt: 0), input(.clean))
        held.view.repairs?.needs = ["pg"]
        held.view.repairs?.areCopiesRepaired = false
        held.isHeld = true
        #expect(policy.next(held) == nil && !policy.awaitsReading(held))
        var free = held
        free.isHeld = false
        #expect(policy.awaitsReading(free))
        #expect(policy.next(free)?.repair == .rejoin(RejoinRecord(.due)))
        free.view.repairs?.rejoin = .requested
        #expect(policy.next(free) == nil)
        free.now = free.now.advanced(by: .seconds(31))
        #expect(policy.awaitsReading(free))
        #expect(policy.next(free)?.reason == "its service did not start")
    }
}
