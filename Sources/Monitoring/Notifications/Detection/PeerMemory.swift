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

    func lastKnown(of node: String, in status: StatusDocument) -> String {
        // The daemon may have seen a last statement between two polls.
        let reason: String? = status.peer.first { $0.node == node }?.reason
        return "Last known state: \(reason ?? reports[node] ?? "none was received")"
    }
}
