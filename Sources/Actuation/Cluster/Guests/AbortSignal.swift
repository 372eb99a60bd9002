internal import LinuxAccess
internal import Logging

/// Starts forewarn-abort-migration.service through the file that its path unit watches. The actuator cannot write to
/// libvirt, and the file carries no information: the service reads the cluster itself.
struct AbortSignal: Sendable {
    private let path: String
    private let logger: Logger
    private var failed: Set<String> = []

    init(besideSocket socket: String, logger: Logger) {
        path = socket[..<(socket.lastIndex(of: "/") ?? socket.startIndex)] + "/abort-migration"
        self.logger = logger
    }

    /// - Parameter current: the guests that a failed migration from this node blocks.
    mutating func update(failed current: Set<String>) {
        defer { failed = current }
        guard !current.isSubset(of: failed) else { return }
        do { try PrivateFile.replace(path, with: []) } catch {
            logger.error("An overdue migration cannot be aborted: \(error)")
        }
    }
}
