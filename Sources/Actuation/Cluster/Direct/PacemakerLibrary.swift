internal import CPacemaker

/// One blocking exchange with a local Pacemaker daemon, on a connection of its own.
enum PacemakerLibrary {
    static func ask(_ request: DirectRequest, before deadline: ContinuousClock.Instant) -> XMLTree? {
        guard .now < deadline, let connection: UnsafeMutableRawPointer = cpacemaker_connect(request.daemon) else {
            return nil
        }
        defer { cpacemaker_close(connection) }
        // Connecting has no timeout. A write that was given up on must not follow a newer one.
        let left: Int32 = Int32(max(0, ContinuousClock.now.duration(to: deadline) / .milliseconds(1)))
        guard left > 0,
            let text: UnsafeMutablePointer<CChar> = cpacemaker_ask(connection, request.message.serialised, left)
        else { return nil }
        defer { cpacemaker_free(text) }
        return try? XMLTree(parsing: Array(String(cString: text).utf8))
    }
}
