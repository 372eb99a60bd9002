internal import HealthModel
internal import LinuxAccess

/// Turns the fencings that were withdrawn after a network outage into one record, in place of Pacemaker's failures.
struct OutageWatch: Sendable {
    private static let attribute: String = "#forewarn-outages"
    /// Seconds for which an outage is shown.
    private static let memory: Int64 = 3600

    let cluster: ClusterAccess
    let clock: ActuatorClock

    /// Changes when this node's fence agent records an outage, and when one expires.
    var state: String { NetworkOutage.text(own) }

    /// The view with the published outages, and without the failed fencings that any outage explains.
    func describing(_ observed: ClusterView, _ cib: CIBReading) -> ClusterView {
        var view: ClusterView = observed
        let published: [NetworkOutage] = recent(
            cib.memberNames.compactMap { cib.transientAttributes(of: $0)[Self.attribute] }.joined(separator: ","))
        view.networkOutages = published.isEmpty ? nil : published
        for (index, node) in view.nodes.enumerated() {
            guard let record: FencingRecord = node.lastFencing, !record.succeeded,
                (published + own).contains(where: { $0.covers(record.completed) })
            else { continue }
            view.nodes[index].lastFencing = nil
        }
        return view
    }

    /// For an idle cluster. Only with both nodes online is it certain that the request was not needed after all.
    func publish(_ view: ClusterView, _ cib: CIBReading) async throws(ClusterError) {
        guard view.nodes.allSatisfy({ $0.online && !$0.unclean && !$0.pending }) else { return }
        let outages: [NetworkOutage] = own
        let known: [NetworkOutage] = recent(cib.transientAttributes(of: view.localNode)[Self.attribute] ?? "")
        if let last: NetworkOutage = outages.last, !known.contains(last) {
            try await cluster.clearFencingHistory()
            // A device that could not start without its BMC would wait for its failure-timeout.
            for device in view.resources where device.isFenceDevice { try? await cluster.cleanUp(device.id) }
        }
        try await cluster.publish(Self.attribute, as: NetworkOutage.text(outages), of: view.localNode, in: cib)
    }

    private var own: [NetworkOutage] {
        recent(String(decoding: (try? PrivateFile.read(NetworkOutage.path, limit: 4096)) ?? [], as: UTF8.self))
    }

    private func recent(_ text: String) -> [NetworkOutage] {
        NetworkOutage.list(text).filter { clock.wallSeconds() - $0.endedAt < Self.memory }
    }
}
