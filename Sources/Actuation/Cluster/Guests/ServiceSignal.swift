internal import LinuxAccess
internal import Logging

/// Starts one of root's services through the file that its path unit watches. The actuator cannot change libvirt or DRBD,
/// and the file carries no information: the service reads the cluster itself.
struct ServiceSignal: Sendable {
    private let service: String
    private let path: String
    private let logger: Logger
    private var known: Set<String> = []

    init(_ service: String, besideSocket socket: String, logger: Logger) {
        path = socket[..<(socket.lastIndex(of: "/") ?? socket.startIndex)] + "/" + service
        (self.service, self.logger) = (service, logger)
    }

    var isRequested: Bool { FileName.exists(path) }
    /// systemd keeps the service's runtime directory for exactly as long as it runs.
    var isRunning: Bool { FileName.exists("/run/forewarn-\(service)") }
    /// In this order, because the directory appears before the request is removed.
    var isActive: Bool { isRequested || isRunning }

    /// Takes back a request that the service has not seen.
    func withdraw() { try? FileName.remove(path) }

    /// Starts the service if one of the reasons is new.
    mutating func update(reasons: Set<String>) {
        defer { known = reasons }
        if !reasons.isSubset(of: known) { start() }
    }

    func start() {
        do { try PrivateFile.replace(path, with: []) } catch {
            logger.error("forewarn-\(service).service cannot be started: \(error)")
        }
    }
}
