internal import HealthModel

/// Which of the fencer's tasks run, and which start next.
struct FenceQueue {
    private var running: [FenceTask: MonotonicInstant] = [:]
    /// Since the last `schedule`.
    private var wanted: Set<FenceTask> = []

    /// nil unless it runs.
    func start(of kind: FenceTask.Kind, _ node: String) -> MonotonicInstant? { running[FenceTask(kind, node)] }

    mutating func want(_ task: FenceTask) { wanted.insert(task) }

    /// - Returns: when it started.
    mutating func end(_ task: FenceTask) -> MonotonicInstant? { running.removeValue(forKey: task) }

    /// Silent nodes come first, and then those that have waited longest.
    mutating func schedule(_ cases: [String: FenceCase], at now: MonotonicInstant) -> (
        start: [FenceTask], cancel: [FenceTask]
    ) {
        func rank(_ task: FenceTask) -> (Int, MonotonicInstant, String) {
            let known: FenceCase? = cases[task.node]
            return (known?.phase == .alive ? 1 : 0, known?.answers[task.kind]?.at ?? known?.openedAt ?? now, task.node)
        }
        defer { wanted = [] }
        let cancel: [FenceTask] = running.keys.filter { task in
            task.kind == .powerOff && !wanted.contains(task)
                || task.kind == .readPower && running[task] ?? now < cases[task.node]?.openedAt ?? now
        }
        var load: [FenceTask.Kind: Int] = running.keys.reduce(into: [:]) { $0[$1.kind, default: 0] += 1 }
        var start: [FenceTask] = []
        for (task, rank) in wanted.filter({ running[$0] == nil }).map({ ($0, rank($0)) }).sorted(by: { $0.1 < $1.1 }) {
            // Regular tests leave room for an incident.
            guard load[task.kind, default: 0] < task.kind.mostAtOnce / (rank.0 == 1 ? 2 : 1) else { continue }
            load[task.kind, default: 0] += 1
            running[task] = now
            start.append(task)
        }
        return (start, cancel)
    }
}
