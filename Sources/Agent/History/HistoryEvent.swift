package import HealthModel
package import HealthPolicy

/// What the assessor was told and what it concluded, in order, and the decisions that followed.
package enum HistoryEvent: Equatable, Sendable {
    /// A place to begin reading at.
    case chapter(HistoryChapter)
    /// Seconds since 1970 when the monotonic clock stood at 0.
    case wall(Double)
    case report(ProbeReport)
    case assessed(NodeHealth)
    /// The cluster was read, which shows what the workload depends on. Statements have events of their own.
    case view(ClusterView)
    case unreachable(String)
    /// A peer's service link decides how soon a lost link counts.
    case statement(NodeStatement)
    /// nil for the whole node.
    case cleared(parts: [Component]?)
    case decided(RecordedDecision)
    /// So many events before this one were not kept.
    case lost(Int)
}

package struct HistoryEntry: Equatable, Sendable {
    package var at: MonotonicInstant
    package var event: HistoryEvent

    package init(at: MonotonicInstant, event: HistoryEvent) {
        self.at = at
        self.event = event
    }
}
