internal import Dispatch
internal import LinuxAccess
internal import Synchronization

/// Runs requests side by side, so that one that hangs delays no other.
final class Jobs<Key: Hashable & Sendable, Outcome: Sendable> {
    private final class Inbox: Sendable {
        let outcomes: Mutex<[(Key, Outcome)]> = Mutex([])
        let wakeup: Wakeup

        init(_ wakeup: Wakeup) { self.wakeup = wakeup }

        func add(_ key: Key, _ outcome: Outcome) {
            outcomes.withLock { $0.append((key, outcome)) }
            wakeup.signal()
        }
    }

    /// Until `finished` has returned them.
    private(set) var running: Set<Key> = []
    private var tasks: [Key: Task<Void, Never>] = [:]
    private let inbox: Inbox

    init(_ wakeup: Wakeup) { inbox = Inbox(wakeup) }

    deinit { for task in tasks.values { task.cancel() } }

    func start(_ key: Key, blocking work: @escaping @Sendable () -> Outcome) {
        guard running.insert(key).inserted else { return }
        DispatchQueue(label: "job").async { [inbox] in inbox.add(key, work()) }
    }

    /// The work is cancelled when this object is released.
    func start(_ key: Key, cancellable work: @escaping @Sendable () async -> Outcome) {
        guard running.insert(key).inserted else { return }
        tasks[key] = Task { [inbox] in inbox.add(key, await work()) }
    }

    func cancel(_ key: Key) { tasks[key]?.cancel() }

    func finished() -> [(key: Key, outcome: Outcome)] {
        let outcomes: [(Key, Outcome)] = inbox.outcomes.withLock { exchange(&$0, with: []) }
        for (key, _) in outcomes {
            running.remove(key)
            tasks[key] = nil
        }
        return outcomes
    }
}
