/// Corosync's own times, as its configuration has them.
package struct TotemTimes: Sendable {
    private var token = Duration.seconds(3)
    private var consensus: Duration?
    /// There is a configuration, and it is closed to this user.
    private var isUnread = false
    package var hasQuorumDevice = false
    private var tokenCoefficient: Duration = .milliseconds(650)
    /// The interval of the quorum device's heartbeat.
    package var quorumDeviceTimeout: Duration = .seconds(10)
    /// How long corosync may wait for the quorum device's word (corosync-qdevice(8)).
    package var quorumDeviceSync = Duration.seconds(30)

    /// - Parameter text: of corosync.conf(5).
    package init(_ text: String) {
        let file = CorosyncSection(text)
        func time(_ key: String, in sections: [CorosyncSection]) -> Duration? {
            sections.compactMap { $0[key].flatMap { Int($0) } }.last.map { .milliseconds($0) }
        }
        let devices = file.sections("quorum", "device")
        hasQuorumDevice = !devices.isEmpty
        quorumDeviceSync = time("sync_timeout", in: devices) ?? quorumDeviceSync
        quorumDeviceTimeout = time("timeout", in: devices) ?? quorumDeviceTimeout
        tokenCoefficient = time("token_coefficient", in: file.sections("totem")) ?? tokenCoefficient
        token = time("token", in: file.sections("totem")) ?? token
        consensus = time("consensus", in: file.sections("totem"))
    }

    /// Of this node; Corosync's defaults where its file cannot be read.
    package static func read(_ path: String = CorosyncSection.standardPath) -> TotemTimes {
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
    package func untilNoticed(nodes: Int) -> Duration {
        let token: Duration = token + tokenCoefficient * max(0, nodes - 2)
        return token + (consensus ?? token * 6 / 5)
    }
}
