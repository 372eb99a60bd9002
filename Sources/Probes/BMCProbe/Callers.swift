internal import Dispatch
internal import HealthModel
internal import Synchronization

/// Lets the reader wait on its own thread between two looks at the SEL, and still take a pass at once. Waiting as a task
/// would wake a second thread each time, which costs more than the request.
final class Callers: Sendable {
    private let waiting: Atomic<Bool> = Atomic(false)
    private let bell: DispatchSemaphore = DispatchSemaphore(value: 0)

    var areWaiting: Bool { waiting.load(ordering: .sequentiallyConsistent) }

    /// Before the call.
    func announce() {
        if !waiting.exchange(true, ordering: .sequentiallyConsistent) { bell.signal() }
    }

    func served() {
        waiting.store(false, ordering: .sequentiallyConsistent)
        while bell.wait(timeout: .now()) == .success {}
        // One may have come in between.
        if areWaiting { bell.signal() }
    }

    func arrive(within time: Duration) -> Bool {
        bell.wait(timeout: .now() + .nanoseconds(Int(time.wholeNanoseconds))) == .success
    }
}
