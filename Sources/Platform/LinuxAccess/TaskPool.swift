// The interface for replacing the default executor is not final. Another compiler keeps libdispatch, which only costs more.
#if compiler(>=6.3) && compiler(<6.4)
internal import CLinuxHardware
internal import Glibc
@_spi(ExperimentalCustomExecutors) @_spi(ExperimentalScheduling) internal import _Concurrency

/// Runs a service's tasks and their timers on one thread. A second one helps whenever that has been busy for a while.
///
/// libdispatch wakes a process every second to watch its pool, passes each timer through three threads, and ends and
/// starts threads all day.
///
/// `@unchecked Sendable`: `lock` guards all that changes. `Mutex` has no condition variable.
final class TaskPool: TaskExecutor, SchedulingExecutor, ExecutorFactory, @unchecked Sendable {
    private typealias Entry = (job: UnownedJob, due: Int64)

    static let mainExecutor: any MainExecutor = MainActor.executor
    static let defaultExecutor: any TaskExecutor = TaskPool()
    private static let second: Int64 = 1_000_000_000
    private static let helperNanoseconds: Int = 10_000_000

    private let lock: UnsafeMutablePointer<pthread_mutex_t> = .allocate(capacity: 1)
    private let bell: UnsafeMutablePointer<pthread_cond_t> = .allocate(capacity: 1)
    /// Ticks while the first thread works.
    private let ticker: Int32 = clinux_ticker()
    /// The latest first.
    private var entries: [Entry] = []
    /// When the first thread wakes by itself; nil while it works.
    private var sleepsUntil: Int64?

    init() {
        var attributes: pthread_condattr_t = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(bell, &attributes)
        pthread_mutex_init(lock, nil)
        let isRunning: Bool =
            ticker >= 0 && BackgroundThread.start("forewarn-tasks", { self.work() })
            && BackgroundThread.start("forewarn-helper", { self.help() })
        precondition(isRunning, "The system allows no further thread or descriptor.")
    }

    var asSchedulingExecutor: (any SchedulingExecutor)? { self }

    func enqueue(_ job: consuming ExecutorJob) { add(UnownedJob(job), due: Self.now) }

    func enqueue<C: Clock>(
        _ job: consuming ExecutorJob, after delay: C.Duration, tolerance: C.Duration?, clock: C
    ) {
        let wait: Duration = min(max(delay as? Duration ?? .zero, .zero), .seconds(1 << 31))
        add(UnownedJob(job), due: Self.now + Int64(wait / .nanoseconds(1)))
    }

    private static var now: Int64 {
        var time: timespec = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return Int64(time.tv_sec) * second + Int64(time.tv_nsec)
    }

    private func add(_ job: UnownedJob, due: Int64) {
        pthread_mutex_lock(lock)
        entries.insert((job, due), at: entries.lastIndex { $0.due > due }.map { $0 + 1 } ?? 0)
        let rings: Bool = due < sleepsUntil ?? .min
        pthread_mutex_unlock(lock)
        if rings { pthread_cond_signal(bell) }
    }

    /// Called with the lock held.
    private func runDueJobs() {
        while let next: Entry = entries.last, next.due <= Self.now {
            entries.removeLast()
            pthread_mutex_unlock(lock)
            next.job.runSynchronously(on: asUnownedTaskExecutor())
            pthread_mutex_lock(lock)
        }
    }

    private func work() {
        pthread_mutex_lock(lock)
        while true {
            clinux_tick_every(ticker, Self.helperNanoseconds)
            runDueJobs()
            clinux_tick_every(ticker, 0)
            let until: Int64 = entries.last?.due ?? Self.now + 3600 * Self.second
            var time: timespec = timespec(tv_sec: Int(until / Self.second), tv_nsec: Int(until % Self.second))
            sleepsUntil = until
            pthread_cond_timedwait(bell, lock, &time)
            sleepsUntil = nil
        }
    }

    private func help() {
        var ticks: UInt64 = 0
        while true {
            _ = read(ticker, &ticks, MemoryLayout<UInt64>.size)
            pthread_mutex_lock(lock)
            runDueJobs()
            pthread_mutex_unlock(lock)
        }
    }
}
#endif

package enum ServiceRuntime {
    /// Call it first in a service's `main`: the first job on libdispatch's pool starts its timer for good.
    package static func start() {
        #if compiler(>=6.3) && compiler(<6.4)
        _ = TaskPool.mainExecutor
        _createExecutors(factory: TaskPool.self)
        #endif
    }
}
