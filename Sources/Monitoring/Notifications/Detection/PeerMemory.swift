internal import AgentAPI
internal import HealthModel

/// What each peer last reported of itself. Pacemaker forgets that when the node leaves.
struct PeerMemory: Codable, Equatable, Sendable {
    private var reports: [String: String] = [:]

    mutating func update(_ status: StatusDocument) {
        for peer in status.peer where peer.freshness == .fresh {
            reports[peer.node] = peer.health.rawValue + (peer.reason.map { ", \($0)" } ?? "")
        }
    }

    func hasReported(_ node: String) -> Bool { reports[node] != nil }

    /// The cause of its crash takes the place of a last state that knew nothing of it.
    func evidence(about node: NodeDocument, in status: StatusDocument) -> [String] {
        guard let crash: CrashReport = node.crash, !crash.isOpen else {
            return [lastKnown(of: node.name, in: status)]
        }
        let knewNothing: Bool = crash.state == .fault && reports[node.name] == NodeHealth.green.rawValue
        return [crash.text] + (knewNothing ? [] : [lastKnown(of: node.name, in: status)])
    }

    private func lastKnown(of node: String, in status: StatusDocument) -> String {
        // The daemon may have seen a last statement between two polls.
        let reason: String? = status.peer.first { $0.node == node }?.reason
        return "Last known state: \(reason ?? reports[node] ?? "none was received")"
    }
}
