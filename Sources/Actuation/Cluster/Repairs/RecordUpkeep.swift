internal import HealthModel
internal import Logging

/// Keeps this node's records current: where its resources have come from, when the network has failed, and what
/// `check-host` knows of its databases.
package actor RecordUpkeep {
    nonisolated let outages: OutageWatch
    private let cluster: ClusterAccess
    private var hostCheck: ServiceSignal
    private var origins: ResourceOrigins = ResourceOrigins()
    private var publishedOrigins: String = ""

    init(runner: any CommandRunner, clock: ActuatorClock, socket: String, logger: Logger) {
        cluster = ClusterAccess(runner: runner)
        outages = OutageWatch(cluster: cluster, clock: clock)
        hostCheck = ServiceSignal("check-host", besideSocket: socket, logger: logger)
    }

    /// Remembers where the resources run.
    func note(_ view: ClusterView, _ cib: CIBReading) {
        if view.quorate, view.isMember { origins.observe(view, cib) }
    }

    /// A write that fails is repeated at the next upkeep.
    func keepUp(_ view: ClusterView, _ cib: CIBReading) async {
        guard view.quorate, view.isMember else { return }
        hostCheck.update(reasons: Self.reasonsToCheckHost(view.localNode, cib))
        // An attribute that changes during a transition aborts it.
        guard view.transition == .idle else { return }
        try? await outages.publish(view, cib)
        let known: ResourceOrigins = origins
        if known.attributeValue != publishedOrigins, (try? await known.publish(in: cluster)) != nil {
            publishedOrigins = known.attributeValue
        }
    }

    /// A database's settings take effect when it starts, and a stopped copy learns of a promotion only from that check.
    private static func reasonsToCheckHost(_ local: String, _ cib: CIBReading) -> Set<String> {
        Set(
            SuccessionRecord.databases(in: cib).map {
                let runs: Bool = [.promoted, .unpromoted].contains($0.instances[local])
                return "\($0.resource) \($0.isGuarded) \(runs) \($0.succession.generation?.text ?? "")"
            })
    }
}

extension ClusterView {
    /// This node has joined the cluster.
    var isMember: Bool { local?.online == true && local?.pending == false }
}
