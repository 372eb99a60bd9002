internal import HealthModel
internal import HealthPolicy

/// Peers that asked to be powered off and are not known to be off.
struct PowerOffAlarms: Sendable {
    private var messages: [String: String] = [:]

    init(_ fenced: [DecisionState.FencedPeer]) {
        for peer in fenced where !peer.succeeded && !peer.standbyLifted {
            messages[peer.node] =
                "\(peer.node) asked to be powered off before this agent started, and is not confirmed off. "
                + "Check it, and fence it manually if it is on: stonith_admin --fence \(peer.node)"
        }
    }

    var isEmpty: Bool { messages.isEmpty }

    var alarms: [Alarm] { messages.sorted(by: <).map { Alarm(.peerNotOff, subject: $0.key, .critical, $0.value) } }

    mutating func finished(_ node: String, _ outcome: ActionOutcome) {
        let remedy: String? =
            switch outcome.status {
            case .confirmed, .already: nil
            case .refused: "If this continues, check \(node) and fence it manually if it is on"
            case .unconfirmed:
                "The result will be queried again. Check \(node) and fence it manually if it is on"
            case .failed: "Check \(node) and fence it manually"
            }
        messages[node] = remedy.map {
            "\(node) asked to be powered off, and fencing ended as \(outcome.status.rawValue): \(outcome.message) "
                + "\($0): stonith_admin --fence \(node)"
        }
    }

    /// An alarm ends when the node withdraws its request, the power-off is proved, its standby is lifted, or it is removed
    /// from the cluster. A node that merely left, or whose agent is silent, may still be on.
    mutating func review(_ view: ClusterView, _ statements: StatementBook, _ fenced: [DecisionState.FencedPeer]) {
        messages = messages.filter { name, _ in
            guard let node = view.node(named: name) else { return false }
            let attempts: [DecisionState.FencedPeer] = fenced.filter { $0.node == name }
            guard node.online else { return node.unclean || attempts.contains { !$0.succeeded && !$0.standbyLifted } }
            let isWithdrawn: Bool = statements.statement(of: name).map { $0.powerOff == nil } ?? false
            return !isWithdrawn && (attempts.isEmpty || !attempts.allSatisfy(\.standbyLifted))
        }
    }
}
