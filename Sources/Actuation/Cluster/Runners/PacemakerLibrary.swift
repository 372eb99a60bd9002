internal import CPacemaker
internal import Synchronization

/// Blocking exchanges with the local Pacemaker daemons, over one kept connection to each.
final class PacemakerLibrary: Sendable {
    private final class Connection: @unchecked Sendable {
        let handle: UnsafeMutableRawPointer

        init?(to daemon: String) {
            guard let opened: UnsafeMutableRawPointer = cpacemaker_connect(daemon) else { return nil }
            handle = opened
        }

        deinit { cpacemaker_close(handle) }
    }

    private let connections: Mutex<[String: Connection]> = Mutex([:])

    /// A connection is kept only after a good answer. An old one may have ended with its daemon, so a new one is tried next.
    func ask(_ request: DirectRequest, before deadline: ContinuousClock.Instant) -> XMLTree? {
        connections.withLock { connections in
            var kept: Connection? = connections.removeValue(forKey: request.daemon)
            for _ in 0..<(kept == nil ? 1 : 2) where .now < deadline {
                guard let connection: Connection = kept.take() ?? Connection(to: request.daemon) else { return nil }
                guard let reply: XMLTree = Self.exchange(request, over: connection, before: deadline) else { continue }
                if request.result(of: reply) != nil { connections[request.daemon] = connection }
                return reply
            }
            return nil
        }
    }

    private static func exchange(
        _ request: DirectRequest, over connection: Connection, before deadline: ContinuousClock.Instant
    ) -> XMLTree? {
        // Connecting has no timeout. A write that was given up on must not follow a newer one.
        let left: Int32 = Int32(max(0, ContinuousClock.now.duration(to: deadline) / .milliseconds(1)))
        guard left > 0,
            let text: UnsafeMutablePointer<CChar> = cpacemaker_ask(connection.handle, request.message.serialised, left)
        else { return nil }
        defer { cpacemaker_free(text) }
        return try? XMLTree(parsing: Array(String(cString: text).utf8))
    }
}
