package import HealthModel

/// The copies of replicated databases that Pacemaker does not bring back by itself, and `forewarn rejoin` does.
package struct CopyNeeds {
    package struct Need: Equatable {
        package let resource: String
        package let node: String
        /// A move, a boot or a crash may have caused it. Otherwise the database itself has failed.
        package let isAutomatic: Bool
    }

    package private(set) var all: [Need] = []
    private let cib: CIBReading
    private let databases: [SuccessionRecord]

    package init(_ cib: CIBReading) {
        self.cib = cib
        databases = SuccessionRecord.databases(in: cib)
        guard !databases.isEmpty else { return }
        let nodes: [String] = cib.onlineMembers.filter { !cib.isInStandby($0) }
        all = databases.flatMap { database in nodes.compactMap { need(of: database, on: $0) } }
    }

    package func on(_ node: String) -> [Need] { all.filter { $0.node == node } }

    /// Every copy there is the primary, or follows it.
    package func areRepaired(on node: String) -> Bool {
        on(node).isEmpty
            && databases.allSatisfy { $0.instances[node] != .unpromoted || $0.succession.mayPromote(node) }
    }

    /// The node whose copy all these resources wait for.
    func awaited(by resources: [String], _ view: ClusterView) -> String? {
        for record in databases
        where resources.allSatisfy({ cib.graph.requirements(of: $0).contains(record.resource) }) {
            let faults: SuccessionFaults = SuccessionFaults(record: record, view: view)
            let barred: String? =
                record.succession.lastPrimary == nil ? nil : (faults.outage ?? faults.lackOfSuccessor)?.awaits
            if let node: String = barred ?? all.first(where: { $0.resource == record.resource })?.node { return node }
        }
        return nil
    }

    private func need(of record: SuccessionRecord, on node: String) -> Need? {
        let (id, lag): (String, ReplicaLag?) = (record.resource, record.succession.lag[node])
        func need(isAutomatic: Bool) -> Need { Need(resource: id, node: node, isAutomatic: isAutomatic) }
        switch (record.instances[node], record.kind?.engine) {
        case (.stopped, let engine), (.unstartable, let engine):
            guard record.hasPrimary || record.succession.lastPrimary == node else { return nil }
            if cib.hasRejoinBan(of: id, on: node) { return need(isAutomatic: true) }
            let failures: [String] = cib.transientAttributes(of: node).keys.filter { $0.hasPrefix("fail-count-\(id)#") }
            let isUnstartable: Bool = failures.contains { $0.hasSuffix("#start_0") }
            // Only PostgreSQL fails to start merely because it has been the primary.
            guard engine == .postgreSQL else { return isUnstartable ? need(isAutomatic: false) : nil }
            return failures.isEmpty ? nil : need(isAutomatic: isUnstartable)
        case (.unpromoted, .postgreSQL) where record.hasPrimary, (.unpromoted, .mariaDB) where record.hasPrimary:
            // PAF gives a standby that cannot follow a negative score.
            let isRuledOut: Bool = cib.permanentAttributes(of: node)["master-\(id)"]?.hasPrefix("-") == true
            return lag == .disconnected || lag == .diverged || lag == nil && isRuledOut ? need(isAutomatic: true) : nil
        default: return nil
        }
    }
}

extension CIBReading {
    package func isInStandby(_ node: String) -> Bool {
        PacemakerBoolean.holds(permanentAttributes(of: node)["standby"])
    }

    package static func rejoinBan(of resource: String, on node: String) -> String {
        "\(ClusterAccess.rejoinBanPrefix)\(resource)-\(node)"
    }

    package func hasRejoinBan(of resource: String, on node: String) -> Bool {
        constraints.location(Self.rejoinBan(of: resource, on: node)) != nil
    }

    package func rejoinRecord(of node: String) -> RejoinRecord? {
        RejoinRecord(attributeValue: transientAttributes(of: node)[RejoinRecord.attribute])
    }

    /// When `restart_after_crash` last powered the node on, in seconds since 1970.
    package func lastRestart(of node: String) -> Int64? {
        permanentAttributes(of: node)[CrashReport.restartAttribute].flatMap { Int64($0) }
    }

    /// The most advanced that any node has published about that fencing.
    package func crashReport(of node: String, fencedAt time: Int64) -> CrashReport? {
        let reports: [CrashReport] = memberNames.compactMap {
            CrashReport(attributeValue: transientAttributes(of: $0)[CrashReport.attribute(about: node)])
        }.filter { $0.fencedAt == time }
        return reports.first { $0.state != .pending } ?? reports.first
    }
}
