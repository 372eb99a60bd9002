internal import HealthModel

/// Keeps both agents idle while services move. On two slow processors a move takes about half a second, and every
/// Pacemaker command of ours in that time delays it.
struct QuietPeriod: Sendable {
    private static let duringMove: Duration = .milliseconds(800)
    private static let afterConfirmation: Duration = .milliseconds(400)

    private var end: MonotonicInstant?
    private var lastPeerMove: String?

    func remaining(at now: MonotonicInstant) -> Duration? { end.flatMap { now < $0 ? now.age(at: $0) : nil } }

    mutating func moveRequested(at now: MonotonicInstant) { end = now.advanced(by: Self.duringMove) }

    mutating func moveEnded(succeeded: Bool, at now: MonotonicInstant) {
        end = succeeded ? now.advanced(by: Self.afterConfirmation) : nil
    }

    /// - Returns: whether a quiet period begins, which it does once per move.
    mutating func peerAnnounced(_ nonce: String, at now: MonotonicInstant) -> Bool {
        guard nonce != lastPeerMove else { return false }
        lastPeerMove = nonce
        moveRequested(at: now)
        return true
    }
}
