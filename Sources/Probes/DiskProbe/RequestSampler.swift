internal import HealthModel
internal import LinuxAccess
internal import StallWatch
internal import Synchronization

/// Samples the drives' request counters between the passes of the disk probe, which a hung drive can hold up. It sends
/// nothing to any drive.
final class RequestSampler: Sendable {
    private static let interval: Duration = .seconds(5)

    private let tree: KernelTree
    /// By component ID.
    private let drives: Mutex<[String: (blockNames: [String], watch: RequestWatch)]> = Mutex([:])

    init(_ tree: KernelTree) {
        self.tree = tree
    }

    /// By component ID, of the drives that stall or are slow.
    var times: [String: RequestTimes] { drives.withLock { $0.compactMapValues(\.watch.times) } }

    /// The counters of a drive whose paths have changed are not comparable with the earlier ones.
    func follow(_ found: [FoundDrive]) {
        drives.withLock { known in
            let earlier: [String: (blockNames: [String], watch: RequestWatch)] = known
            known = found.filter { !$0.blockNames.isEmpty }.reduce(into: [:]) { result, drive in
                result[drive.id] =
                    earlier[drive.id].flatMap { $0.blockNames == drive.blockNames ? $0 : nil } ?? (
                        drive.blockNames, RequestWatch()
                    )
            }
        }
    }

    /// Runs until cancelled.
    func run(onChange: () -> Void) async {
        while (try? await Task.sleep(for: Self.interval)) != nil {
            if sample(at: MonotonicClock.now()) { onChange() }
        }
    }

    /// - Returns: whether `times` has changed.
    func sample(at now: MonotonicInstant) -> Bool {
        let before: [String: RequestTimes] = times
        let counters: [String: RequestCounters] = drives.withLock { $0.mapValues(\.blockNames) }.compactMapValues {
            RequestCounters(of: $0) { tree.bytes("/sys/class/block/\($0)/\($1)") }
        }
        drives.withLock { known in
            for (id, sample) in counters { known[id]?.watch.take(sample, at: now) }
        }
        return times != before
    }
}
