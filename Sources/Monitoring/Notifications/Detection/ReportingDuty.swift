internal import AgentAPI
internal import HealthModel

/// Which node reports what every node sees, so that it is sent once. A node leaves that to a peer only while the peer says
/// that its channels work.
struct ReportingDuty {
    private let local: String
    private let reporters: [String]

    init(_ status: StatusDocument) {
        local = status.node
        let online: [String] = status.cluster.nodes.filter { $0.online && !$0.unclean }.map(\.name)
        reporters =
            [local]
            + status.peer.filter { $0.freshness == .fresh && $0.notifies == true }.map(\.node).filter(online.contains)
    }

    func reports(node: String) -> Bool { NodeRing.successors(of: node, among: reporters).first == local }

    var reportsForCluster: Bool { reporters.min() == local }

    func reports(_ alarm: Alarm) -> Bool { !alarm.facts.has(.shared) || reportsForCluster }
}
