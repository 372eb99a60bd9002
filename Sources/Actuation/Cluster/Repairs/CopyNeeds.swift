package import HealthModel

/// The copies of replicated databases that Pacemaker does not bring back by itself, and `forewarn rejoin` does.
package struct CopyNeeds {
    package struct Need: Equatable {
        package let resource: String
        package let node: String
        /// A move, a boot or a crash may have caused it. Otherwise the database itself has failed.
        package let isAutomatic: Bool
    }

    private struct Database {
        let agent: String
        let record: SuccessionRecord
    }

    package private(set) var all: [Need] = []
    private let cib: CIBReading
    private let databases: [Database]

    package init(_ cib: CIBReading) {
        self.cib = cib
        databases = cib.primitives.compactMap { primitive in
            guard let agent = primitive["type"], ["pgsql", "pgsqlms", "mysql"].contains(agent) else { return nil }
            return SuccessionRecord(of: primitive["id"] ?? "", in: cib).map { Database(agent: agent, record: $0) }
        }
        guard !databases.isEmpty else { return }
        let nodes: [String] = cib.onlineMembers.filter { !cib.isInStandby($0) }
        all = databases.flatMap { database in nodes.compactMap { need(of: database, on: $0) } }
    }

    package func on(_ node: String) -> [Need] { all.filter { $0.node == node } }

    /// Every copy there is the primary, or follows it.
    package func areRepaired(on node: String) -> Bool {
        on(node).isEmpty
            && databases.allSatisfy { database in
                let record: SuccessionRecord = database.record
                return record.instances[node] != .unpromoted || record.succession.mayPromote(node)
            }
    }

    /// The node whose copy all these resources wait for.
    func awaited(by resources: [String], _ graph: ResourceGraph, _ view: ClusterView) -> String? {
        for record in databases.map(\.record)
        where resources.allSatisfy({ graph.requirements(of: $0).contains(record.resource) }) {
            let faults: SuccessionFaults = SuccessionFaults(record: record, view: view)
            let barred: String? =
                record.succession.lastPrimary == nil ? nil : (faults.outage ?? faults.lackOfSuccessor)?.awaits
            if let node: String = barred ?? all.first(where: { $0.resource == record.resource })?.node { return node }
        }
        return nil
    }

    private func need(of database: Database, on node: String) -> Need? {
        let record: SuccessionRecord = database.record
        let (id, lag): (String, ReplicaLag?) = (record.resource, record.succession.lag[node])
        func need(isAutomatic: Bool) -> Need { Need(resource: id, node: node, isAutomatic: isAutomatic) }
        switch (record.instances[node], database.agent) {
        case (.stopped, "pgsql"), (.unstartable, "pgsql"), (.stopped, "pgsqlms"), (.unstartable, "pgsqlms"):
            guard record.hasPrimary || record.succession.lastPrimary == node else { return nil }
            let failures: [String] = cib.transientAttributes(of: node).keys.filter { $0.hasPrefix("fail-count-\(id)#") }
            let isBanned: Bool = cib.section("constraints").contains {
                $0["id"] == "\(ClusterAccess.rejoinBanPrefix)\(id)-\(node)"
            }
            guard isBanned || !failures.isEmpty else { return nil }
            return need(isAutomatic: isBanned || failures.contains { $0.hasSuffix("#start_0") })
        case (.unpromoted, "pgsqlms") where record.hasPrimary:
            // PAF starts a former primary even if it cannot follow, and gives it a negative score.
            let isRuledOut: Bool = cib.permanentAttributes(of: node)["master-\(id)"]?.hasPrefix("-") == true
            return lag == .disconnected || lag == .diverged || lag == nil && isRuledOut ? need(isAutomatic: true) : nil
        case (.unpromoted, "mysql") where record.hasPrimary && (lag == .diverged || lag == .disconnected):
            return need(isAutomatic: true)
        default: return nil
        }
    }
}

extension CIBReading {
    package func isInStandby(_ node: String) -> Bool {
        PacemakerBoolean.holds(permanentAttributes(of: node)["standby"])
    }

    package func isPromotable(_ unit: String) -> Bool { ResourceUnits(self).isPromotable(unit) }

    package func rejoinRecord(of node: String) -> RejoinRecord? {
        RejoinRecord(attributeValue: transientAttributes(of: node)[RejoinRecord.attribute])
    }

    /// The most advanced that any node has published about that fencing.
    package func crashReport(of node: String, fencedAt time: Int64) -> CrashReport? {
        let reports: [CrashReport] = memberNames.compactMap {
            CrashReport(attributeValue: transientAttributes(of: $0)[CrashReport.attribute(about: node)])
        }.filter { $0.fencedAt == time }
        return reports.first { $0.state != .pending } ?? reports.first
    }
}
