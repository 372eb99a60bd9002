internal import HealthModel

/// Raises an alarm when the health of a server without a cluster stays unknown, because no peer would.
struct StandaloneWatch: Sendable {
    private static let gracePeriod: Duration = .seconds(300)

    private(set) var alarm: Alarm?
    private var unknownSince: MonotonicInstant?

    mutating func observe(_ health: NodeHealth, of node: String, at now: MonotonicInstant) {
        unknownSince = health == .unknown ? unknownSince ?? now : nil
        alarm = nil
        guard let age = unknownSince?.age(at: now), age >= Self.gracePeriod else { return }
        alarm = Alarm(
            .standaloneHealthUnknown, .warning,
            "The health of \(node) has been unknown for \(age.components.seconds / 60) min, so a fault could go unnoticed. "
                + "Run forewarn status to find the probe, and check journalctl -u 'forewarn-probe@*'.")
    }
}
