internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The checks that Forewarn's resource agents make around the actions of a stock agent. They hold without a daemon (I10).
struct CopyGuard {
    /// For the replica to get and apply the last writes of a primary that has been demoted.
    private static let catchUpTime: Duration = .seconds(20)
    /// In place of the final position of a server that had crashed before its demotion.
    private static let crashed: String = "crashed"

    let copy: any DatabaseCopy
    let record: SuccessionRecord
    let node: String
    let cluster: ClusterAccess

    var heartbeat: CopyHeartbeat { CopyHeartbeat(copy: copy, record: record, node: node, cluster: cluster) }

    private var id: String { copy.id }
    private var finalPosition: String { "\(id)-final-position" }
    /// The final position that this copy has reached. A stock agent disconnects the replica before the promotion.
    private var reachedPosition: String { "\(id)-reached-position" }

    static func replacement(of id: String, on node: String) -> OperationsError {
        OperationsError(
            "\(id): the data directory on \(node) is not the one that was the primary last, so it may lack writes. "
                + "Bring another copy online. To serve this one instead, run forewarn rejoin --promote on \(node).")
    }

    func requireStartable() async throws {
        try requireComplete()
        // A restored snapshot looks like a crashed primary. Also a start that is refused is followed by a stop.
        if let snapshot = copy as? PostgresCopy, await snapshot.defeatsPAF() { try await snapshot.shutDownCleanly() }
        let succession: Succession = try await note(.seen)
        try await heartbeat.exposeBackup()
        if !record.hasPrimary, succession.isReplaced(on: node, holding: copy.generation) {
            throw Self.replacement(of: id, on: node)
        }
        if copy.isOfUnknownOrigin, succession.lastPrimary != nil, succession.generation != nil {
            throw OperationsError(
                "\(id): the data directory on \(node) is not known as a copy of this database. Run forewarn rejoin on \(node)."
            )
        }
        // PostgreSQL tells by its timelines, and leaves its data as it is.
        if record.kind?.engine != .postgreSQL, succession.isUnknown(copy.generation) {
            throw OperationsError(
                "\(id): the copy on \(node) may have writes that the primary lacks, and a start could overwrite them. Run forewarn rejoin on \(node)."
            )
        }
        if record.hasPrimary, !copy.isLocked, await (copy as? PostgresCopy)?.hasDiverged() == true {
            throw OperationsError(
                "\(id): the copy on \(node) cannot follow the primary, and has to rejoin. See forewarn status."
            )
        }
        try await cluster.share(reachedPosition, nil)
        guard copy.isLocked else { return }
        guard try await mayUnlock(succession) else {
            throw OperationsError(
                "\(id) has been the primary on \(node), and has to rejoin as a standby. See forewarn status.")
        }
        _ = try await copy.perform(.release)
    }

    func didStart() async throws {
        SplitLimit(id: id).reset()
        try await copy.prepare(asPrimary: false)
        try await note(.started)
    }

    /// A demotion that this cannot report leaves the replicas behind.
    func didDemote() async throws {
        SplitLimit(id: id).reset()
        let position: String
        do { position = try await copy.finalPosition() } catch {
            guard await copy.isStopped() else { throw error }
            position = Self.crashed
        }
        try await cluster.share(finalPosition, position)
    }

    /// On a replica, when the primary has been demoted. Its own record then keeps Pacemaker from promoting it.
    func catchUp(isPromoting: Bool = false) async throws {
        guard !copy.isSynchronous, let old: String = record.succession.lastPrimary, old != node,
            record.succession.mayPromote(node), isMember(old)
        else { return }
        guard let position: String = try await cluster.shared(finalPosition)[old] else {
            // A primary that has crashed and is back by now has never been demoted.
            return isPromoting ? () : try await fallBehind("\(old) has not said where its log ends")
        }
        guard position != Self.crashed, try await cluster.shared(reachedPosition)[node] != position else { return }
        let deadline: ContinuousClock.Instant = .now + Self.catchUpTime
        while (try? await copy.hasReached(position)) != true {
            guard .now < deadline else { return try await fallBehind("it lacks the last writes of \(old)") }
            try await Task.sleep(for: .milliseconds(100))
        }
        try await cluster.share(reachedPosition, position)
    }

    func requirePromotable() async throws {
        try requireComplete()
        let succession: Succession = try await note(.seen)
        if succession.isReplaced(on: node, holding: copy.generation) { throw Self.replacement(of: id, on: node) }
        guard succession.mayPromote(node) else {
            let loss: String = succession.loss(on: node, comparedTo: succession.lastPrimary ?? "another node")
            throw OperationsError("\(id) is not promoted on \(node): its copy \(loss).")
        }
        // Pacemaker cancels a standby's monitor when it plans the promotion, and under PAF nothing else runs beside it.
        if record.kind == .pgsqlms,
            try await SplitLimit(id: id).isExceeded(on: node, in: cluster.read(), isPromoting: true)
        {
            try await fallBehind("its primary was out of reach for too long before it was fenced")
        }
        try await catchUp(isPromoting: true)
    }

    /// A node that missed this promotion in a split could start its own copy as the last primary.
    func didPromote() async throws {
        try await cluster.share(finalPosition, nil)
        try await note(.promoted)
        if let old: String = record.succession.lastPrimary, old != node, isMember(old) { try await requireReached(old) }
        try await copy.prepare(asPrimary: true)
    }

    /// A synchronous primary may commit without a standby only when that can no longer take over.
    func requireLeftBehind(_ standbys: [String]) async throws {
        for (standby, instance) in record.instances where standbys.contains(standby.lowercased()) {
            guard instance != .lost else {
                throw OperationsError("\(id): commits wait until \(standby) is fenced or back.")
            }
            try await note(.leftBehind(standby))
            if instance != .offline { try await requireReached(standby) }
        }
    }

    private func isMember(_ other: String) -> Bool { ![nil, .lost, .offline].contains(record.instances[other]) }

    /// It may also have left cleanly just now.
    private func requireReached(_ other: String) async throws {
        if await cluster.hasReceivedChanges(other) { return }
        guard SuccessionRecord(of: id, in: try await cluster.read())?.instances[other] == .offline else {
            throw OperationsError("\(id): \(other) does not answer, so it may not know that its copy is behind.")
        }
    }

    private func requireComplete() throws {
        guard copy.isIncomplete else { return }
        throw OperationsError("\(id): a repair has left the copy on \(node) incomplete. Run forewarn rejoin there.")
    }

    /// A former primary may start if the new one has everything that it wrote, or if its own demotion led nowhere.
    private func mayUnlock(_ succession: Succession) async throws -> Bool {
        if let situation: RepairSituation = try await ClusterSite(id: id, local: node, cluster: cluster).situation() {
            return await (copy as? PostgresCopy)?.canFollowAsItIs() == true && situation.primary != node
        }
        guard succession.lastPrimary == node, succession.followers == [node] else { return false }
        return try await cluster.shared(finalPosition)[node] != nil
    }

    private func fallBehind(_ reason: String) async throws {
        try await note(.leftBehind(node))
        throw OperationsError("\(id) is not promoted on \(node): \(reason).")
    }

    @discardableResult
    private func note(_ event: Succession.Event) async throws -> Succession {
        try await DatabaseCopies.keeper(cluster).record(event, of: id, on: node) ?? record.succession
    }
}
