internal import HealthModel

/// Carries a sweep from one pass to the next if one is too short for it. Pure.
struct SweepProgress {
    /// After a longer interruption the collected samples are discarded.
    private static let longestGap: Duration = .seconds(30)

    private var unfinished: (batch: SensorBatch, at: MonotonicInstant)?
    private var wasRestarted: Bool = false
    private(set) var reference: ReferenceSensors = ReferenceSensors()

    var isUnderWay: Bool { unfinished != nil }

    /// The batch for the next pass of a sweep.
    func batch(watching watched: [Int], at now: MonotonicInstant) -> SensorBatch {
        let priority: [Int] = reference.accompanying(watched)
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
            reference = ReferenceSensors(batch.samples, table: batch.table)
            (unfinished, wasRestarted) = (nil, false)
        } else {
            unfinished = (batch, now)
        }
        return !isUnderWay
    }
}
