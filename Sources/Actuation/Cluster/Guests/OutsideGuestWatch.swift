internal import HealthModel
internal import LinuxAccess
internal import Logging

/// The actuator's part in following what Pacemaker does not see: it reports the guests and addresses outside the cluster, also
/// on a node without libvirt, and has root's `check-host` shut those guests down before a power-off.
package actor OutsideGuestWatch {
    /// The file by which the shutdown is requested, beside the actuator's socket.
    package static let shutdownRequest: String = "shut-down-guests"

    private let running: RunningGuests = RunningGuests()
    private let cluster: ClusterAccess
    private var shutdown: ServiceSignal
    private var check: ServiceSignal
    /// Starts the same service, which notices a server that was replaced.
    private var joined: ServiceSignal
    private var strays: StrayWatch = StrayWatch()

    init(runner: any CommandRunner, socket: String, logger: Logger) {
        cluster = ClusterAccess(runner: runner)
        shutdown = ServiceSignal(Self.shutdownRequest, besideSocket: socket, logger: logger)
        check = ServiceSignal("check-host", besideSocket: socket, logger: logger)
        joined = check
    }

    /// Changes with a new guest or address.
    var state: String {
        let addresses: [String] = strays.addresses.isEmpty ? [] : HostAddresses.read().filter(strays.addresses.contains)
        let names: [String] = (running.names ?? []) + addresses + (strays.isDue(at: MonotonicClock.now()) ? ["/"] : [])
        return names.joined(separator: "/")
    }

    /// The view with this node's own report.
    func describing(_ observed: ClusterView, _ cib: CIBReading) -> ClusterView {
        var view: ClusterView = observed
        let local: String = view.localNode
        guard view.isMember, let index: Int = view.nodes.firstIndex(where: { $0.name == local }) else { return view }
        strays.look(
            at: cib, from: local, isIdle: view.transition == .idle, guests: running.names ?? [],
            addresses: HostAddresses.read, at: MonotonicClock.now())
        view.nodes[index].strays = strays.confirmed.isEmpty ? nil : strays.confirmed.mapValues { Printable.clean($0) }
        if let guests: [String] = running.outside(cib, on: local) {
            view.nodes[index].outsideGuests = guests.map { Printable.clean($0) }
        }
        return view
    }

    /// Publishes the report. A write that fails is repeated at the next upkeep.
    func keepUp(_ view: ClusterView, _ cib: CIBReading) async {
        joined.update(reasons: view.isMember ? [view.localNode] : [])
        guard view.isMember else { return }
        try? await running.publish(in: cluster, as: view.localNode, cib)
        try? await cluster.publish(StrayWatch.attribute, as: strays.text, of: view.localNode, in: cib)
    }

    func follow(_ statement: PeerStatement) {
        let reasons: Set<String> = statement.stopsGuests == true ? Set(running.names ?? ["unknown"]) : []
        if reasons.isEmpty { shutdown.withdraw() }
        shutdown.update(reasons: reasons)
        check.update(reasons: reasons)
    }
}
