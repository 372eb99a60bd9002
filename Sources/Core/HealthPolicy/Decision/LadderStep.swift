package import HealthModel

/// One rung of the automatic ladder as data: what has to be answered yes before it, how long it may take and what ends it. The
/// engine goes by it, and docs/design/failover.md shows it. Every change is said to the peer, and read back with its word, before it is made.
package struct LadderStep: Equatable, Sendable {
    package var rung: Rung
    /// Asked in this order; the answer of `crm_simulate` comes last, once all others are yes.
    package var gate: [GateQuestion]
    /// The same for a node that carries no workload, which moves nothing. Its dwell would outlast what both nodes suffer from, and
    /// leave the pair without a target.
    package var gateOfEmpty: [GateQuestion]
    /// Longer is an alarm that says what to look at.
    package var deadline: Limit
    /// Kept for so long after its cause is gone; nil: ends with its finding, which takes `recovery_readings` good readings.
    package var dwell: Limit?

    /// By the name of its key in the configuration, or by its value where it has none.
    package enum Limit: String, Sendable {
        /// For a value to be written and read back: what fails once often succeeds at the next attempt.
        case write = "20s"
        case vacateDeadline = "vacate_deadline"
        case recoveryDwell = "recovery_dwell"
    }

    package static let all: [LadderStep] = [
        LadderStep(rung: .observe, gate: settled, gateOfEmpty: settled, deadline: .write),
        LadderStep(rung: .avoid, gate: settled, gateOfEmpty: settled, deadline: .write),
        LadderStep(
            rung: .evacuate, gate: marking + moving, gateOfEmpty: marking + [.notEnvironment],
            deadline: .vacateDeadline,
            dwell: .recoveryDwell),
        LadderStep(
            rung: .standby, gate: marking + moving, gateOfEmpty: marking + [.notEnvironment], deadline: .vacateDeadline,
            dwell: .recoveryDwell),
        // Asked by the peer, of which the node that is to go off has asked it; that one carries nothing any more.
        LadderStep(
            rung: .powerOff, gate: switchingOff, gateOfEmpty: switchingOff, deadline: .vacateDeadline),
    ]

    package static func of(_ rung: Rung) -> LadderStep {
        // One row a rung: a test counts them.
        all.first { $0.rung == rung } ?? all[0]
    }

    /// By the plan for what both nodes share: the node is switched off afterwards, so that of an empty one all but the budget
    /// is asked as well.
    package static let consolidation = LadderStep(
        rung: .powerOff, gate: marking + staying + [.moveInterval, .budget], gateOfEmpty: marking + staying,
        deadline: .vacateDeadline, dwell: .recoveryDwell)

    private static let settled: [GateQuestion] = [.clusterReachable, .quorate, .notInMaintenance, .noTransition]
    private static let marking = settled + [.peerAgentFresh, .noHold]
    private static let moving: [GateQuestion] = [
        .peerOnline, .peerBetter, .notEnvironment, .replicaInSync, .replicationLinkHealthy, .fencePathProved,
        .moveInterval, .budget,
    ]
    private static let staying: [GateQuestion] = [
        .peerOnline, .peerBetter, .replicaInSync, .replicationLinkHealthy, .fencePathProved,
    ]
    private static let switchingOff =
        settled + [.selfGreen, .targetVacated, .fencePathProved, .causeNotAnswered, .noHold]
}

extension DecisionConfiguration {
    /// How long a rung may take before it raises an alarm.
    func deadline(of rung: Rung) -> Duration {
        switch LadderStep.of(rung).deadline {
        case .write: .seconds(20)
        case .vacateDeadline: vacateDeadline
        case .recoveryDwell: recoveryDwell
        }
    }
}
