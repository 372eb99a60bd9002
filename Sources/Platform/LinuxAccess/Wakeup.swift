internal import CLinuxHardware
internal import Glibc

/// Lets other threads end one thread's wait. The timeout of a `DispatchSemaphore` is on the wall clock (sem_timedwait(3)),
/// so it grows when that is set back.
///
/// `@unchecked Sendable`: `lock` guards `isSignalled`. `Mutex` has no condition variable.
package final class Wakeup: @unchecked Sendable {
    private let lock: UnsafeMutablePointer<pthread_mutex_t> = .allocate(capacity: 1)
    private let bell: UnsafeMutablePointer<pthread_cond_t> = .allocate(capacity: 1)
    private var isSignalled: Bool = false

    package init() {
        var attributes: pthread_condattr_t = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(bell, &attributes)
        pthread_mutex_init(lock, nil)
    }

    deinit {
        pthread_cond_destroy(bell)
        pthread_mutex_destroy(lock)
        bell.deallocate()
        lock.deallocate()
    }

    package func signal() {
        pthread_mutex_lock(lock)
        isSignalled = true
        pthread_cond_signal(bell)
        pthread_mutex_unlock(lock)
    }

    /// - Returns: whether it was signalled since the last wait ended. Several signals count as one.
    @discardableResult
    package func wait(_ limit: Duration) -> Bool {
        var now: timespec = timespec()
        clock_gettime(CLOCK_MONOTONIC, &now)
        let (seconds, attoseconds): (Int64, Int64) =
            (max(limit, .zero) + .seconds(now.tv_sec) + .nanoseconds(now.tv_nsec)).components
        var end: timespec = timespec(tv_sec: Int(seconds), tv_nsec: Int(attoseconds / 1_000_000_000))
        pthread_mutex_lock(lock)
        defer { pthread_mutex_unlock(lock) }
        while !isSignalled, limit > .zero, pthread_cond_timedwait(bell, lock, &end) == 0 {}
        defer { isSignalled = false }
        return isSignalled
    }
}
