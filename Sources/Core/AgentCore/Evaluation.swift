internal import HealthModel

/// One evaluation: engine steps until nothing more is to be done. Its limits make it end even on a slow cluster, so
/// that the watchdog and an operator's drain get their turn.
struct Evaluation: Sendable {
    enum Phase {
        case deciding
        /// An action was started.
        case acting
        /// The mode did not allow the action.
        case recording
        /// Our statement is written if it has changed.
        case stating
        case confirming(RequestID)
        /// Waits for the state file.
        case closing
    }

    private static let stepLimit: Int = 12
    private static let readLimit: Int = 3
    private static let previewWindow: Duration = .seconds(30)

    var phase: Phase = .deciding
    private var steps: Int = 0
    private var start: (at: MonotonicInstant, reads: Int)?

    /// - Returns: false at the limit.
    mutating func countStep(_ cluster: ClusterTracker, at now: MonotonicInstant) -> Bool {
        start = start ?? (now, cluster.readCount)
        steps += 1
        return steps <= Self.stepLimit
    }

    /// The read that follows an action is free.
    mutating func allowExtraRead() { start?.reads += 1 }

    func mayRead(_ cluster: ClusterTracker) -> Bool { reads(cluster) < Self.readLimit }

    func mayPreview(_ cluster: ClusterTracker, at now: MonotonicInstant) -> Bool {
        reads(cluster) <= Self.readLimit && !isLate(at: now)
    }

    private func isLate(at now: MonotonicInstant) -> Bool { (start?.at ?? now).age(at: now) > Self.previewWindow }

    private func reads(_ cluster: ClusterTracker) -> Int { cluster.readCount - (start?.reads ?? 0) }
}
