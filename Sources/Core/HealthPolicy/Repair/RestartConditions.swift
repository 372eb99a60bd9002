package import HealthModel

/// What `restart_after_crash` requires of a node whose event log is clean. The policy decides by it, and root's service
/// checks it again on its own reading, just before the power-on.
package struct RestartConditions {
    /// Seconds after the fencing. Later, an operator may have begun to work on the node.
    private static let latest: Int64 = 600

    private let obstacles: [(holds: Bool, text: String)]

    /// Times are seconds since 1970.
    package init(
        mode: AgentMode, isHeld: Bool, isClusterInMaintenance: Bool, isOff: Bool, isOutOfService: Bool,
        wasEvacuated: Bool, wouldLoseWrites: Bool, fencedAt: Int64, restartedAt: Int64?, now: Int64
    ) {
        obstacles = [
            (mode != .act, "the mode is \(mode)"),
            (!isOff, "it is not known to be off"),
            (isOutOfService, "it is out of service"),
            (wasEvacuated, "it was evacuated for a fault"),
            (isHeld, "a node is on hold"),
            (isClusterInMaintenance, "the cluster is in maintenance mode"),
            (now - Self.latest > fencedAt, "its fencing is more than ten minutes ago"),
            (restartedAt.map { now - 86_400 < $0 } == true, "it was restarted within the last day"),
            (wouldLoseWrites, "Redis would overwrite writes that only it has"),
        ]
    }

    /// Why the node stays off; nil if it may be restarted.
    package var obstacle: String? { obstacles.first(where: \.holds)?.text }
}
