package import HealthModel

/// One component's contribution to a decision. The empty proposal waits and reports nothing.
struct Proposal {
    var step: Decision.Step = .wait
    var reason: String?
    var basis: DecisionReason = .ownHealth
    var gate: [GateAnswer] = []
    var alarms: [Alarm] = []
    var recheckAt: MonotonicInstant?
    /// Overrides the rung that the assessment calls for.
    var wanted: Rung?
    /// An action is due, and waits because its last attempt failed.
    var awaitsRetry: Bool = false

    static func wait(_ reason: String, until: MonotonicInstant? = nil) -> Proposal {
        Proposal(reason: reason, recheckAt: until)
    }

    static func preview(_ request: PreviewRequest, _ reason: String) -> Proposal {
        Proposal(step: .preview(request), reason: reason)
    }

    var isWaiting: Bool { if case .wait = step { true } else { false } }

    var explanation: String {
        (reason ?? "") + (awaitsRetry ? " (the last attempt failed; waiting to retry)" : "")
    }

    /// Without reason and gate, which are left to another proposal.
    var unexplained: Proposal { Proposal(step: step, alarms: alarms, recheckAt: recheckAt, wanted: wanted) }

    func raising(
        _ code: Alarm.Code, subject: String = "", severity: Alarm.Severity = .critical, if condition: Bool = true,
        brief: String? = nil, remedy: String? = nil, _ message: @autoclosure () -> String
    ) -> Proposal {
        var result = self
        guard condition else { return result }
        result.alarms.append(Alarm(code, subject: subject, severity, message(), remedy: remedy))
        result.alarms[result.alarms.count - 1].brief = brief
        return result
    }

    /// Continues with `next` unless this proposal has a step already. Alarms add up; whatever else `next` sets wins.
    func then(_ next: Proposal?) -> Proposal {
        guard isWaiting, var next else { return self }
        if next.reason == nil {
            (next.reason, next.basis, next.awaitsRetry) = (reason, basis, awaitsRetry || next.awaitsRetry)
        }
        if next.gate.isEmpty { next.gate = gate }
        next.alarms = alarms + next.alarms
        next.recheckAt = next.recheckAt ?? recheckAt
        next.wanted = next.wanted ?? wanted
        return next
    }
}

extension Decision {
    /// What a server without Pacemaker reports in place of a decision.
    package init(standalone assessment: Assessment, on adapter: Platform.Adapter?, held: Rung, at now: MonotonicInstant)
    {
        let proposal: Proposal = .wait(
            adapter.map { "This is a \($0.name) node. When it fails in mode act, \($0.response)" }
                ?? "This server is standalone: its hardware is monitored and nothing is moved")
        self.init(proposal, for: LadderChoice.wanted(by: assessment), held: held, at: now)
    }

    init(_ proposal: Proposal, for choice: LadderChoice?, held: Rung, at now: MonotonicInstant) {
        self.init(
            decidedAt: now, wanted: proposal.wanted ?? choice?.rung ?? held, held: held,
            causes: choice?.causes.map(\.id) ?? [], reason: proposal.explanation, gate: proposal.gate,
            step: proposal.step, alarms: proposal.alarms.map(\.message), recheckAt: proposal.recheckAt,
            basis: proposal.basis, alarmDetails: proposal.alarms)
    }
}
