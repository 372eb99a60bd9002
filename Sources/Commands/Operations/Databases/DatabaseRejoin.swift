internal import Cluster
internal import HealthModel

/// Makes each database copy on this node follow its primary.
struct DatabaseRejoin {
    static let advice: String =
        "If a replica stays disconnected, run forewarn rejoin on its node. If that does not help, add --rebuild."

    let local: String
    let console: Console
    let consent: Consent
    let cluster: ClusterAccess
    /// An operator has asked for the repair. Otherwise a replica that was stopped, as for a backup, stays so.
    var isRequested: Bool = true

    /// Completes what an interrupted repair can complete without a primary.
    /// - Returns: whether there was any.
    @discardableResult
    func finishSwaps() async throws -> Bool {
        var isChanged: Bool = false
        for (copy, _) in try await copies() {
            if try await repair(of: copy).finishSwap() { isChanged = true }
        }
        return isChanged
    }

    /// Refuses `--rebuild` before anything is changed.
    func requireRebuildable() async throws {
        let records: [SuccessionRecord] = try await copies().map(\.record).filter { $0.kind?.engine != .redis }
        guard let first: SuccessionRecord = records.first else {
            throw OperationsError("\(local) has no replicated pgsql, pgsqlms or mysql resource. Leave out --rebuild.")
        }
        guard records.contains(where: { $0.primary != local }) else {
            throw OperationsError(
                "\(first.resource) is running on \(local) as the primary, so its data was not changed. Run forewarn drain first."
            )
        }
    }

    /// - Parameters:
    ///   - engines: those to repair. MariaDB's server has to run before its state is known, and PostgreSQL's need not.
    ///   - rebuilt: those of them that get a new copy in any case.
    /// - Returns: whether it changed anything.
    @discardableResult
    func run(_ engines: [DatabaseKind.Engine], rebuilding rebuilt: [DatabaseKind.Engine] = []) async throws -> Bool {
        var isChanged: Bool = false
        for (copy, record) in try await copies() {
            guard let engine: DatabaseKind.Engine = record.kind?.engine, engines.contains(engine) else { continue }
            if try await rejoin(copy, engine, rebuilds: rebuilt.contains(engine)) { isChanged = true }
        }
        return isChanged
    }

    private func copies() async throws -> [(copy: any DatabaseCopy, record: SuccessionRecord)] {
        let cib: CIBReading = try await cluster.read()
        return SuccessionRecord.databases(in: cib).compactMap { record in
            DatabaseCopies.local(record.resource, in: cib).flatMap {
                cib.isConfigured(record.resource, on: local) ? ($0, record) : nil
            }
        }
    }

    private func site(of copy: any DatabaseCopy) -> ClusterSite {
        ClusterSite(id: copy.id, local: local, cluster: cluster)
    }

    private func repair(of copy: any DatabaseCopy) -> CopyRepair {
        CopyRepair(copy: copy, site: site(of: copy), consent: consent) { console.say($0) }
    }

    private func rejoin(_ copy: any DatabaseCopy, _ engine: DatabaseKind.Engine, rebuilds: Bool) async throws -> Bool {
        let site: ClusterSite = site(of: copy)
        await site.settle()
        var isChanged: Bool = engine == .mariaDB ? try await startAndMeasure(copy, site) : false
        if var situation: RepairSituation = try await site.situation() {
            guard situation.primary != local else { return isChanged }
            (situation.rebuilds, situation.isRequested) = (rebuilds, isRequested)
            if try await repair(of: copy).run(situation) {
                isChanged = true
                if engine == .mariaDB { try await examineAgain(copy, site) }
            }
        } else if await copy.isStopped() && copy.isLocked || copy.isIncomplete || rebuilds {
            throw OperationsError(try await withoutPrimary(of: copy.id))
        }
        try await site.keepStopped(false)
        if await copy.isStopped(), try await site.forgetFailures() { isChanged = true }
        return isChanged
    }

    /// Only the primary's answer shows whether a replica that was attached can follow it.
    private func examineAgain(_ copy: any DatabaseCopy, _ site: ClusterSite) async throws {
        if await !copy.isStopped() {
            try await Task.sleep(for: .seconds(2))
            guard var situation: RepairSituation = try await site.situation(), situation.lag == .disconnected else {
                return
            }
            situation.isRequested = false
            guard try await repair(of: copy).run(situation) else { return }
        }
        // The measurement from before a rebuild would call for another.
        await site.wait(.seconds(60)) {
            try await site.forgetFailures()
            return try await site.situation()?.lag != .diverged
        }
    }

    /// Starts a copy that an interrupted repair or a failure has left stopped, and waits for the lag resource's verdict.
    /// - Returns: whether it had to be started.
    private func startAndMeasure(_ copy: any DatabaseCopy, _ site: ClusterSite) async throws -> Bool {
        let cib: CIBReading = try await cluster.read()
        guard !cib.isInStandby(local), !copy.isIncomplete else { return false }
        var isStarted: Bool = cib.hasRejoinBan(of: copy.id, on: local)
        try await site.keepStopped(false)
        if await copy.isStopped(), try await site.forgetFailures() { isStarted = true }
        if isStarted { _ = try await cluster.waitUntilIdle(seconds: 600) }
        await site.wait(.seconds(20)) {
            guard let record = SuccessionRecord(of: copy.id, in: try await cluster.read()), record.hasPrimary,
                record.succession.lastPrimary != nil, record.instances[local] == .unpromoted
            else { return true }
            return ![nil, .unknown, .interrupted].contains(record.succession.lag[local])
        }
        return isStarted
    }

    private func withoutPrimary(of id: String) async throws -> String {
        let cib: CIBReading = try await cluster.read()
        let last: String? =
            SuccessionRecord(of: id, in: cib)?.succession.lastPrimary
            ?? cib.memberNames.first { cib.permanentAttributes(of: $0)["\(id)-data-status"] == "LATEST" }
        let advice: String =
            last.flatMap {
                $0 == local ? nil : "\($0) was the last one and may have newer data: run forewarn recover \($0)."
            } ?? "\(local) may have the only current data; see crm_mon -1Af."
        return
            "No other node is the primary of \(id), so nothing was changed. \(advice) forewarn undrain starts this node's other services."
    }
}

extension CIBReading {
    /// False if the pgsql agent's list of nodes or a constraint by name, as in the examples, keeps the database off the node.
    func isConfigured(_ id: String, on node: String) -> Bool {
        if let listed: String = resources[id]?.parameters["node_list"] {
            return listed.lowercased().split(separator: " ").contains(node.lowercased()[...])
        }
        return !isBannedByName(resources.outermost(id), on: node)
    }
}
