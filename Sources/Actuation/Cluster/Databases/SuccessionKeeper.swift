package import HealthModel
internal import LinuxAccess

/// Where this node's copy of a database keeps its `Generation`.
package protocol GenerationStore: Sendable {
    var generation: Generation? { get }
    /// Nothing shows that it was ever a copy of this database, and its replication would not notice that it is not.
    var isOfUnknownOrigin: Bool { get }
    /// The nodes whose copies it knows to lack writes.
    var behind: Set<String> { get }
    func store(_ generation: Generation) async throws
    func store(behind: Set<String>) async throws
}

/// Applies an event to a database's `Succession` in the CIB. The resource agents and Pacemaker's alert call it on every node.
package struct SuccessionKeeper: Sendable {
    private let cluster: ClusterAccess
    private let copy: @Sendable (_ resource: String, CIBReading) -> (any GenerationStore)?

    /// - Parameter copy: this node's, if the caller may read it.
    package init(
        _ cluster: ClusterAccess,
        copy: @escaping @Sendable (_ resource: String, CIBReading) -> (any GenerationStore)? = { _, _ in nil }
    ) {
        (self.cluster, self.copy) = (cluster, copy)
    }

    /// - Returns: the succession after the event; nil for a database that has none.
    @discardableResult
    package func record(_ event: Succession.Event, of resource: String, on node: String) async throws(ClusterError)
        -> Succession?
    {
        for _ in 0..<4 {
            do {
                return try await attempt(event, of: resource, on: node)
            } catch {
                guard error.code == .busy else { throw error }
            }
        }
        return try await attempt(event, of: resource, on: node)
    }

    /// Makes a resource agent offer a copy that it would not offer by itself.
    package func offer(_ id: String, on node: String) async throws(ClusterError) {
        let cib: CIBReading = try await cluster.read()
        switch SuccessionRecord(of: id, in: cib)?.kind {
        case .pgsql:
            for other in cib.memberNames {
                try await cluster.setPermanent(
                    "\(id)-data-status", to: other == node ? "LATEST" : "DISCONNECT", of: other)
            }
        case .pgsqlms: try await cluster.setPermanent("master-\(id)", to: "1001", of: node)
        case .redis, .valkey: try await cluster.setTransient("master-\(id)", to: "1000", of: node)
        default: break
        }
    }

    private func attempt(_ event: Succession.Event, of resource: String, on node: String) async throws(ClusterError)
        -> Succession?
    {
        let cib: CIBReading = try await cluster.read()
        guard let record: SuccessionRecord = SuccessionRecord(of: resource, in: cib) else {
            try await publishLag(event, of: resource, on: node, in: cib)
            return nil
        }
        switch event {
        // A lag resource also stops when it moves.
        case .released where record.isMeasured: return record.succession
        // The other side of a split may promote a copy without hearing of it.
        case .stopped where !PacemakerBoolean.holds(cib.tree["have-quorum"]) || record.instances.values.contains(.lost):
            return record.succession
        // Nothing would ever lift a ban that it caused.
        case .measuredPrimary where !record.isMeasured:
            throw ClusterError(.badRequest, "\(resource) has no enabled lag resource, so nothing was recorded.")
        default: break
        }
        let old: Succession = record.succession
        let new: Succession = try await applying(event, to: record, on: node, in: cib)
        // In this order the primary is never barred, and no copy is shown as current before it may take over.
        if node == new.lastPrimary { try await publishRight(of: node, new, record, cib) }
        // A configuration that is changed without quorum could later replace that of the majority.
        if !record.isStored(new), PacemakerBoolean.holds(cib.tree["have-quorum"]) {
            try await cluster.change(from: cib, to: record.storing(new))
            // Pacemaker keeps the configuration with the highest version. Edits on a node that missed this must not outrank it.
            // Only a replica that has lost its primary does not know which side of a split will survive.
            let isCutOff: Bool = new.lastPrimary.map { record.instances[$0] == .lost } == true
            if new.lastPrimary != old.lastPrimary
                || !isCutOff && new.absences.keys.contains(where: { old.absences[$0] == nil })
            {
                let raise: String = XMLTree("cib", ["admin_epoch": "admin_epoch++"]).serialised
                try await cluster.runner.succeed(PacemakerCommand(.cibadmin, ["--modify", "--xml-text", raise]))
            }
        }
        for name in cib.memberNames {
            if name != node || node != new.lastPrimary { try await publishRight(of: name, new, record, cib) }
            guard new.lag[name] != old.lag[name] else { continue }
            try await cluster.publish(record.lagAttribute, as: new.lag[name]?.rawValue ?? "", of: name, in: cib)
        }
        if event == .started, record.hasLostElection(on: node) { try await cluster.cleanUp(resource, on: node) }
        if record.isGuarded { try await correctStockRecords(new, record, cib) }
        return new
    }

    /// The stock agents keep their own idea of the last primary in the CIB, and a restore brings back an old one.
    private func correctStockRecords(_ new: Succession, _ record: SuccessionRecord, _ cib: CIBReading)
        async throws(ClusterError)
    {
        guard let last: String = new.lastPrimary, new.generation?.primary == last else { return }
        let isGranted: Bool = new.followers == [last] && !record.succession.followers.contains(last)
        if !record.hasPrimary, new.distrustsReboot, isGranted { try await offer(record.resource, on: last) }
        guard record.kind?.engine == .redis else { return }
        // A replica that has restarted gets no promotion score until the last primary is back.
        if !record.hasPrimary, record.instances[last] == .unstartable {
            for node in new.followers.subtracting([last])
            where cib.transientAttributes(of: node)["master-\(record.resource)"] == nil {
                try await offer(record.resource, on: node)
            }
        }
        // A replica connects to the node that this names.
        let option: String = "\(record.resource)_REPL_INFO"
        guard record.primary == last, cib.options[option] ?? last != last else { return }
        try await cluster.setOption(option, to: last)
    }

    /// The copy's generation is written first, so the CIB never names a promotion that its primary has not stored.
    private func applying(_ event: Succession.Event, to record: SuccessionRecord, on node: String, in cib: CIBReading)
        async throws(ClusterError) -> Succession
    {
        var new: Succession = record.succession
        let now: Int64 = Int64(WallClock.now())
        guard record.isGuarded, let copy: any GenerationStore = copy(record.resource, cib) else {
            new.apply(event, on: node, instances: record.instances, at: now)
            return new
        }
        let stored: Generation? = copy.generation
        var (event, wanted): (Succession.Event, Generation?) = (event, stored)
        // After a backup was restored, MariaDB gives the numbers of the lost transactions to new ones.
        if case .measuredReplica = event, record.kind?.engine == .mariaDB,
            stored.map({ $0.restores < new.generation?.restores ?? 0 }) == true
        {
            event = .measuredReplica(.diverged)
        }
        let known: Set<String> = copy.behind
        var behind: Set<String> = known
        new.apply(
            event, on: node, holding: &wanted, behind: &behind, isMeasured: record.isMeasured,
            instances: record.instances, at: now)
        // A full disk must not keep an absence out of the CIB too. The next event tries again.
        if behind != known, !copy.isOfUnknownOrigin { try? await copy.store(behind: behind) }
        guard let wanted, wanted != stored, wanted.primary == node || !copy.isOfUnknownOrigin else { return new }
        do { try await copy.store(wanted) } catch {
            // A replica tries again at the next event.
            guard wanted.primary != node else { throw ClusterError(.commandFailed, "\(error)") }
        }
        return new
    }

    /// A database with several primaries, or in a bundle, is only measured.
    private func publishLag(_ event: Succession.Event, of resource: String, on node: String, in cib: CIBReading)
        async throws(ClusterError)
    {
        let measured: [String: ReplicaLag] =
            switch event {
            case .measuredReplica(let lag): [node: lag]
            case .measuredPrimary(let replicas, _): replicas.merging([node: .unknown]) { $1 }
            default: [:]
            }
        for (name, lag) in measured {
            try await cluster.publish(resource + ReplicaLag.suffix, as: lag.rawValue, of: name, in: cib)
        }
    }

    private func publishRight(of node: String, _ new: Succession, _ record: SuccessionRecord, _ cib: CIBReading)
        async throws(ClusterError)
    {
        let value: String = new.followers.contains(node) ? "true" : ""
        try await cluster.publish(record.followingAttribute, as: value, of: node, in: cib)
    }
}
