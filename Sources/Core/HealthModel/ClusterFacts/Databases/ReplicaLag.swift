/// The node attribute `PRIMITIVE-lag-status`, which ocf:forewarn:pgsql-lag and ocf:forewarn:replica-lag measure.
package enum ReplicaLag: String, CaseIterable, Sendable {
    case current
    /// It has received what the primary wrote, or is synchronous, but applies it late.
    case lagging
    /// It keeps up, but was attached in a way that can skip commits.
    case unverified
    /// It is connected, but has not received what the primary wrote.
    case outdated
    case disconnected
    /// It has commits that the primary lacks.
    case diverged
    /// Outdated or disconnected, but the primary has not yet shown that it outlived the interruption.
    case interrupted
    case unknown

    /// Follows the primitive's ID in the attribute's name.
    package static let suffix: String = "-lag-status"

    package var isConnected: Bool { isFollowing == true || self == .outdated }

    /// Whether the copy receives the primary's writes; nil if that is not known.
    var isFollowing: Bool? {
        switch self {
        case .current, .lagging, .unverified: true
        case .outdated, .disconnected, .diverged, .interrupted: false
        case .unknown: nil
        }
    }
}
