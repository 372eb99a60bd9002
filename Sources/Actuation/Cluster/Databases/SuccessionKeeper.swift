package import HealthModel
internal import LinuxAccess

/// Applies an event to a database's `Succession` in the CIB. The lag agents and Pacemaker's alert call it on every node.
package struct SuccessionKeeper {
    private let cluster: ClusterAccess

    package init(_ cluster: ClusterAccess) { self.cluster = cluster }

    package func record(_ event: Succession.Event, of resource: String, on node: String) async throws(ClusterError) {
        for remaining in (0..<5).reversed() {
            do {
                return try await attempt(event, of: resource, on: node)
            } catch {
                guard error.code == .busy, remaining > 0 else { throw error }
            }
        }
    }

    /// Makes a resource agent offer a copy that it would not offer by itself.
    package func offer(_ id: String, on node: String) async throws(ClusterError) {
        let cib: CIBReading = try await cluster.read()
        switch cib.primitives.first(where: { $0["id"] == id })?["type"] {
        case "pgsql":
            for other in cib.memberNames {
                try await cluster.setPermanent(
                    "\(id)-data-status", to: other == node ? "LATEST" : "DISCONNECT", of: other)
            }
        case "pgsqlms": try await cluster.setPermanent("master-\(id)", to: "1001", of: node)
        case "redis": try await cluster.setTransient("master-\(id)", to: "1000", of: node)
        default: break
        }
    }

    private func attempt(_ event: Succession.Event, of resource: String, on node: String) async throws(ClusterError) {
        let cib: CIBReading = try await cluster.read()
        guard let record: SuccessionRecord = SuccessionRecord(of: resource, in: cib) else {
            return try await publishLag(event, of: resource, on: node, in: cib)
        }
        switch event {
        // A lag resource also stops when it moves.
        case .released where record.isMeasured: return
        // Nothing would ever lift a ban that it caused.
        case .measuredPrimary where !record.isMeasured:
            throw ClusterError(.badRequest, "\(resource) has no enabled lag resource, so nothing was recorded.")
        default: break
        }
        let old: Succession = record.succession
        var new: Succession = old
        new.apply(event, on: node, instances: record.instances, at: Int64(WallClock.now()))
        // In this order the primary is never barred, and no copy is shown as current before it may take over.
        if node == new.lastPrimary { try await publishRight(of: node, new, record, cib) }
        // A configuration that is changed without quorum could later replace that of the majority.
        if !record.isStored(new), PacemakerBoolean.holds(cib.tree["have-quorum"]) {
            try await cluster.change(from: cib, to: record.storing(new))
            // Pacemaker keeps the configuration with the highest version. Edits on a node that missed this must not outrank it.
            if new.lastPrimary != old.lastPrimary || new.absences.keys.contains(where: { old.absences[$0] == nil }) {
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
