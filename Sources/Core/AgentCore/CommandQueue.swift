/// Operator commands that wait: cluster commands for their turn, and the others for the disk and the peer.
struct CommandQueue: Sendable {
    private struct Deferred {
        let id: CommandID
        var awaitsPeer: Bool
    }

    private var queued: [ClusterCommandRun] = []
    private var deferred: [Deferred] = []
    /// A hold was set or lifted since the last statement was composed.
    private(set) var needsStatement: Bool = false

    mutating func enqueue(_ run: ClusterCommandRun) { queued.append(run) }

    mutating func next() -> ClusterCommandRun? { queued.isEmpty ? nil : queued.removeFirst() }

    mutating func finishWhenSaved(_ id: CommandID, informsPeer: Bool) {
        deferred.append(Deferred(id: id, awaitsPeer: informsPeer))
        needsStatement = needsStatement || informsPeer
    }

    mutating func statementSent() { needsStatement = false }

    mutating func statementEnded() {
        for index in deferred.indices where !needsStatement { deferred[index].awaitsPeer = false }
    }

    mutating func timedOut(_ id: CommandID, reason: String, _ out: inout Outbox) {
        for index in deferred.indices where deferred[index].id == id { deferred[index].awaitsPeer = false }
        guard let index = queued.firstIndex(where: { $0.id == id }) else { return }
        queued.remove(at: index)
        out.add(.answer(id, .unplanned(reason)))
    }

    mutating func stateSaved(_ out: inout Outbox) {
        for entry in deferred where !entry.awaitsPeer { out.add(.answer(entry.id, .finished(nil))) }
        deferred.removeAll { !$0.awaitsPeer }
    }
}
