internal import DriveData
internal import HealthModel
internal import LinuxAccess
package import ProbeRuntime

/// What DRBD says of its resources on this node, by `drbdsetup status --json` (drbdsetup(8)): asked at each pass for as long
/// as there are such devices, because a resync begins without an event of the block layer. Debian 12's kernel has DRBD 8.4,
/// whose drbdsetup knows no JSON: it tells the same by `events2 --now`.
struct ReplicatedDevices {
    /// nil where it is not installed.
    let drbdsetup: (any IsolatedReader)?

    /// The module alone may be loaded for nothing.
    static func isThere(_ tree: KernelTree) -> Bool { tree.names("/sys/block").contains { $0.hasPrefix("drbd") } }

    func read(_ tree: KernelTree, deadline: Duration) async -> [Measurement] {
        guard ReplicatedDevices.isThere(tree) else { return [] }
        guard let drbdsetup else {
            return [
                ReplicatedDevices.unread(
                    .refused,
                    "The kernel has DRBD, and drbdsetup is not installed; run `\(PackageManager.host.install("drbd-utils"))` and "
                        + "`systemctl restart forewarn-probe@disk`.")
            ]
        }
        switch await drbdsetup.read(device: "drbd", arguments: ["status", "--json"], deadline: deadline) {
        case .answered(let bytes):
            guard let resources = DRBDStatus.resources(bytes) else {
                return [ReplicatedDevices.unread(.garbled, "drbdsetup status --json printed invalid output.")]
            }
            return resources.map(\.measurement)
        case .failed(let sentence):
            if case .answered(let bytes) = await drbdsetup.read(
                device: "drbd", arguments: ["events2", "all", "--now", "--statistics"], deadline: deadline)
            {
                var events = DRBDEvents()
                for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") { events.read(line) }
                if events.isComplete { return events.resources.map(\.measurement) }
            }
            return [
                ReplicatedDevices.unread(
                    .refused,
                    "drbdsetup status failed: \(sentence) Check that drbd-utils matches the DRBD kernel module.")
            ]
        case .silent, .stillStuck:
            return [ReplicatedDevices.unread(.silent, "drbdsetup status does not answer.")]
        }
    }

    private static func unread(_ condition: ReadCondition, _ message: String) -> Measurement {
        Measurement(
            component: Component(kind: .replica, id: "drbd", name: "DRBD"), condition: condition, message: message)
    }
}

/// drbdsetup as an isolated reader: one at most, within a deadline, abandoned if it hangs in the kernel.
package enum DRBDReader {
    /// Where Debian's drbd-utils puts it.
    package static let path = "/usr/sbin/drbdsetup"

    /// nil where it is not installed.
    package static func installed(path: String = path) -> (any IsolatedReader)? {
        guard FileName.exists(path) else { return nil }
        return OwnProgramReader { arguments, deadline, ended in
            await ChildProcess.runWithComplaint(path, arguments, deadline: deadline, whenStuckEnds: ended)
        }
    }
}
