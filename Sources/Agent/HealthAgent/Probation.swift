package import HealthModel
internal import LinuxAccess

/// Says whether this life of the daemon is only to observe: one that dies again and again is no one to move a workload. systemd's
/// own start limit would leave it dead and silent.
///
/// It lasts over further failures, until a person reloads or restarts the daemon, or the machine boots. A note that cannot be kept
/// costs the count and nothing else.
package struct Probation: Sendable {
    /// So many lives that began within `window` and did not end on request.
    package static let limit = 5
    /// Five lives that each hang until the watchdog ends them fit into it.
    package static let window = Duration.seconds(1800)

    private let lives: String?
    private let reason: String?

    /// - Parameter directory: kept across restarts and not across boots; nil: nothing outlives this life.
    package init(directory: String?) {
        lives = directory.map { "\($0)/lives" }
        reason = directory.map { "\($0)/probation" }
    }

    /// Notes that a life begins.
    /// - Returns: the reason that stands, a sentence without its end.
    package func begin(at now: MonotonicInstant) -> String? {
        let earlier = read(lives).split(separator: "\n").compactMap { Int64($0) }
            .filter { (0...now.nanoseconds).contains($0) }
            .filter { MonotonicInstant(nanoseconds: $0).age(at: now) < Self.window }.suffix(Self.limit)
        write(lives, (earlier + [now.nanoseconds]).map { "\($0)\n" }.joined())
        let failures =
            "forewarnd has failed \(Self.limit) times within \(Self.window.components.seconds / 60) minutes "
            + "(journalctl -u forewarnd says why)"
        let failed = earlier.count >= Self.limit ? failures : read(reason)
        write(reason, failed)
        return failed.isEmpty ? nil : failed
    }

    /// The daemon ends on request, which is no failure; or a person has looked at it.
    package func end() {
        for path in [lives, reason] { write(path, "") }
    }

    private func read(_ path: String?) -> String {
        String(decoding: path.flatMap { try? PrivateFile.read($0, limit: 4096) } ?? [], as: UTF8.self)
    }

    private func write(_ path: String?, _ text: String) {
        if let path { try? PrivateFile.replace(path, with: Array(text.utf8)) }
    }
}
