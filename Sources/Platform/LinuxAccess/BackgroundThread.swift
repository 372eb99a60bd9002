internal import CLinuxHardware
internal import Glibc

/// A thread that runs for as long as the process.
enum BackgroundThread {
    private final class Start {
        let body: () -> Void

        init(_ body: @escaping () -> Void) { self.body = body }
    }

    /// - Returns: false if the system allows no further thread.
    static func start(_ name: String, _ body: @escaping @Sendable () -> Void) -> Bool {
        // A signal is for the threads that the program knows of (pthread_sigmask(3): a new thread inherits the mask).
        var (every, before): (sigset_t, sigset_t) = (sigset_t(), sigset_t())
        sigfillset(&every)
        for fault in [SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP] { sigdelset(&every, fault) }
        pthread_sigmask(SIG_SETMASK, &every, &before)
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
        var thread: pthread_t = pthread_t()
        let context: Unmanaged<Start> = .passRetained(
            Start {
                clinux_name_thread(name)
                body()
            })
        let main: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = { context in
            if let context { Unmanaged<Start>.fromOpaque(context).takeRetainedValue().body() }
            return nil
        }
        guard pthread_create(&thread, nil, main, context.toOpaque()) == 0 else {
            context.release()
            return false
        }
        pthread_detach(thread)
        return true
    }
}
