package import HealthModel

/// Whether crash recovery and evacuation would each work now.
package struct FailoverOutlook: Equatable, Sendable {
    package enum State: String, Codable, Sendable {
        case ready
        /// An agent is not in mode `act`.
        case off
        /// By an operator's command or a rate limit.
        case paused
        case unknown
        case notReady = "not-ready"

        package var words: String { self == .notReady ? "not ready" : rawValue }
    }

    package let crashRecovery: State
    package let evacuation: State
    private var pausedUntil: String?

    /// - Parameter acts: every agent is in mode `act`.
    package init(_ checks: [Check], acts: Bool) {
        func state(of effect: Check.Effect) -> State {
            let obstacles: [Check] = checks.filter {
                ($0.isObstacle || $0.verdict == .skipped && $0.code == .crash) && $0.affects.includes(effect)
            }
            if obstacles.contains(where: { $0.verdict == .failed && !$0.isPlanned }) { return .notReady }
            return obstacles.isEmpty ? .ready : obstacles.contains(where: \.isPlanned) ? .paused : .unknown
        }
        crashRecovery = state(of: .crashRecovery)
        let moving: State = state(of: .evacuation)
        evacuation = moving == .ready && !acts ? .off : moving
    }

    package init(crashRecovery: State, evacuation: State, pausedUntil: String? = nil) {
        (self.crashRecovery, self.evacuation, self.pausedUntil) = (crashRecovery, evacuation, pausedUntil)
    }

    package var line: String {
        "Crash recovery: \(crashRecovery.words). Evacuation: \(evacuation.words)\(pausedUntil.map { " until \($0)" } ?? "")."
    }
}
