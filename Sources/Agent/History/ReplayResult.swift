package import HealthModel

/// Something that a replay shows, and when it happened.
package struct ReplayResult: Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        /// The node's health begins to differ. `findings` are the IDs of those that would make it unhealthy.
        case difference(then: NodeHealth, now: NodeHealth, findings: [String])
        case decision(RecordedDecision)
    }

    package let kind: Kind
    package let at: MonotonicInstant
    /// Seconds since 1970.
    package let wall: Double
}
