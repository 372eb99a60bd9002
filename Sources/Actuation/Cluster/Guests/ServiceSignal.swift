internal import HealthModel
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

    var state: RepairFacts.Service {
        // In this order, because the directory appears before the request is removed.
        let isRequested: Bool = FileName.exists(path)
        // systemd keeps the service's runtime directory for exactly as long as it runs.
        return FileName.exists("/run/forewarn-\(service)") ? .running : isRequested ? .requested : .idle
    }

    /// Takes back a request that the service has not seen.
    func withdraw() { try? FileName.remove(path) }

    /// Starts the service if one of the reasons is new.
    mutating func update(reasons: Set<String>) {
        defer { known = reasons }
        guard !reasons.isSubset(of: known) else { return }
        do { try request() } catch { logger.error("\(error.message)") }
    }

    func request() throws(ClusterError) {
        do { try PrivateFile.replace(path, with: []) } catch {
            throw ClusterError(.commandFailed, "forewarn-\(service).service cannot be started: \(error)")
        }
    }
}
