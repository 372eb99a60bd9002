internal import Cluster
internal import HealthModel

/// Gives a database without a primary this node's copy as one: the most complete copy, or by `--promote` one that was left behind.
struct PrimaryRestart {
    let local: String
    let console: Console
    let consent: Consent
    let cluster: ClusterAccess

    /// - Parameter overrides: the operator has asked for a promotion that loses data.
    /// - Returns: whether it restarted one.
    @discardableResult
    func run(overrides: Bool) async throws -> Bool {
        let records: [SuccessionRecord] = SuccessionRecord.all(in: try await cluster.read())
        if overrides, !records.contains(where: { !$0.hasPrimary }) {
            throw OperationsError("No database waits for a more complete copy. Leave out --promote.")
        }
        var isRestarted: Bool = false
        for id in records.filter({ !$0.hasPrimary }).map(\.resource) {
            // Pacemaker may be about to promote a copy.
            _ = try await cluster.waitUntilIdle(seconds: 60)
            try await DatabaseCopies.keeper(cluster).record(.changed, of: id, on: local)
            guard let record: SuccessionRecord = try await withoutPrimary(id) else { continue }
            if try await restart(record, overrides: overrides) { isRestarted = true }
        }
        return isRestarted
    }

    /// Waiting for this node's replicas would not help while a database waits for a node that is off.
    func requirePrimaries() async throws {
        for record in SuccessionRecord.all(in: try await cluster.read()) where !record.hasPrimary {
            guard let last: String = record.succession.lastPrimary, !record.succession.mayPromote(local),
                record.instances[last] == .offline
            else { continue }
            throw OperationsError(
                "\(record.resource) has no primary: the copy on \(local) \(record.succession.loss(on: local, comparedTo: last)). "
                    + "Run forewarn recover \(last). Only if that copy is lost for good, run forewarn rejoin --promote."
            )
        }
    }

    /// Everything that can refuse comes before the first change.
    private func restart(_ record: SuccessionRecord, overrides: Bool) async throws -> Bool {
        let (id, succession): (String, Succession) = (record.resource, record.succession)
        let cib: CIBReading = try await cluster.read()
        let copy: (any DatabaseCopy)? = DatabaseCopies.local(id, in: cib)
        let isReplaced: Bool = record.isGuarded && succession.isReplaced(on: local, holding: copy?.generation)
        let needsOverride: Bool = isReplaced || !succession.mayPromote(local)
        guard needsOverride ? overrides || isReplaced : succession.lastPrimary == local else { return false }
        if !overrides, try await isTakenOver(record) { return false }
        if let obstacle: String = await copy?.promotionObstacle() {
            throw OperationsError(
                "\(id): the copy on \(local) is incomplete, so it cannot be the primary: \(obstacle). Nothing was changed. "
                    + "Bring back a node with a complete copy, or restore a backup.")
        }
        if needsOverride {
            guard overrides else { throw CopyGuard.replacement(of: id, on: local) }
            try await override(record, isReplaced: isReplaced)
        } else if record.kind == .pgsql, cib.permanentAttributes(of: local)["\(id)-data-status"] != "LATEST" {
            // The agent may have promoted a synchronous standby while nothing recorded it.
            return false
        }
        if let copy, await copy.isStopped() { _ = try await copy.perform(.release) }
        try await ClusterSite(id: id, local: local, cluster: cluster).keepStopped(false)
        console.say("\(id) has no primary, so the copy on \(local) becomes it.")
        try await cluster.cleanUp(id, on: local)
        return true
    }

    /// A replica that may take over is offered by its resource agent only at its next monitor. If this copy started
    /// meanwhile, it could come up beside that primary, with writes that keep it from following.
    private func isTakenOver(_ record: SuccessionRecord) async throws -> Bool {
        guard record.instances.contains(where: { $0 != local && $1 == .unpromoted && record.succession.mayPromote($0) })
        else { return false }
        for _ in 0..<30 {
            try await Task.sleep(for: .seconds(1))
            if try await withoutPrimary(record.resource) == nil { return true }
        }
        _ = try await cluster.waitUntilIdle(seconds: 60)
        return try await withoutPrimary(record.resource) == nil
    }

    private func withoutPrimary(_ id: String) async throws -> SuccessionRecord? {
        SuccessionRecord(of: id, in: try await cluster.read()).flatMap { $0.hasPrimary ? nil : $0 }
    }

    private func override(_ record: SuccessionRecord, isReplaced: Bool) async throws {
        let (id, succession): (String, Succession) = (record.resource, record.succession)
        let other: String = succession.lastPrimary.flatMap { $0 == local ? nil : $0 } ?? "another node"
        let loss: String =
            isReplaced
            ? "has replaced that of the last primary, and may lack any of its writes"
            : succession.loss(on: local, comparedTo: other)
        try consent.require(
            for: "\(id): the copy on \(local) \(loss). Promoting it loses those writes, "
                + "although clients were told that they are stored. The other copy is overwritten when it becomes a replica.",
            asking: "Promote the copy on \(local)?",
            otherwise: "Nothing was promoted. To accept the loss, run it with --promote --discard-data.")
        guard try await withoutPrimary(id)?.succession.lastPrimary == succession.lastPrimary else {
            throw OperationsError("\(id) has got a primary meanwhile. Nothing was changed.")
        }
        try await DatabaseCopies.keeper(cluster).record(.overridden, of: id, on: local)
        try await SuccessionKeeper(cluster).offer(id, on: local)
    }
}
