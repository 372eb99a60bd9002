internal import Cluster
internal import HealthModel

/// Makes each former PostgreSQL primary on this node a standby. The resource agent's lock is removed last, so Pacemaker never
/// starts a half-finished copy.
struct DatabaseRejoin {
    static let advice: String =
        "If a PostgreSQL standby stays disconnected, run forewarn rejoin on its node. If that does not help, drain the node and add --rebuild."

    let local: String
    let console: Console
    let consent: Consent
    let rebuilds: Bool
    let cluster: ClusterAccess

    /// - Returns: whether it changed anything.
    @discardableResult
    func run() async throws -> Bool {
        var isChanged: Bool = false
        let configured: CIBReading = try await cluster.read()
        let layouts: [PostgresLayout] = PostgresLayout.all(in: configured).filter { $0.isConfigured(on: local) }
        if rebuilds, layouts.isEmpty, MariaDBServer.all(in: configured).isEmpty {
            throw OperationsError("\(local) has no replicated pgsql, pgsqlms or mysql resource. Leave out --rebuild.")
        }
        for layout in layouts {
            let instance: PostgresInstance = try await PostgresInstance(layout)
            // The primary holds the lock too.
            if instance.isLocked, !rebuilds, !(await instance.isStopped()) { continue }
            let ban: RejoinBan? = layout.isPAF ? RejoinBan(resource: layout.id, node: local, cluster: cluster) : nil
            do {
                if await needsRepair(instance) {
                    try await rejoin(instance, ban: ban)
                    isChanged = true
                }
            } catch {
                if !instance.isLocked { try? await ban?.set(false) }
                throw error
            }
            try await ban?.set(false)
            let cib: CIBReading = try await cluster.read()
            guard
                cib.transientAttributes(of: local).keys.contains(where: { $0.hasPrefix("fail-count-\(instance.id)#") }),
                await instance.isStopped()
            else { continue }
            do { try await cluster.cleanUp(instance.id, on: local) } catch {
                throw OperationsError("\(error) Run forewarn rejoin again.")
            }
            isChanged = true
        }
        return isChanged
    }

    /// A standby that was away for long would start, and then never catch up. PAF starts a crashed primary in the same way.
    private func needsRepair(_ instance: PostgresInstance) async -> Bool {
        if instance.isLocked || rebuilds { return true }
        let isStopped: Bool = await instance.isStopped()
        guard isStopped || instance.layout.isPAF, let data: ControlData = await instance.controlData(),
            let primary: PrimaryHistory = try? await instance.primary()
        else { return false }
        return isStopped
            ? primary.hasOutrun(data) || primary.hasDiverged(data) : data.replayed != nil && primary.hasDiverged(data)
    }

    private func settle() async throws {
        if try await !cluster.waitUntilIdle(seconds: 60) {
            console.say("Pacemaker still has pending actions; see crm_mon -1rf.")
        }
    }

    private func rejoin(_ instance: PostgresInstance, ban: RejoinBan?) async throws {
        // Pacemaker may still be trying to start it, or to promote the peer.
        try await settle()
        if let ban {
            _ = try await primaryNode(of: instance, mayRunHere: !rebuilds)
            try await ban.set(true)
            try await settle()
        }
        let peer: String = try await primaryNode(of: instance)
        try await instance.restoreOwnFiles()
        let primary: PrimaryHistory = try await instance.primary()
        var method: RejoinMethod =
            rebuilds
            ? .baseBackup(because: "--rebuild was given")
            : try RejoinMethod(local: await instance.controlData(), primary: primary)
        if method == .rewind {
            // The checkpoint can recycle WAL, so the choice is made again.
            method =
                (try? await instance.checkpointPrimary()) == nil
                ? .baseBackup(because: "the replication user may not rewind from the primary")
                : try RejoinMethod(local: await instance.controlData(), primary: await instance.primary())
        }
        let absence: Succession.Absence? = SuccessionRecord(of: instance.id, in: try await cluster.read())?.succession
            .absences[local]
        let data: ControlData? = await instance.controlData()
        var isRedundant: Bool = !rebuilds && absence?.role != .overridden && data.map(primary.hasEverything) == true
        if !isRedundant, !rebuilds, method != .direct, let data {
            isRedundant = await instance.hasNoTransaction(of: data, beyond: primary)
        }
        switch method {
        case .direct:
            console.say(
                "\(instance.id): the primary on \(peer) has everything that \(local) wrote, so it rejoins directly.")
        case .rewind where isRedundant:
            console.say(
                "\(instance.id): the primary on \(peer) has every commit of \(local), so pg_rewind discards none.")
            try await instance.rewind()
        case .rewind:
            try await confirm(
                "\(instance.id): \(local) was not switched over cleanly. pg_rewind discards every transaction that the primary on \(peer) lacks. "
                    + acknowledgement(of: instance.layout, absence), instance, peer: peer)
            try await instance.rewind()
        case .baseBackup(let reason) where isRedundant:
            console.say(
                "\(instance.id): \(local) takes a base backup from \(peer), because \(reason). The primary has all of its data."
            )
            try await instance.replaceRedundantCopy()
        case .baseBackup(let reason):
            try await confirm(
                "\(instance.id): \(local) needs a base backup from the primary on \(peer), because \(reason). It replaces \(instance.dataDirectory).",
                instance, peer: peer)
            if let old: String = try await instance.replaceWithBaseBackup() {
                console.say("\(instance.id): the old data is in \(old). Delete it once the standby is in sync.")
            }
        }
        try await instance.unlock()
    }

    /// Whether clients know of the transactions that a rewind discards.
    private func acknowledgement(of layout: PostgresLayout, _ absence: Succession.Absence?) -> String {
        switch absence {
        case let absence? where absence.role == .overridden:
            "That is everything that was committed here since about \(CivilDate.text(absence.since)) UTC."
        case let absence? where absence.role == .primary && layout.isSynchronous:
            "A synchronous standby took over, so none of those was acknowledged, unless its session had lowered synchronous_commit."
        default: "Clients may have been told that those are committed."
        }
    }

    /// The answer can take long, so the primary is checked again.
    private func confirm(_ plan: String, _ instance: PostgresInstance, peer: String) async throws {
        try consent.require(for: plan)
        guard try await primaryNode(of: instance) == peer else {
            throw OperationsError("The primary has moved. Run forewarn rejoin again.")
        }
    }

    private static func withoutPrimary(of id: String, in view: ClusterView) -> String {
        let latest: String? = view.nodes.first {
            $0.name != view.localNode && $0.attributes["\(id)-data-status"] == "LATEST"
        }?.name
        let advice: String =
            latest.map { "\($0) was the last one and may have newer data: run forewarn recover \($0)." }
            ?? "\(view.localNode) may have the only current data; see crm_mon -1Af."
        return
            "No other node is the primary of \(id), so nothing was changed. \(advice) forewarn undrain starts this node's other services."
    }

    private func primaryNode(of instance: PostgresInstance, mayRunHere: Bool = false) async throws -> String {
        guard await instance.isStopped() || mayRunHere else {
            throw OperationsError(
                "\(instance.id) is running on \(local), so its data was not changed. Run forewarn drain first.")
        }
        let view: ClusterView = try await Rehearsal(.nothing, on: cluster.read(), runner: cluster.runner).view(
            from: local)
        let primaries: [String] = view.resources.filter {
            $0.id == instance.id && ["Promoted", "Master"].contains($0.role) && !$0.failed
        }.flatMap(\.nodes)
        guard view.quorate, primaries.count == 1, primaries[0] != local else {
            throw OperationsError(Self.withoutPrimary(of: instance.id, in: view))
        }
        return primaries[0]
    }
}
