internal import Cluster
internal import HealthModel

/// `forewarn protect database`: puts a running database under Forewarn's resource agent, or back under the stock agent,
/// without restarting it.
package struct DatabaseProtection {
    private let name: String
    private let undoes: Bool
    private let cluster: ClusterAccess
    private let console: Console = Console()

    package init(of name: String, undoes: Bool, on node: LocalNode) {
        (self.name, self.undoes, cluster) = (name, undoes, node.cluster)
    }

    /// - Returns: the exit code.
    package func run(applies: Bool) async -> Int32 {
        await console.run("protect") {
            let (record, cib): (SuccessionRecord, CIBReading) = try await read()
            let (id, type): (String, String) = (record.resource, record.kind?.rawValue ?? "")
            let swap: AgentSwap = AgentSwap(id: id, undoes: undoes, cluster: cluster)
            let agent: String = "ocf:\(swap.provider):\(type)"
            if !swap.hasBegun(in: cib) {
                guard record.isGuarded == undoes else {
                    console.say("\(id) already runs under \(agent).")
                    return 0
                }
                try await requireReady(swap)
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
                if !applies { try await requireReady(swap) }
            }
            try await swap.apply(prepare: renewGeneration) {
                guard undoes else { return }
                try await (DatabaseCopies.local(id, in: cluster.read()) as? PostgresCopy)?.stopHoldingStandby()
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

    private func requireReady(_ swap: AgentSwap) async throws {
        try await swap.requireReady()
        let (record, cib): (SuccessionRecord, CIBReading) = try await read()
        // Only a node that is or was the primary has the file that holds its standby synchronous.
        guard undoes, record.kind == .pgsql, let primary: String = record.primary else { return }
        let stopped: String? = record.instances.first {
            ![.promoted, .unpromoted].contains($1) && cib.isConfigured(record.resource, on: $0)
        }?.key
        guard stopped == nil, try await cluster.localName() == primary else {
            throw OperationsError("Run this on \(primary), the primary, while every standby is running.")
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
}
