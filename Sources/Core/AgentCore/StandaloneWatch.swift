internal import HealthModel
internal import HealthPolicy

/// Completes the engine's decision on a server without a cluster, where the engine only ever asks for a view.
struct StandaloneWatch: Sendable {
    private static let gracePeriod: Duration = .seconds(300)

    private(set) var alarm: Alarm?
    private var unknownSince: MonotonicInstant?

    mutating func decision(from proposed: Decision, _ input: DecisionInput, node: String) -> Decision {
        unknownSince = input.assessment.health == .unknown ? unknownSince ?? input.now : nil
        alarm = nil
        if let age = unknownSince?.age(at: input.now), age >= Self.gracePeriod {
            alarm = Alarm(
                .standaloneHealthUnknown, .warning,
                "The health of \(node) has been unknown for \(age.components.seconds / 60) min, so a fault could go unnoticed. "
                    + "Run forewarn status to find the probe, and check journalctl -u 'forewarn-probe@*'.")
        }
        var decision: Decision = proposed
        decision.step = .wait
        decision.reason = "This server is standalone: its hardware is monitored and nothing is moved"
        return decision
    }
}
