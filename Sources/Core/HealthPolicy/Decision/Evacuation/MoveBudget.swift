import HealthModel

/// The planned moves of all nodes. The move interval and the daily limit apply to the cluster as a whole (I3).
struct MoveBudget: Equatable, Sendable {
    static let window: Duration = .seconds(86_400)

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
            nonce: nonce, at: move.boot == input.boot ? UInt64(max(0, move.at.nanoseconds / 1_000_000)) : 0)
    }

    mutating func record(_ result: ActionResult, nonce: String?) {
        var move = result.stamp
        move.nonce = nonce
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
            if let intent = peer.intent, intent.moves, peer.rung.isEvacuation {
                count(Stamp(boot: input.boot, at: statement.readAt, node: statement.node, nonce: intent.nonce))
            }
            guard let move = peer.moved else { continue }
            let age = peer.seq > move.at ? peer.seq - move.at : 0
            guard age < Self.window.wholeMilliseconds else { continue }
            let at = statement.readAt.advanced(by: .milliseconds(-Int64(age)))
            var stamp = Stamp(boot: input.boot, at: at, node: statement.node, nonce: move.nonce)
            stamp.told = move.at
            count(stamp)
        }
    }

    private mutating func count(_ move: Stamp) {
        guard let index = moves.firstIndex(where: { $0.nonce == move.nonce && $0.node == move.node }) else {
            return append(move)
        }
        guard let known = moves[index].told else { return moves[index].told = move.told }
        // A later time for the same nonce means that the peer had to repeat its order.
        if known < move.told ?? 0 { moves[index] = move }
    }

    /// Bounded, because the state file has a fixed size.
    private mutating func append(_ move: Stamp) {
        if move.nonce?.utf8.count ?? 0 <= DecisionState.longestNonce { moves = moves.suffix(31) + [move] }
    }
}
