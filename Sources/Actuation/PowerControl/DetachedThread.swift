internal import Glibc

/// A plain thread, for a program that starts no thread pool.
enum DetachedThread {
    private final class Start: Sendable {
        let body: @Sendable () -> Void

        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    /// Does nothing if no thread can be started, so no caller may depend on it for safety.
    static func start(_ body: @escaping @Sendable () -> Void) {
        // Retained once for the thread, which takes that over as its first act, or released here if there is none.
        let box: Unmanaged<Start> = Unmanaged.passRetained(Start(body))
        var thread: pthread_t = pthread_t()
        let code: Int32 = pthread_create(
            &thread, nil,
            { argument in
                guard let argument else { return nil }
                Unmanaged<Start>.fromOpaque(argument).takeRetainedValue().body()
                return nil
            }, box.toOpaque())
        if code == 0 { pthread_detach(thread) } else { box.release() }
    }
}
