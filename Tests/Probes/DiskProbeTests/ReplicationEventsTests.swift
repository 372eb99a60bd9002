import ProbeRuntime
import Synchronization
import Testing

@testable import DiskProbe

/// The stream of `drbdsetup events2`, as drbdsetup(8) shows it: what changes has the replicas read at once.
@Suite struct ReplicationEventsTests {
    private static let exists = """
        exists resource name:r0 role:Secondary suspended:no
        exists connection name:r0 peer-node-id:1 conn-name:b connection:Connected role:Primary
        exists device name:r0 volume:0 minor:0 disk:UpToDate client:no quorum:yes
        exists peer-device name:r0 peer-node-id:1 conn-name:b volume:0 replication:Established peer-disk:UpToDate
        exists -

        """

    /// Each text is one piece of output; then the stream ends, and with it the test's task.
    private func wakes(_ pieces: [String], isThere: Bool = true) async -> (wakes: Int, streams: Int) {
        let (count, streams) = (Counter(), Counter())
        await withTaskGroup(of: Void.self) { group in
            let over = AsyncStream<Void>.makeStream()
            let events = ReplicationEvents(
                isThere: { isThere },
                pause: { _ in
                    over.continuation.finish()
                    while !Task.isCancelled { await Task.yield() }
                },
                stream: { output in
                    streams.add()
                    for piece in pieces { output(Array(piece.utf8)) }
                })
            group.addTask { await events.follow { count.add() } }
            for await _ in over.stream {}
            group.cancelAll()
        }
        return (count.value, streams.value)
    }

    private final class Counter: Sendable {
        private let count = Mutex(0)
        var value: Int { count.withLock { $0 } }
        func add() { count.withLock { $0 += 1 } }
    }

    @Test func whatExistsIsNoNewsAndItsEndIs() async {
        #expect(await wakes([Self.exists]) == (1, 1))
    }

    @Test func aResyncAndItsEndAreNewsOnceEach() async {
        let begin =
            "change peer-device name:r0 peer-node-id:1 conn-name:b volume:0 replication:SyncSource peer-disk:Inconsistent\n"
        let progress = "change peer-device name:r0 peer-node-id:1 conn-name:b volume:0 done:40.00\n"
        let end =
            "change peer-device name:r0 peer-node-id:1 conn-name:b volume:0 replication:Established peer-disk:UpToDate\n"
        #expect(await wakes([Self.exists, begin, progress, progress, end]).wakes == 3)
        // Cut anywhere.
        let middle = begin.index(begin.startIndex, offsetBy: 30)
        #expect(await wakes([Self.exists, String(begin[..<middle]), String(begin[middle...])]).wakes == 2)
    }

    /// Without the right to ask it ends at once and without a word.
    @Test func aStreamWithoutAWordIsNoNews() async {
        #expect(await wakes([]) == (0, 1))
        #expect(await wakes([Self.exists], isThere: false) == (0, 0))
    }
}
