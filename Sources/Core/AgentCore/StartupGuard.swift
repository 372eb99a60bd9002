internal import HealthModel
internal import HealthPolicy

/// A latched finding makes the node red before any probe has reported. This delays a move until the first complete
/// assessment. After an upgrade there is no timeout, because the upgrade may be why a probe is silent.
package struct StartupGuard: Sendable {
    package static let timeout: Duration = .seconds(120)

    /// `AgentState.release`.
    private(set) var provedRelease: String?
    private(set) var alarm: Alarm?
    private let release: String
    /// nil after the first complete assessment.
    private var deadline: MonotonicInstant?

    init(_ state: AgentState, release: String, at now: MonotonicInstant) {
        self.release = release
        provedRelease = state == AgentState() ? release : state.release
        deadline = now.advanced(by: Self.timeout)
    }

    private var isUpgraded: Bool { provedRelease != release }

    mutating func observe(_ assessment: Assessment) {
        if assessment.complete { (deadline, provedRelease) = (nil, release) }
    }

    func isWaiting(at now: MonotonicInstant) -> Bool { deadline.map { isUpgraded || now < $0 } == true }

    mutating func blocks(_ decision: Decision, at now: MonotonicInstant, mode: AgentMode, node: String) -> Bool {
        alarm = nil
        guard isWaiting(at: now), case .act(let action) = decision.step, mode.allows(action) else { return false }
        switch action.kind {
        case .standby, .requestPowerOff: break
        default: guard action.movesWorkload else { return false }
        }
        alarm = Alarm(
            .awaitingProbes, .critical,
            "\(node) is unhealthy, but no move starts until every probe has reported, because the agent "
                + (isUpgraded
                    ? "was upgraded. Run forewarn status to find the probe, or forewarn drain \(node) to move now."
                    : "has just started. It waits at most \(Self.timeout.components.seconds) s."))
        return true
    }
}
