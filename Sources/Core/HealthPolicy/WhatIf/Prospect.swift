package import HealthModel

/// What would be decided in a situation: the assessment, and the first thing that would be done about it.
package struct Prospect: Equatable, Sendable {
    package var health: NodeHealth
    package var score: Int?
    /// The rung that the assessment would call for, and the one that the node would be on.
    package var wanted: Rung
    package var held: Rung
    /// nil: nothing would be done. An announcement is followed to what it announces.
    package var action: Action?
    /// Workload that the action would move.
    package var moves: [String]
    package var gate: [GateAnswer]
    package var reason: String
    /// `crm_simulate` was not asked: it was taken to find a place for everything that is to move, and to move nothing else.
    package var assumesPlacement: Bool

    /// Whether another one is decided, not merely said in other words.
    func isSameDecision(as other: Prospect) -> Bool {
        health == other.health && wanted == other.wanted && held == other.held && does == other.does
            && gate.isOpen == other.gate.isOpen
    }

    /// The action without its reason and nonces.
    var does: Doing? { action.map { Doing($0.kind) } }

    enum Doing: Hashable, Sendable {
        case announces, withdraws, moves(HealthLevel), publishes(HealthLevel), records(HealthLevel), standby(String),
            lifts(String),
            requests, takesBack
        case fences(String), retries(String), updatesPreferences, stopsWorkload, resumesWorkload, powersOn(String)

        init(_ kind: Action.Kind) {
            self =
                switch kind {
                case .announce: .announces
                case .withdraw: .withdraws
                case .updatePreferences: .updatesPreferences
                case .move(let level): .moves(level)
                case .publish(let level): .publishes(level)
                case .recordPermanentHealth(let value): .records(HealthLevel(wireValue: value))
                case .standby(let node, _), .banGuests(let node, _): .standby(node)
                case .liftStandby(let node, _): .lifts(node)
                case .retryMigration(let resource): .retries(resource)
                case .stopWorkload: .stopsWorkload
                case .resumeWorkload: .resumesWorkload
                case .powerOnPeer(let node, _): .powersOn(node)
                case .requestPowerOff: .requests
                case .withdrawPowerOffRequest: .takesBack
                case .fencePeer(let node, _, _): .fences(node)
                }
        }
    }
}

extension Prospect {
    /// Half a sentence with "would": "would evacuate svc", from what was decided.
    package var words: String {
        let colour = score.map { "\(health.rawValue) with score \($0)" } ?? health.rawValue
        let closed = gate.closed.map(\.question.rawValue).joined(separator: ", ")
        let stopped =
            wanted.isEvacuation && !held.isEvacuation && !gate.closed.isEmpty
            ? "; \(wanted.rawValue) would be needed, but blocked (\(closed))" : ""
        guard let does else {
            if !stopped.isEmpty { return "would do nothing (\(colour))\(stopped)" }
            return "would stay at level \(held.rawValue) (\(colour))"
        }
        let end = wanted == .powerOff ? ", and ask to be powered off after that" : ""
        switch does {
        case .updatesPreferences: return "would update its location preferences"
        case .announces: return "would announce a move"
        case .withdraws: return "would withdraw the announced move"
        case .moves:
            return moves.isEmpty
                ? "would mark itself as evacuated (\(colour))\(end)"
                : "would evacuate \(moves.joined(separator: ", ")) (\(colour))\(end)"
        case .publishes(.avoid):
            return "would mark itself as a node to avoid (\(colour))\(stopped)"
        case .publishes: return "would be a target for resources again (\(colour))"
        case .records(let level):
            return level == .unmarked
                ? "would remove its flag for a fault that can corrupt data"
                : "would flag itself for a fault that can corrupt data\(end)"
        case .standby:
            return moves.isEmpty
                ? "would go into standby\(end)"
                : "would evacuate \(moves.joined(separator: ", ")) by going into standby (\(colour))\(end)"
        case .retries(let guest): return "would retry the live migration of \(guest)"
        case .lifts(let node): return "would lift the standby of \(node)"
        case .stopsWorkload: return "would stop the workload before the battery ends"
        case .resumesWorkload: return "would start the workload again"
        case .powersOn(let node): return "would power \(node) on again"
        case .requests: return "would ask to be powered off"
        case .takesBack: return "would withdraw its power-off request"
        case .fences(let node): return "would power \(node) off at its own request"
        }
    }
}
