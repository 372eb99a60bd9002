/// Corosync's own times, as its configuration has them.
package struct TotemTimes {
    private var token = Duration.seconds(3)
    private var consensus: Duration?
    /// There is a configuration, and it is closed to this user.
    private var isUnread = false
    package var hasQuorumDevice = false
    /// How long corosync may wait for the quorum device's word (corosync-qdevice(8)).
    package var quorumDeviceSync = Duration.seconds(30)

    /// - Parameter text: of corosync.conf(5). Of a pair the token's coefficient adds nothing.
    package init(_ text: String) {
        var section: [String] = []
        for line in text.split(separator: "\n").map({ $0.filter { !$0.isWhitespace } }) where !line.hasPrefix("#") {
            if line.hasSuffix("{") { section.append(String(line.dropLast())) }
            if line == "}" { _ = section.popLast() }
            if section == ["quorum", "device"] { hasQuorumDevice = true }
            let parts = line.split(separator: ":", maxSplits: 1)
            guard parts.count == 2, let milliseconds = Int(parts[1]) else { continue }
            if section == ["quorum", "device"], parts[0] == "sync_timeout" {
                quorumDeviceSync = .milliseconds(milliseconds)
            }
            guard section == ["totem"] else { continue }
            if parts[0] == "token" { token = .milliseconds(milliseconds) }
            if parts[0] == "consensus" { consensus = .milliseconds(milliseconds) }
        }
    }

    /// Of this node; Corosync's defaults where its file cannot be read.
    package static func read(_ path: String = "/etc/corosync/corosync.conf") -> TotemTimes {
        do {
            return TotemTimes(String(decoding: try TextFile.read(path), as: UTF8.self))
        } catch {
            var defaults = TotemTimes("")
            defaults.isUnread = !error.isNotFound
            return defaults
        }
    }

    /// For who must not count on a vote that may be missing.
    package var mayHaveQuorumDevice: Bool { hasQuorumDevice || isUnread }

    /// From a node's death until the others have a cluster without it.
    package var untilNoticed: Duration { token + (consensus ?? token * 6 / 5) }
}
