internal import LinuxAccess
internal import Synchronization

/// Lets the reader wait on its own thread between two looks at the SEL, and still take a pass at once. Waiting as a task
/// would wake a second thread each time, which costs more than the request.
final class Callers: Sendable {
    private let waiting: Atomic<Bool> = Atomic(false)
    private let bell: Wakeup = Wakeup()

    var areWaiting: Bool { waiting.load(ordering: .sequentiallyConsistent) }

    /// Before the call.
    func announce() {
        if !waiting.exchange(true, ordering: .sequentiallyConsistent) { bell.signal() }
    }

    func served() {
        waiting.store(false, ordering: .sequentiallyConsistent)
        bell.wait(.zero)
        // One may have come in between.
        if areWaiting { bell.signal() }
    }

    func arrive(within time: Duration) -> Bool { bell.wait(time) }
}
