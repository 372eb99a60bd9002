package import HealthModel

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
        /// The answer is only outstanding, as after a restart. nil is no.
        package var isPending: Bool?
        /// The doctor check or alarm, and its node, resource or device.
        package var code: CheckCode
        package var subject: String
        package var affects: Check.Effect
        package var next: NextStep?
    }

    package var state: State
    /// A few words to follow `label`.
    package var summary: String
    /// Most fundamental first. Includes the critical alarms; empty unless `state` is `notProtected`.
    package var reasons: [Reason]
    /// Whether each would work now; nil on a standalone server.
    package var crashRecovery: FailoverOutlook.State?
    package var evacuation: FailoverOutlook.State?
    /// The step to take first; nil unless `state` is `notProtected`.
    package var next: NextStep?
    /// When a rate limit or the recovery dwell stops delaying evacuations, as words; nil unless they alone do.
    package var pausedUntil: String?

    package var outlook: FailoverOutlook? {
        guard let crashRecovery, let evacuation else { return nil }
        return FailoverOutlook(crashRecovery: crashRecovery, evacuation: evacuation, pausedUntil: pausedUntil)
    }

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
            let isFaulty: Bool = status.health == .green && status.openProblems.contains { $0.severity > .advisory }
            summary =
                (isFaulty ? "a part needs repair" : "hardware health is \(status.health.rawValue)")
                + (status.platform?.adapter(on: status.node).map {
                    "; this is a \($0.name) node (mode: \(status.mode))"
                }
                    ?? "; there is no cluster to fail over to")
            return
        }
        let readiness: AgentReadiness = AgentReadiness(status)
        let all: [Check] = readiness.checks.filter(\.isObstacle)
        let obstacles: [Check] = readiness.lasting(among: all)
        let modes: [(node: String, mode: AgentMode)] =
            [(status.node, status.mode)]
            + status.peer.filter { status.peer.count == 1 || $0.freshness == .fresh && status.serves($0.node) }.map {
                ($0.node, $0.mode ?? "unknown")
            }
        let outlook: FailoverOutlook = FailoverOutlook(
            all, acts: modes.allSatisfy { $0.mode == .act })
        (crashRecovery, evacuation) = (outlook.crashRecovery, outlook.evacuation)
        if obstacles.isEmpty, !all.isEmpty { pausedUntil = status.pacingEnd }
        if let first = obstacles.first {
            state = .notProtected
            summary = "\(first.summary) (mode: \(status.mode))"
            reasons = obstacles.map {
                Reason(
                    message: $0.message, isPlanned: $0.isPlanned, isPending: readiness.isPending($0) ? true : nil,
                    code: $0.code, subject: $0.subject, affects: $0.affects, next: $0.next)
            }
            next = NextStep.first(of: obstacles)
        } else if let passive = modes.first(where: { $0.mode != .act }) {
            state = .monitoringOnly
            let subject: String = modes.allSatisfy { $0.mode == passive.mode } ? "a failing node" : passive.node
            summary = "\(subject) is not evacuated automatically (mode: \(passive.mode))"
        } else {
            state = .protected
            summary = "automatic failover and fencing are ready (mode: act)"
        }
    }
}
