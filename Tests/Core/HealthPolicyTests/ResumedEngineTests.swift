import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// An engine after a restart or a reload.
@Suite struct ResumedEngineTests {
    @Test(arguments: [false, true]) func everyStoredMemberSurvives(isCooling: Bool) {
        func at(_ nanoseconds: Int64) -> MonotonicInstant { MonotonicInstant(nanoseconds: nanoseconds) }
        func stamp(_ nanoseconds: Int64) -> Stamp { Stamp(boot: "boot", at: at(nanoseconds), node: "a") }
        var state = DecisionState()
        (state.held, state.evacuateValue, state.evacuatedAt, state.aside) = (.standby, -70000, stamp(1), "n0")
        (state.moves, state.evacuations) = ([stamp(2)], [stamp(3)])
        state.powerOff = .init(nonce: "n1", cause: "c1", also: ["c4"], reason: "r", since: stamp(5), requested: true)
        state.putOff = .init(nonce: "n2", cause: "c2", reason: "r", since: stamp(6), requested: false)
        state.withdrawn = .init(nonce: "n3", cause: "c3", reason: "r", since: stamp(7), requested: true)
        state.fenced = [
            .init(node: "b", nonce: "n4", at: stamp(8), succeeded: true, standbyLifted: true),
            .init(node: "b", nonce: "n5", at: stamp(9), succeeded: false, standbyLifted: false),
            .init(node: "b", nonce: "n6", at: stamp(10), succeeded: false, standbyLifted: false, isOpen: true),
        ]
        (state.answeredCauses, state.mayLiftMark, state.mayRecover) = (["fan"], true, true)
        (state.coolsDown, state.coolingSince) = isCooling ? (nil, stamp(11)) : (true, nil)
        state.hold = .init(owner: "root", reason: "work", since: stamp(12))
        state.seen = .init(boot: "boot", at: at(13))
        var engine = DecisionEngine(configuration: DecisionConfiguration(scoreMargin: 10), state: state)
        engine.configure(DecisionConfiguration(scoreMargin: 20))
        state.mayLiftMark = nil
        #expect(engine.state == state, "only a clear has to be repeated after a restart")
    }

    /// Fails if a component keeps a copy of a setting that a reload does not replace.
    @Test func aReloadReachesEveryComponent() {
        var other: DecisionConfiguration = DecisionConfiguration(scoreMargin: 20)
        (other.intentSettle, other.peerTimeToLive, other.recoveryDwell) = (.seconds(7), .seconds(77), .seconds(777))
        var engine: DecisionEngine = DecisionEngine(configuration: DecisionConfiguration(), state: DecisionState())
        engine.configure(other)
        #expect(engine == DecisionEngine(configuration: other, state: DecisionState()))
    }
}
