import HealthModel

/// Spaces out the attempts of an action that fails, and raises an alarm when it keeps failing.
struct RetrySchedule: Equatable, Sendable {
    private struct Streak: Equatable {
        let since: MonotonicInstant
        let last: MonotonicInstant
        let message: String
    }

    /// Failures further apart than this are unrelated.
    private static let streakGap: Duration = .seconds(120)

    private var notBefore: [String: MonotonicInstant] = [:]
    private var streaks: [String: Streak] = [:]

    /// nil if the action may be attempted now.
    func nextAttempt(of kind: Action.Kind, at now: MonotonicInstant) -> MonotonicInstant? {
        notBefore[Self.key(kind)].flatMap { now < $0 ? $0 : nil }
    }

    func propose(_ action: Action, _ context: DecisionContext) -> Proposal {
        let due = nextAttempt(of: action.kind, at: context.now)
        let proposal = Proposal(step: due == nil ? .act(action) : .wait, recheckAt: due, awaitsRetry: due != nil)
        let key = Self.key(action.kind)
        switch action.kind {
        case .move, .publish, .recordPermanentHealth, .standby, .liftStandby, .updatePreferences, .stopWorkload,
            .resumeWorkload, .powerOnPeer:
            guard let streak = streak(key, at: context.now) else { return proposal }
            let age = streak.since.age(at: context.now)
            return proposal.raising(
                .actionFailing, subject: key, if: context.isLate(.avoid, after: age),
                "\(action.reason): the action has failed for \(age.inSeconds): \(streak.message)")
        // Failed statements, power-offs and migrations have alarms of their own.
        default: return proposal
        }
    }

    /// - Parameter pause: replaces the usual pause after a failure.
    mutating func finished(_ result: ActionResult, pause: Duration?) {
        let (key, now) = (Self.key(result.action.kind), result.outcome.finishedAt)
        guard !result.outcome.succeeded else {
            (notBefore[key], streaks[key]) = (nil, nil)
            return
        }
        notBefore[key] = now.advanced(by: pause ?? Self.pause(after: result))
        streaks[key] = .init(since: streak(key, at: now)?.since ?? now, last: now, message: result.outcome.message)
    }

    private func streak(_ key: String, at now: MonotonicInstant) -> Streak? {
        streaks[key].flatMap { $0.last.age(at: now) < Self.streakGap ? $0 : nil }
    }

    private static func pause(after result: ActionResult) -> Duration {
        if case .powerOnPeer = result.action.kind { return .seconds(30) }
        // A refused evacuation would be refused again, and each attempt is announced to the peer.
        return result.action.kind.isMove && result.outcome.status == .refused ? .seconds(30) : .seconds(2)
    }

    private static func key(_ kind: Action.Kind) -> String {
        switch kind {
        case .announce: "announce"
        case .withdraw: "withdraw"
        case .move: "publish-evacuation"
        case .publish: "publish"
        case .updatePreferences: "preferences"
        case .recordPermanentHealth: "permanent"
        case .standby(let node, _): "standby \(node)"
        case .liftStandby(let node, _): "lift \(node)"
        case .banGuests(let node, _): "ban \(node)"
        case .retryMigration(let resource): "migrate \(resource)"
        case .stopWorkload: "stop-workload"
        case .resumeWorkload: "resume-workload"
        case .powerOnPeer(let node, _): "power-on \(node)"
        case .requestPowerOff: "request"
        case .withdrawPowerOffRequest: "withdraw-request"
        case .fencePeer(let node, _, _): "fence \(node)"
        }
    }
}
