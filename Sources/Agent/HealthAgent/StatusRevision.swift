internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import PartRecords

/// A number that changes when the status may say something new, other than an age. Far cheaper than the status itself.
struct StatusRevision {
    private struct Basis: Equatable {
        /// The journal has every change of findings, alarms, decisions and mode.
        let journalled: Int
        let records: Int
        let viewedAt: MonotonicInstant?
        let isReachable: Bool
        let score: Int?
        let senses: [SenseStatus.Freshness]
        /// nil for a peer that is not fresh.
        let peers: [PeerStatement?]
    }

    private var basis: Basis?
    /// Does not continue an earlier daemon's.
    private(set) var number: UInt32 = .random(in: 0 ... .max)

    mutating func update(_ agent: RecordedAgent, _ keeper: RecordsKeeper, at now: MonotonicInstant) {
        let machine: AgentStateMachine = agent.machine
        let peers: [PeerStatement?] = (machine.cluster.lastView?.peers ?? []).map { node in
            guard case .fresh(var statement, _) = machine.engine.peerKnowledge(of: node.name, at: now) else {
                return nil
            }
            (statement.seq, statement.dwell) = (0, nil)
            return statement
        }
        let current: Basis = Basis(
            journalled: agent.journalled, records: keeper.records.revision,
            viewedAt: machine.cluster.lastView?.observedAt,
            isReachable: machine.cluster.isReachable, score: machine.assessment.score?.points,
            senses: machine.assessment.senses.map(\.freshness), peers: peers)
        if current != basis { (basis, number) = (current, number &+ 1) }
    }
}
