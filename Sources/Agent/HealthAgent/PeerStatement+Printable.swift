internal import HealthModel
internal import LinuxAccess

extension PeerStatement {
    /// As it may be shown, logged and journalled: anybody in the cluster's group can write a statement, and a line of his
    /// own on a person's terminal with it. Our own agents say nothing that this changes.
    var printable: PeerStatement {
        var word = self
        word.boot = Printable.clean(boot, limit: 64)
        word.mode = Printable.clean(mode, limit: 64)
        word.why = why.map { Printable.clean($0, limit: PeerStatement.longestWhy) }
        word.release = release.map { Printable.clean($0, limit: 64) }
        word.intent?.nonce = Printable.clean(intent?.nonce ?? "", limit: 64)
        word.moved?.nonce = Printable.clean(moved?.nonce ?? "", limit: 64)
        word.powerOff?.nonce = Printable.clean(powerOff?.nonce ?? "", limit: 64)
        word.powerOff?.reason = Printable.clean(powerOff?.reason ?? "", limit: 256)
        word.environment = environment?.prefix(16).map { Printable.clean($0, limit: 64) }
        word.critical = critical?.prefix(16).map { Printable.clean($0, limit: 64) }
        word.unaffected = unaffected?.prefix(16).map { Printable.clean($0, limit: 64) }
        word.cannotFence = cannotFence?.prefix(16).map { Printable.clean($0, limit: 255) }
        return word
    }

    /// Longest reason of a power-off that is said, in characters.
    private static let longestReason = 118
    /// What is left for `why` beside it, in characters.
    private static let longestWhyBesideReason = 88
    /// Room for the names of nodes that this one cannot fence, in bytes: a node name has 255 at most.
    private static let longestNames = 255

    /// Within the 1,024 bytes of printable ASCII that the attribute holds, whatever nodes and parts are called: one byte more,
    /// and nothing could be said at all.
    var bounded: PeerStatement {
        var word = self
        if let reason = powerOff?.reason {
            word.powerOff?.reason = StatementReason.plain(reason, limit: PeerStatement.longestReason)
            // A node that asks for its power-off is no target anyway.
            (word.critical, word.unaffected) = (nil, nil)
            // There is room for two of the three.
            word.why = nextValue == nil ? why.map { String($0.prefix(PeerStatement.longestWhyBesideReason)) } : nil
        }
        var room = PeerStatement.longestNames
        let names = (cannotFence ?? []).filter { name in
            guard name == StatementReason.plain(name, limit: max(0, room)) else { return false }
            room -= name.utf8.count + 3
            return true
        }
        word.cannotFence = names.isEmpty ? nil : names
        return word
    }
}
