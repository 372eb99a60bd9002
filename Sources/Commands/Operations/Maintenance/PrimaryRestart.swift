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
            try await SuccessionKeeper(cluster).record(.changed, of: id, on: local)
            guard let record: SuccessionRecord = try await withoutPrimary(id) else { continue }
            if !record.succession.mayPromote(local) {
                guard overrides else { continue }
                try await override(record)
            } else if record.succession.lastPrimary != local {
                continue
            }
            if !overrides, try await isTakenOver(record) { continue }
            if try await release(id, isOverridden: !record.succession.mayPromote(local)) { isRestarted = true }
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

    private func override(_ record: SuccessionRecord) async throws {
        let (id, succession): (String, Succession) = (record.resource, record.succession)
        let other: String = succession.lastPrimary.flatMap { $0 == local ? nil : $0 } ?? "another node"
        try consent.require(
            for:
                "\(id): the copy on \(local) \(succession.loss(on: local, comparedTo: other)). Promoting it loses those writes, "
                + "although clients were told that they are stored. The other copy is overwritten when it becomes a replica.",
            asking: "Promote the copy on \(local)?",
            otherwise: "Nothing was promoted. To accept the loss, run it with --promote --discard-data.")
        guard try await withoutPrimary(id)?.succession.lastPrimary == succession.lastPrimary else {
            throw OperationsError("\(id) has got a primary meanwhile. Nothing was changed.")
        }
        try await SuccessionKeeper(cluster).record(.overridden, of: id, on: local)
    }

    /// Removes what keeps the resource agent from starting and offering the copy.
    private func release(_ id: String, isOverridden: Bool) async throws -> Bool {
        let cib: CIBReading = try await cluster.read()
        if isOverridden { try await SuccessionKeeper(cluster).offer(id, on: local) }
        if let layout: PostgresLayout = PostgresLayout.all(in: cib).first(where: { $0.id == id && !$0.isPAF }) {
            // The agent may have promoted a synchronous standby while nothing recorded it.
            guard isOverridden || cib.permanentAttributes(of: local)["\(id)-data-status"] == "LATEST" else {
                return false
            }
            let instance: PostgresInstance = try await PostgresInstance(layout)
            guard await instance.controlData() != nil else {
                throw OperationsError(
                    "\(id): the data directory on \(local) is incomplete, so it cannot be the primary.")
            }
            if await instance.isStopped() { try await instance.unlock() }
        }
        console.say("\(id) has no primary, so the copy on \(local) becomes it.")
        try await cluster.cleanUp(id, on: local)
        return true
    }
}
