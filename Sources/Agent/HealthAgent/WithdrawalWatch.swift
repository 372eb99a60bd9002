internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// Follows a `clear` or a `hold` on a node that may have asked to be powered off, until no power-off can follow.
struct WithdrawalWatch {
    enum Progress: Equatable {
        case waiting
        case withdrawn
        case failed(String)
    }

    /// The peer's actuator reads the request again before it calls the fencer. This is for the time between the two.
    private static let settling: Duration = .seconds(5)
    private static let patience: Duration = .seconds(40)

    private let startedAt: MonotonicInstant
    /// When the statement without the request was first known to have arrived.
    private var statedAt: MonotonicInstant?

    /// nil if there is no request.
    init?(_ machine: AgentStateMachine, at now: MonotonicInstant) {
        guard machine.engine.state.powerOff != nil || machine.confirmedStatement?.powerOff != nil else { return nil }
        startedAt = now
    }

    mutating func check(_ machine: AgentStateMachine, at now: MonotonicInstant) -> Progress {
        let view: ClusterView? = machine.cluster.view
        if view?.local?.isBeingFenced == true { return .failed("it is too late: \(machine.node) is being powered off") }
        statedAt = machine.confirmedStatement?.asksForPowerOff == false ? statedAt ?? now : nil
        if let statedAt, let view, view.observedAt >= statedAt.advanced(by: Self.settling) { return .withdrawn }
        guard startedAt.age(at: now) >= Self.patience else { return .waiting }
        return .failed(
            "\(machine.node) may still be powered off, because the withdrawal of its request is not confirmed. See forewarn status"
        )
    }
}
