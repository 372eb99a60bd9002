internal import Cluster
internal import HealthModel

/// `forewarn protect database`: puts a running database under Forewarn's resource agent, or back under the stock agent,
/// without restarting it.
///
/// Pacemaker restarts a resource whose agent has changed, unless it has probed it anew. So the cluster is in maintenance
/// mode until it has, and a run that was interrupted goes on from there.
package struct DatabaseProtection {
    /// A cluster option while this command holds maintenance mode.
    private static let marker: String = "forewarn-protect-database"

    private let name: String
    private let undoes: Bool
    private let cluster: ClusterAccess
    private let console: Console = Console()

    private var provider: String { Self.provider(isStock: undoes) }
    private static func provider(isStock: Bool) -> String { isStock ? "heartbeat" : DatabaseKind.guardProvider }

    package init(of name: String, undoes: Bool, on node: LocalNode) {
        (self.name, self.undoes, cluster) = (name, undoes, node.cluster)
    }

    /// - Returns: the exit code.
    package func run(applies: Bool) async -> Int32 {
        await console.run("protect") {
            let (record, cib): (SuccessionRecord, CIBReading) = try await read()
            let (id, type): (String, String) = (record.resource, record.kind?.rawValue ?? "")
            let agent: String = "ocf:\(provider):\(type)"
            if cib.options[Self.marker] != id {
                guard record.isGuarded == undoes else {
                    console.say("\(id) already runs under \(agent).")
                    return 0
                }
                try await requireReady()
                let effect: String =
                    undoes
                    ? "can lose acknowledged writes in a move or a split"
                    : "checks each start and promotion and then calls ocf:heartbeat:\(type)"
                console.say(
                    "\(id) will run under \(agent), which \(effect). It keeps running. The cluster is in maintenance mode for a few seconds."
                )
                guard applies || console.confirms("Apply?") else {
                    throw OperationsError("Nothing was changed. To go ahead, add --apply.")
                }
                if !applies { try await requireReady() }
            }
            do { try await convert(id) } catch let error as ClusterError {
                throw OperationsError("\(error) The cluster may be in maintenance mode. Run this command again.")
            }
            console.say("\(id) now runs under \(agent).")
            if undoes, record.kind == .mysql {
                console.say("Restart each replica, to turn its event scheduler on again.")
            }
            return 0
        }
    }

    private func read() async throws -> (SuccessionRecord, CIBReading) {
        let cib: CIBReading = try await cluster.read()
        let records: [SuccessionRecord] = SuccessionRecord.databases(in: cib).filter { cib.isReplicated($0.resource) }
        guard let record: SuccessionRecord = records.first(where: { $0.resource == name || $0.clone == name }) else {
            let known: String = records.isEmpty ? "none" : records.map(\.resource).listed
            throw OperationsError("\(name) is no replicated database. The cluster has \(known).")
        }
        return (record, cib)
    }

    private func requireReady() async throws {
        guard try await cluster.waitUntilIdle(seconds: 60) else {
            throw OperationsError("Pacemaker still has pending actions. See crm_mon -1rf, and try again.")
        }
        let (record, cib): (SuccessionRecord, CIBReading) = try await read()
        guard !PacemakerBoolean.holds(cib.options["maintenance-mode"]) else {
            throw OperationsError("The cluster is in maintenance mode. End that first.")
        }
        if !undoes, let node: String = HostFault.nodesWithoutAgent(for: record.resource, in: cib).first {
            throw OperationsError(
                "\(node) has not reported that it has the agent. Bring it online, upgrade Forewarn there, and run forewarn check-host on it."
            )
        }
        // Only a node that is or was the primary has the file that holds its standby synchronous.
        guard undoes, record.kind == .pgsql, let primary: String = record.primary else { return }
        let stopped: String? = record.instances.first {
            ![.promoted, .unpromoted].contains($1) && cib.isConfigured(record.resource, on: $0)
        }?.key
        guard stopped == nil, try await cluster.localName() == primary else {
            throw OperationsError("Run this on \(primary), the primary, while every standby is running.")
        }
    }

    private func convert(_ id: String) async throws {
        try await cluster.setOption(Self.marker, to: id)
        try await cluster.setOption("maintenance-mode", to: "true")
        _ = try await cluster.waitUntilIdle(seconds: 60)
        try await renewGeneration()
        let isChanged: Bool = try await change(id, to: provider)
        if !isChanged, try await !change(id, to: Self.provider(isStock: !undoes)) {
            throw OperationsError(
                "Neither agent could probe \(id) on every node, so the cluster stays in maintenance mode. Repair what crm_mon -1rf shows, and run this command again. "
                    + "To leave that to Pacemaker instead, run crm_attribute --name maintenance-mode --delete."
            )
        }
        if isChanged, undoes {
            try await (DatabaseCopies.local(id, in: cluster.read()) as? PostgresCopy)?.stopHoldingStandby()
        }
        try await cluster.setOption("maintenance-mode", to: nil)
        try await cluster.setOption(Self.marker, to: nil)
        guard isChanged else {
            throw OperationsError(
                "The agent of the provider \(provider) could not probe \(id) on every node, so \(id) keeps its agent. See Pacemaker's log."
            )
        }
    }

    /// - Returns: whether that agent has found the database on every node.
    private func change(_ id: String, to provider: String) async throws -> Bool {
        try await cluster.edit("resources") { resources, _ in Self.set(provider, of: id, in: &resources) }
        try await cluster.refresh(id)
        // Pacemaker knows on which nodes it probes.
        guard try await cluster.waitUntilIdle(seconds: 180) else { return false }
        let histories: [XMLTree] = try await onlineHistories(of: id)
        return !histories.isEmpty
            && histories.allSatisfy { history in
                // Running, not installed, stopped or promoted.
                history["provider"] == provider
                    && history.children("lrm_rsc_op").allSatisfy { ["0", "5", "7", "8"].contains($0["rc-code"] ?? "") }
            }
    }

    /// A stock agent has not counted its promotions, so the copies' files may name an earlier primary.
    private func renewGeneration() async throws {
        let record: SuccessionRecord = try await read().0
        guard !record.isGuarded, let old: Generation = record.succession.generation,
            let primary: String = record.primary ?? record.succession.lastPrimary, primary != old.primary
        else { return }
        try await cluster.setOption(record.generationName, to: Generation(promoting: primary, after: [old]).text)
    }

    private static func set(_ provider: String, of id: String, in tree: inout XMLTree) {
        if tree.name == "primitive", tree["id"] == id { tree["provider"] = provider }
        for index in tree.children.indices { set(provider, of: id, in: &tree.children[index]) }
    }

    private func onlineHistories(of id: String) async throws -> [XMLTree] {
        let cib: CIBReading = try await cluster.read()
        let states: [XMLTree] = cib.tree.child("status")?.children("node_state") ?? []
        return states.filter { cib.onlineMembers.contains($0["uname"] ?? "") }.flatMap {
            $0.descendants("lrm_resource")
        }
        .filter { $0["id"] == id }
    }
}
