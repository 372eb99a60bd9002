internal import HealthModel

/// Whether automatic failover and fencing would work now, and if not, why. What cannot be determined counts against it.
package struct Protection: Codable, Equatable, Sendable {
    package enum State: String, Codable, Sendable {
        case protected
        /// Nothing is in the way, except that an agent is not in mode `act`.
        case monitoringOnly = "monitoring-only"
        case notProtected = "not-protected"
        /// Configured without a cluster.
        case standalone
    }

    package struct Reason: Codable, Equatable, Sendable {
        /// The cause, then the remedy.
        package var message: String
        /// It follows from an operator's command or from configured pacing, not from a fault.
        package var isPlanned: Bool
    }

    package var state: State
    /// A few words to follow `label`.
    package var summary: String
    /// Most fundamental first. Includes the critical alarms; empty unless `state` is `notProtected`.
    package var reasons: [Reason]

    package var isProtected: Bool { state == .protected }
    package var headline: String { "\(label): \(summary)" }

    package var label: String {
        switch state {
        case .protected: "PROTECTED"
        case .monitoringOnly: "MONITORING ONLY"
        case .notProtected: "NOT PROTECTED"
        case .standalone: "STANDALONE"
        }
    }

    package init(_ status: StatusDocument) {
        reasons = []
        guard status.standalone != true else {
            state = .standalone
            summary = "hardware health is \(status.health.rawValue); there is no cluster to fail over to"
            return
        }
        let obstacles: [FailoverObstacle] = FailoverObstacle.all(in: status)
        let modes: [(node: String, mode: String)] =
            [(status.node, status.mode)] + status.peer.map { ($0.node, $0.mode ?? "unknown") }
        if let first = obstacles.first {
            state = .notProtected
            summary = "\(first.summary) (mode: \(status.mode))"
            reasons = obstacles.map { Reason(message: $0.message, isPlanned: $0.isPlanned) }
        } else if let passive = modes.first(where: { AgentMode(rawValue: $0.mode) != .act }) {
            state = .monitoringOnly
            let subject: String = modes.allSatisfy { $0.mode == passive.mode } ? "a failing node" : passive.node
            summary = "\(subject) is not evacuated automatically (mode: \(passive.mode))"
        } else {
            state = .protected
            summary = "automatic failover and fencing are ready (mode: act)"
        }
    }
}
