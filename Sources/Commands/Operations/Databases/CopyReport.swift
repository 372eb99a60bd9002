internal import AgentAPI
internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// The commands by which Forewarn's resource agents and Pacemaker's alert keep a database's `Succession`.
package enum CopyReport {
    /// `forewarn record-copy`.
    /// - Parameter words: the event, and for a measurement each `NODE=STATE`, or `STATE` and any GTIDs of a MariaDB primary.
    /// - Returns: the exit code.
    package static func run(resource: String, node: String, words: [String], on host: LocalNode) async -> Int32 {
        await reporting {
            var event: Succession.Event = try event(words)
            if case .measuredReplica = event, words.count > 2 {
                let isDiverged: Bool = try await hasDiverged(
                    resource, on: node, from: GTID.list(words[2]), host.cluster)
                if isDiverged { event = .measuredReplica(.diverged) }
            }
            // Pacemaker's alerts run as hacluster, who cannot read a data directory.
            let keeper: SuccessionKeeper =
                geteuid() == 0 ? DatabaseCopies.keeper(host.cluster) : SuccessionKeeper(host.cluster)
            try await keeper.record(event, of: resource, on: node)
            guard case .measuredReplica(let lag) = event else { return }
            // A replica that is current has just compared itself with its primary.
            guard lag != .current else { return SplitLimit(id: resource).reset() }
            try await limitSplit(of: resource, on: node, host.cluster.read(), host.cluster)
        }
    }

    /// `forewarn guard-copy`.
    /// - Parameter words: the moment, and for `alone` the standbys.
    /// - Returns: the exit code, which is 0 if the agent may go on.
    package static func check(resource: String, node: String, words: [String], on host: LocalNode) async -> Int32 {
        await reporting {
            let cib: CIBReading = try await host.cluster.read()
            guard let record: SuccessionRecord = SuccessionRecord(of: resource, in: cib), cib.isReplicated(resource)
            else { return }
            guard let copy: any DatabaseCopy = DatabaseCopies.local(resource, in: cib) else {
                throw OperationsError(DatabaseAudit.unreadable(resource, on: node))
            }
            let checks: CopyGuard = CopyGuard(copy: copy, record: record, node: node, cluster: host.cluster)
            switch words.first {
            case "probed":
                try await checks.heartbeat.announce()
                try await DatabaseCopies.keeper(host.cluster).record(.seen, of: resource, on: node)
            case "stopped": try await DatabaseCopies.keeper(host.cluster).record(.stopped, of: resource, on: node)
            case "start": try await checks.requireStartable()
            case "started": try await checks.didStart()
            case "demote": try await copy.prepare(asPrimary: false)
            case "demoted": try await checks.didDemote()
            case "catch-up": try await checks.catchUp()
            case "promote": try await checks.requirePromotable()
            case "promoted": try await checks.didPromote()
            case "alone": try await checks.requireLeftBehind(Array(words.dropFirst()))
            case "watch":
                if !copy.isSynchronous { try await limitSplit(of: resource, on: node, cib, host.cluster) }
                try await checks.heartbeat.advance()
                guard !copy.behind.isDisjoint(with: record.succession.followers) else { return }
                try await DatabaseCopies.keeper(host.cluster).record(.seen, of: resource, on: node)
            case "send":
                guard let server: MariaDBServer = (copy as? MariaDBCopy)?.server, record.primary == node else { return }
                try await BackupStream(server: server, cluster: host.cluster).answerRequests(in: cib)
            default: throw OperationsError("\(words.joined(separator: " ")) is no moment of a resource agent.")
            }
        }
    }

    private static func hasDiverged(_ id: String, on node: String, from primary: [GTID], _ cluster: ClusterAccess)
        async throws -> Bool
    {
        let given: [String: String] =
            try await cluster.read().primitives.first { $0.id == id }.map(\.parameters) ?? [:]
        // Only MariaDB has these GTIDs.
        let server: MariaDBServer = MariaDBServer(id: id, parameters: given, host: SystemHost())
        return try await Divergence(server: server, node: node, cluster: cluster).exists(besides: primary)
    }

    private static func limitSplit(of id: String, on node: String, _ cib: CIBReading, _ cluster: ClusterAccess)
        async throws
    {
        guard SplitLimit(id: id).isExceeded(on: node, in: cib) else { return }
        try await SuccessionKeeper(cluster).record(.leftBehind(node), of: id, on: node)
    }

    private static func reporting(_ body: () async throws -> Void) async -> Int32 {
        do {
            try await body()
            return 0
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    private static func event(_ words: [String]) throws(OperationsError) -> Succession.Event {
        func lag(_ text: some StringProtocol) -> ReplicaLag { ReplicaLag(rawValue: String(text)) ?? .unknown }
        switch words.first {
        case "promoted": return .promoted
        case "started": return .started
        case "changed": return .changed
        case "released": return .released
        case "replica" where words.count >= 2: return .measuredReplica(lag(words[1]))
        case "primary":
            let pairs: [[Substring]] = words.dropFirst().map { $0.split(separator: "=") }.filter { $0.count == 2 }
            return .measuredPrimary(
                pairs.reduce(into: [:]) { $0[String($1[0])] = lag($1[1]) },
                hasQuorumDevice: TotemTimes.read().hasQuorumDevice)
        default:
            throw OperationsError("The event must be promoted, started, changed, released, replica STATE or primary.")
        }
    }
}
