package import HealthModel
internal import LinuxAccess

/// What Corosync says about the other node of a pair.
package struct PeerMembership: Equatable, Sendable {
    package var isMember: Bool
    /// How often it has joined since this Corosync started.
    package var joins: Int
    package var changedAt: MonotonicInstant
    /// From a cut until Corosync reports the loss.
    package var detectionTime: Duration
    /// Otherwise `changedAt` is a guess, and a new one at each reading.
    var isDated: Bool = true

    package init(isMember: Bool, joins: Int, changedAt: MonotonicInstant, detectionTime: Duration) {
        (self.isMember, self.joins, self.changedAt, self.detectionTime) = (isMember, joins, changedAt, detectionTime)
    }

    func isSame(as other: PeerMembership) -> Bool { (isMember, joins) == (other.isMember, other.joins) }

    /// nil unless Corosync runs here, with two nodes.
    static func read() -> PeerMembership? {
        let prefixes: [String] = [
            "nodelist.node", "runtime.members", "runtime.votequorum.this_node_id", "runtime.config.totem",
            "system.state_dir",
        ]
        return ClusterTool().run("corosync-cmapctl", prefixes).flatMap {
            PeerMembership(cmap: $0, at: MonotonicClock.now()) { path in
                (try? FileFacts.read(path)).map { .seconds(WallClock.now() - Double($0.modified) / 1e9) }
            }
        }
    }
}

extension PeerMembership {
    /// cmap has no times, but Corosync rewrites its file `ringid_N` for every new ring. Without a usable date, as after the
    /// clock was set back, a loss counts as just noticed and a return as no longer recent.
    ///
    /// - Parameter cmap: lines of "KEY (TYPE) = VALUE".
    init?(cmap: String, at now: MonotonicInstant, ageOfFile: (String) -> Duration?) {
        var values: [Substring: Substring] = [:]
        for words in cmap.split(separator: "\n").map({ $0.split(separator: " ", maxSplits: 3) }) where words.count == 4
        {
            values[words[0]] = words[3]
        }
        func number(_ key: String) -> Int { values[key[...]].flatMap { UInt32($0) }.map(Int.init) ?? 0 }
        guard let own: Substring = values["runtime.votequorum.this_node_id"],
            values.keys.count(where: { $0.hasPrefix("nodelist.node.") && $0.hasSuffix(".nodeid") }) == 2,
            let peer: Substring = values.first(where: { $0.key.hasSuffix(".nodeid") && $0.value != own })?.value
        else { return nil }
        let isMember: Bool = values["runtime.members.\(peer).status"] == "joined"
        let age: Duration? = ageOfFile("\(values["system.state_dir"] ?? "/var/lib/corosync")/ringid_\(own)")
            .flatMap { $0 >= .zero ? $0 : nil }
        self.init(
            isMember: isMember, joins: number("runtime.members.\(peer).join_count"),
            changedAt: now.advanced(by: .zero - (age ?? (isMember ? FencingTurn.returnTime : .zero))),
            detectionTime: .milliseconds(
                number("runtime.config.totem.token") + number("runtime.config.totem.consensus")))
        isDated = age != nil
    }
}
