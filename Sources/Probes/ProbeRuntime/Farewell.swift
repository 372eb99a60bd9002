/// The end of a process that reads devices.
package enum Farewell {
    /// Returns when `work` has ended, and after `patience` at the latest: what hangs in the kernel or in a library cannot be
    /// cancelled.
    package static func wait(_ patience: Duration, for work: @escaping @Sendable () async -> Void) async {
        let (ends, continuation) = AsyncStream.makeStream(of: Void.self)
        Task {
            await work()
            continuation.yield()
        }
        let timer = Task {
            try await Task.sleep(for: patience)
            continuation.yield()
        }
        for await _ in ends { break }
        timer.cancel()
    }
}
