internal import HealthModel

/// Carries a sweep from one pass to the next on a BMC that is too slow to finish it in one. Pure.
struct SweepProgress {
    /// After a longer interruption the collected samples are discarded.
    private static let longestGap: Duration = .seconds(30)

    private var unfinished: (batch: SensorBatch, at: MonotonicInstant)?
    private var wasRestarted: Bool = false
    /// Empty unless the last sweep took several passes.
    private(set) var reference: ReferenceSensors = ReferenceSensors()

    var isUnderWay: Bool { unfinished != nil }

    /// The batch for the next pass of a sweep.
    func batch(watching watched: [Int], at now: MonotonicInstant) -> SensorBatch {
        // One ordinary sensor goes with the watched ones: the daemon distrusts a report that has only extreme values.
        let priority: [Int] = watched + reference.records.prefix(1).filter { !watched.contains($0) }
        guard var unfinished, unfinished.at.age(at: now) <= Self.longestGap else {
            return SensorBatch(priority: priority, isSweep: true)
        }
        unfinished.batch.resume(priority: priority)
        return unfinished.batch
    }

    /// - Parameter isOutdated: the BMC changed since the earlier passes. That restarts a sweep, but only once.
    /// - Returns: whether the sweep is finished.
    mutating func advance(to batch: SensorBatch, isOutdated: Bool, at now: MonotonicInstant) -> Bool {
        if isOutdated, isUnderWay, !wasRestarted {
            (unfinished, wasRestarted) = ((SensorBatch(priority: [], isSweep: true), now), true)
        } else if batch.pending.isEmpty {
            reference = isUnderWay ? ReferenceSensors(batch.samples, table: batch.table) : ReferenceSensors()
            (unfinished, wasRestarted) = (nil, false)
        } else {
            unfinished = (batch, now)
        }
        return !isUnderWay
    }
}
