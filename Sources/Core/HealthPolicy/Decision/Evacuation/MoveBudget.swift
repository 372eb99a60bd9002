import HealthModel

/// The planned moves of all nodes. The move interval and the daily limit apply to the cluster as a whole (I3).
struct MoveBudget: Equatable, Sendable {
    static let window: Duration = .seconds(86_400)

    /// For each kind of move. The state file has a fixed size.
    private static let storedLimit: Int = 32
    /// Enough for a fault on each node of a pair and one relapse.
    private static let urgentPerPair: Int = 3
    /// Stands for the node of a relayed move.
    private static let departed: String = "a node that has left"

    /// The moves in `window` grow with the cluster.
    static func limit(perPair: Int, nodes: Int) -> Int { min(storedLimit, perPair * max(2, nodes) / 2) }

    static func urgentLimit(nodes: Int) -> Int { limit(perPair: urgentPerPair, nodes: nodes) }

    /// Oldest first.
    private(set) var moves: [Stamp] = []

    init(_ saved: [Stamp]) { for move in saved { append(move) } }

    /// This node's move that was ordered and has not shown in the cluster. It counts like any other, except against its own
    /// repetition: one lost write must not keep the workload on a failing node for the whole interval.
    var unconfirmed: Stamp? { moves.last { !$0.isSeen } }

    func lastOwnMove(_ input: DecisionInput) -> PeerStatement.Move? {
        guard let move = moves.last(where: { $0.node == input.view?.localNode }), let nonce = move.nonce,
            input.age(of: move) < Self.window
        else { return nil }
        // A move from an earlier boot is dated to the start of this one.
        return PeerStatement.Move(
            nonce: nonce, at: move.boot == input.boot ? UInt64(max(0, move.at.nanoseconds / 1_000_000)) : 0,
            urgent: move.urgent)
    }

    /// A node's statement is lost when it leaves, and it may be powered off before every peer has read of its move.
    func relayedMove(_ input: DecisionInput) -> PeerStatement.Move? {
        guard let view = input.view, view.hasSeveralPeers,
            let move = moves.last(where: { view.node(named: $0.node)?.online == false }), let nonce = move.nonce,
            move.boot == input.boot, input.age(of: move) < Self.window
        else { return nil }
        return PeerStatement.Move(
            nonce: nonce, at: UInt64(max(0, move.at.nanoseconds / 1_000_000)), urgent: move.urgent)
    }

    mutating func record(_ result: ActionResult, intent: PeerStatement.Intent?) {
        var move = result.stamp
        (move.nonce, move.urgent) = (intent?.nonce, intent?.urgent)
        if !result.outcome.succeeded { move.unseen = result.input.view?.workload(on: move.node).count }
        moves.removeAll { !$0.isSeen }
        append(move)
    }

    mutating func confirm() { for index in moves.indices { moves[index].unseen = nil } }

    mutating func carry(across reboot: UptimeLog.Reboot) { moves = moves.map(reboot.carry) }

    /// A peer reports a move as an intent while it lasts, and with its time for a day.
    mutating func countPeerMoves(_ input: DecisionInput) {
        let local = input.view?.localNode
        for statement in input.statements where statement.node != local {
            guard case .statement(let peer) = statement.reading else { continue }
            if let intent = peer.intent, intent.moves,
                peer.rung.isEvacuation || Self.hasOrdered(intent, statement.node, input)
            {
                count(
                    Stamp(
                        boot: input.boot, at: statement.readAt, node: statement.node, nonce: intent.nonce,
                        urgent: intent.urgent))
            }
            func stamp(_ move: PeerStatement.Move?, of node: String) -> Stamp? {
                guard let move else { return nil }
                let age: UInt64 = peer.seq > move.at ? peer.seq - move.at : 0
                guard age < Self.window.wholeMilliseconds else { return nil }
                let at: MonotonicInstant = statement.readAt.advanced(by: .milliseconds(-Int64(age)))
                var stamp: Stamp = Stamp(boot: input.boot, at: at, node: node, nonce: move.nonce, urgent: move.urgent)
                stamp.told = move.at
                return stamp
            }
            if let move = stamp(peer.moved, of: statement.node) { count(move) }
            if let move = stamp(peer.relayed, of: Self.departed), !moves.contains(where: { $0.nonce == move.nonce }) {
                append(move)
            }
        }
    }

    /// An agent can die between its order and its next statement. In a pair its silence closes the gate.
    private static func hasOrdered(_ intent: PeerStatement.Intent, _ name: String, _ input: DecisionInput) -> Bool {
        guard let view = input.view, view.hasSeveralPeers, let node = view.node(named: name) else { return false }
        return node.hasEvacuationValue || node.agentStandbyID == intent.nonce
    }

    private mutating func count(_ move: Stamp) {
        guard !moves.contains(where: { $0.nonce == move.nonce && $0.node == Self.departed }) else { return }
        guard let index = moves.firstIndex(where: { $0.nonce == move.nonce && $0.node == move.node }) else {
            return append(move)
        }
        guard let known = moves[index].told else { return moves[index].told = move.told }
        // A later time for the same nonce means that the peer had to repeat its order.
        if known < move.told ?? 0 { moves[index] = move }
    }

    private mutating func append(_ move: Stamp) {
        guard move.nonce?.utf8.count ?? 0 <= DecisionState.longestNonce else { return }
        let alike: [Int] = moves.indices.filter { (moves[$0].urgent == true) == (move.urgent == true) }
        if alike.count >= Self.storedLimit { moves.remove(at: alike[0]) }
        moves.append(move)
    }
}
