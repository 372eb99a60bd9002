internal import DriveData
internal import HealthModel
internal import LinuxAccess
internal import ProbeRuntime
internal import Synchronization

/// Changes of DRBD's resources as they happen: `drbdsetup events2` (drbdsetup(8)) runs for as long as the kernel has DRBD,
/// and a change of what is in sync, connected or resyncing has the replicas read at once. What is reported comes from
/// `drbdsetup status` all the same: the stream is only a wake.
package struct ReplicationEvents: Sendable {
    /// Runs the stream until it ends or the task is cancelled, and gives what it prints.
    package typealias Stream = @Sendable (@escaping @Sendable ([UInt8]) -> Void) async -> Void

    private let stream: Stream
    /// Whether there is anything to follow.
    private let isThere: @Sendable () -> Bool
    private let pause: @Sendable (Duration) async -> Void

    init(
        isThere: @escaping @Sendable () -> Bool, pause: @escaping @Sendable (Duration) async -> Void,
        stream: @escaping Stream
    ) {
        self.isThere = isThere
        self.pause = pause
        self.stream = stream
    }

    /// nil where drbdsetup is not installed.
    package static func installed(path: String = DRBDReader.path) -> ReplicationEvents? {
        guard FileName.exists(path) else { return nil }
        return ReplicationEvents(
            isThere: { FileName.exists("/sys/module/drbd") },
            // Only a cancelled sleep throws: the loop's condition ends it.
            pause: { try? await Task.sleep(for: $0) },
            stream: { output in _ = await ChildProcess.serve(path, ["events2"], output: output) })
    }

    /// Until the task is cancelled. A stream that ends is begun again, ever later while it says nothing.
    func follow(_ changed: @escaping @Sendable () -> Void) async {
        var wait = Duration.seconds(10)
        while !Task.isCancelled {
            if isThere() {
                let reader = EventReader(changed)
                await stream { reader.read($0) }
                // What happened in between is not known.
                if reader.hasSpoken {
                    changed()
                    wait = .seconds(10)
                }
            }
            await pause(wait)
            wait = min(wait * 2, .seconds(3600))
        }
    }

    private final class EventReader: Sendable {
        private struct State {
            var rest: [UInt8] = []
            var events = DRBDEvents()
            var known: [String]?
        }

        private let state = Mutex(State())
        private let changed: @Sendable () -> Void

        init(_ changed: @escaping @Sendable () -> Void) { self.changed = changed }

        var hasSpoken: Bool { state.withLock { $0.known != nil } }

        func read(_ bytes: [UInt8]) {
            let isNews = state.withLock { state in
                state.rest += bytes
                guard let end = state.rest.lastIndex(of: UInt8(ascii: "\n")) else {
                    // No line is so long.
                    if state.rest.count > 65_536 { state.rest = [] }
                    return false
                }
                for line in state.rest[..<end].split(separator: UInt8(ascii: "\n")) {
                    state.events.read(Substring(decoding: line, as: UTF8.self))
                }
                state.rest.removeFirst(end + 1)
                let now = state.events.resources.map { "\($0.name) \($0.measurement.states)" }
                defer { state.known = state.events.isComplete ? now : state.known }
                return state.known.map { $0 != now } ?? false
            }
            if isNews { changed() }
        }
    }
}
