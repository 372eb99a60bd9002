internal import HealthModel

extension PeerStatement {
    /// Longest reason of a power-off that is said, in characters.
    private static let longestReason = 118
    /// What is left for `why` beside it, in characters.
    private static let longestWhyBesideReason = 88
    /// Room for the names of nodes that this one cannot fence, in bytes: a node name has 255 at most.
    private static let longestNames = 255

    /// What a relayed move takes of that room.
    private static let longestRelay: Int = 100

    /// What the flag of an urgent move takes from a long `why`.
    private static let urgentFlag: Int = 14

    /// Within the 1,024 bytes of printable ASCII that the attribute holds, whatever nodes and parts are called: one byte more,
    /// and nothing could be said at all.
    var bounded: PeerStatement {
        var word = self
        if let reason = powerOff?.reason {
            word.powerOff?.reason = StatementReason.plain(reason, limit: PeerStatement.longestReason)
            // A node that asks for its power-off is no target anyway.
            (word.critical, word.unaffected, word.version, word.stalls) = (nil, nil, nil, nil)
            (word.relayed, word.notifies, word.link, word.scoreWithoutBMC, word.hostsUPS) = (nil, nil, nil, nil, nil)
            // There is room for only one of the two.
            word.why =
                stopsGuests == nil
                ? why.map { StatementReason.plain($0, limit: PeerStatement.longestWhyBesideReason) } : nil
        }
        if powerOff != nil || why?.count ?? 0 > PeerStatement.longestWhyBesideReason / 2 { word.dwell = nil }
        if word.scoreWithoutBMC != nil {
            word.why = why.map { StatementReason.plain($0, limit: PeerStatement.longestWhyBesideReason) }
        }
        let flags: Int = [intent?.urgent, moved?.urgent, word.relayed?.urgent, word.stalls].count { $0 != nil }
        word.why = word.why.map {
            $0.count > PeerStatement.longestWhyBesideReason / 2
                ? StatementReason.plain($0, limit: $0.count - flags * PeerStatement.urgentFlag) : $0
        }
        var room = PeerStatement.longestNames - (powerOff?.peer.map { $0.utf8.count + 10 } ?? 0)
        if word.relayed != nil { room -= PeerStatement.longestRelay }
        let names = (cannotFence ?? []).filter { name in
            guard name == StatementReason.plain(name, limit: max(0, room)) else { return false }
            room -= name.utf8.count + 3
            return true
        }
        word.cannotFence = names.isEmpty ? nil : names
        return word
    }
}
