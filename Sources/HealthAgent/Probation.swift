package import HealthModel
internal import LinuxAccess

/// Says whether this life of the daemon is only to observe: one that dies again and again, or has lost what it did, is no one to
/// move a workload. systemd's own start limit would leave it dead and silent.
///
/// It lasts over further failures, until a person reloads or restarts the daemon, or the machine boots. A note that cannot be kept
/// costs the count and nothing else.
package struct Probation: Sendable {
    /// So many lives that began within `window` and did not end on request.
    package static let limit = 5
    /// Five lives that each hang until the watchdog ends them fit into it.
    package static let window = Duration.seconds(1800)

    private let directory: String?

    /// - Parameter directory: kept across restarts and not across boots; nil: nothing outlives this life.
    package init(directory: String?) {
        self.directory = directory
    }

    /// Notes that a life begins.
    /// - Parameter reason: why this one is only to observe, whatever came before it.
    /// - Returns: the reason that stands, a sentence without its end.
    package func begin(at now: MonotonicInstant, reason: String? = nil) -> String? {
        let earlier = read("lives").split(separator: "\n").compactMap { Int64($0) }
            .filter { (0...now.nanoseconds).contains($0) }
            .filter { MonotonicInstant(nanoseconds: $0).age(at: now) < Self.window }.suffix(Self.limit)
        write("lives", (earlier + [now.nanoseconds]).map { "\($0)\n" }.joined())
        let failures =
            "forewarnd has failed \(Self.limit) times within \(Self.window.components.seconds / 60) minutes "
            + "(journalctl -u forewarnd says why)"
        let standing = reason ?? (earlier.count >= Self.limit ? failures : read("probation"))
        write("probation", standing)
        return standing.isEmpty ? nil : standing
    }

    /// A person has looked at it.
    package func end() {
        for name in ["lives", "probation"] { write(name, "") }
    }

    private func read(_ name: String) -> String {
        let bytes = directory.flatMap { try? PrivateFile.read("\($0)/\(name)", limit: 4096) }
        return String(decoding: bytes ?? [], as: UTF8.self)
    }

    private func write(_ name: String, _ text: String) {
        if let directory { try? PrivateFile.replace("\(directory)/\(name)", with: Array(text.utf8)) }
    }
}
