internal import HealthModel
internal import LinuxAccess
internal import Logging

/// The actuator's part in following libvirt: it reports the guests outside the cluster, also on a node without libvirt, and
/// has root's `check-host` shut them down before a power-off.
package actor OutsideGuestWatch {
    /// The file by which the shutdown is requested, beside the actuator's socket.
    package static let shutdownRequest: String = "shut-down-guests"

    private let running: RunningGuests = RunningGuests()
    private let cluster: ClusterAccess
    private var shutdown: ServiceSignal
    private var check: ServiceSignal

    init(runner: any CommandRunner, socket: String, logger: Logger) {
        cluster = ClusterAccess(runner: runner)
        shutdown = ServiceSignal(Self.shutdownRequest, besideSocket: socket, logger: logger)
        check = ServiceSignal("check-host", besideSocket: socket, logger: logger)
    }

    /// Added to the CIB's revision, so that an idle daemon notices a new guest.
    var revisionSuffix: String {
        guard let names: [String] = running.names, !names.isEmpty else { return "" }
        return " running " + ShortDigest.of(names.joined(separator: "/"))
    }

    /// A write that fails is repeated at the next observation.
    func report(in view: ClusterView, _ cib: CIBReading) async -> [String]? {
        guard view.local?.online == true, view.local?.pending == false else { return nil }
        try? await running.publish(in: cluster, as: view.localNode, cib)
        return running.outside(cib, on: view.localNode)?.map { Printable.clean($0) }
    }

    func follow(_ statement: PeerStatement) {
        let reasons: Set<String> = statement.stopsGuests == true ? Set(running.names ?? ["unknown"]) : []
        if reasons.isEmpty { shutdown.withdraw() }
        shutdown.update(reasons: reasons)
        check.update(reasons: reasons)
    }
}
