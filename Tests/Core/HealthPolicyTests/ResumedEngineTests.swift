import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// An engine that continues from a checkpoint, as after a reload or in a replay.
@Suite struct ResumedEngineTests {
    @Test(arguments: [false, true]) func everyMemberSurvivesAnotherConfiguration(isPublished: Bool) {
        func at(_ nanoseconds: Int64) -> MonotonicInstant { MonotonicInstant(nanoseconds: nanoseconds) }
        func stamp(_ nanoseconds: Int64) -> Stamp { Stamp(boot: "boot", at: at(nanoseconds), node: "a") }
        var state = DecisionState()
        (state.held, state.evacuateValue, state.evacuatedAt, state.aside) = (.standby, -70000, stamp(1), "n0")
        (state.moves, state.evacuations, state.mildChanges) = ([stamp(2)], [stamp(3)], [stamp(4)])
        state.powerOff = .init(nonce: "n1", cause: "c1", also: ["c4"], reason: "r", since: stamp(5), requested: true)
        state.putOff = .init(nonce: "n2", cause: "c2", reason: "r", since: stamp(6), requested: false)
        state.withdrawn = .init(nonce: "n3", cause: "c3", reason: "r", since: stamp(7), requested: true)
        state.fenced = [
            .init(node: "b", nonce: "n4", at: stamp(8), succeeded: true, standbyLifted: true),
            .init(node: "b", nonce: "n5", at: stamp(9), succeeded: false, standbyLifted: false),
            .init(node: "b", nonce: "n6", at: stamp(10), succeeded: false, standbyLifted: false, isOpen: true),
        ]
        (state.answeredCauses, state.mayLiftMark, state.mayRecover) = (["fan"], true, true)
        (state.coolsDown, state.coolingSince) = isPublished ? (true, nil) : (nil, stamp(11))
        state.hold = .init(owner: "root", reason: "work", since: stamp(12))
        state.seen = .init(boot: "boot", at: at(13))
        let intent = PeerStatement.Intent(nonce: "n7", value: -60000, moves: true)
        let peer = EngineCheckpoint.Peer(
            content: .absent, readAt: at(14), boot: "b1", sequence: 3, provedAt: at(15), leftBoots: ["b0"],
            other: .init(boot: "b0", sequence: 9))
        var record = EngineCheckpoint(
            configuration: DecisionConfiguration(scoreMargin: 10), state: state, peers: ["b": peer],
            announced: isPublished
                ? .init(intent: intent, at: at(16), rounds: 2, published: true, publishedAt: at(17)) : nil,
            backOffUntil: isPublished ? nil : at(18), yieldedTo: "n8", wellSince: at(19), aloneAt: at(20),
            causesSharedSince: ["heat": at(21)], oneSided: .init(since: at(22), causes: [.mains]),
            retryAfter: ["publish": at(23)],
            failing: ["publish": .init(since: at(24), last: at(25), message: "timeout")], refusedSince: ["b": at(26)],
            withoutFencerSince: at(27), unknownSince: ["b": at(28)], unprovedSince: at(29), drainedSince: at(30),
            busySince: at(31),
            migrations: .init(attempts: ["vm": .init(count: 1, blockedSince: at(32))]))
        let engine = DecisionEngine(configuration: record.configuration, resuming: record)
        record.configuration.scoreMargin = 20
        let resumed = DecisionEngine(configuration: record.configuration, resuming: engine)
        #expect(resumed.checkpoint == record)
        #expect(resumed.state == state)
    }
}
