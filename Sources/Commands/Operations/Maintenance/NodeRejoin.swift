internal import AgentAPI
internal import Cluster
internal import HealthModel

/// `forewarn rejoin`. Each step first looks whether it is needed, so it can be repeated.
package struct NodeRejoin {
    /// Joining and the first probe passes take seconds. Only replicas need the operator's whole timeout.
    private static let startLimit: Duration = .seconds(600)

    private let socket: String
    private let node: LocalNode
    private let services: ClusterServices = ClusterServices()
    private let watch: StatusWatch
    private var console: Console { watch.console }

    package init(on node: LocalNode, socket: String) {
        (self.node, self.socket) = (node, socket)
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
    }

    /// - Returns: the exit code.
    package func run(timeout: Duration, discardsData: Bool, rebuilds: Bool, promotes: Bool, movesBack: Bool) async
        -> Int32
    {
        var local: String = ""
        let code: Int32 = await watch.exclusively("rejoin") {
            let consent: Consent = .asked(console, isGiven: discardsData)
            let limit: Duration = min(timeout, Self.startLimit)
            try await watch.wait(min(limit, .seconds(60)), remedy: "Run systemctl start forewarnd.") { _ in nil }
            _ = try await watch.statusOfCluster()
            if try await node.readCIB() == nil || services.hasLeft { try await services.start() }
            let name: String = try await watch.wait(
                limit, remedy: "See corosync-quorumtool -s. If another node is down, run forewarn recover for it."
            ) {
                status in
                let isOnline: Bool = status.cluster.nodes.contains {
                    $0.name == status.node && $0.online && !$0.unclean
                }
                // Right after leave, the daemon still has the view from before it.
                guard try await node.readCIB()?.onlineMembers.contains(status.node) == true else {
                    return "this node is not online"
                }
                return !isOnline
                    ? "this node is not online" : status.cluster.quorate ? nil : "the cluster has no quorum"
            }.node
            let restart: PrimaryRestart = PrimaryRestart(
                local: name, console: console, consent: consent, cluster: node.cluster)
            let databases: DatabaseRejoin = DatabaseRejoin(
                local: name, console: console, consent: consent, cluster: node.cluster)
            if rebuilds { try await databases.requireRebuildable() }
            try await databases.finishSwaps()
            try await restart.run(overrides: promotes)
            try await databases.run([.postgreSQL, .redis], rebuilding: rebuilds ? [.postgreSQL] : [])
            try await watch.wait(limit, remedy: "See forewarn status.") { status in
                guard status.health != .red else {
                    throw OperationsError(
                        "\(name) is in the cluster, but unhealthy, so it gets no services. See forewarn status; after the repair, run forewarn clear and forewarn rejoin."
                    )
                }
                return status.health == .unknown ? "the health of \(name) is unknown" : nil
            }
            if case let code = try await NodeUndrain.run(name, socket: socket, cluster: node.cluster), code != 0 {
                return code
            }
            try await restart.requirePrimaries()
            try await databases.run([.mariaDB], rebuilding: rebuilds ? [.mariaDB] : [])
            var others: RemoteRejoin = RemoteRejoin(
                console: console, discardsData: false, cluster: node.cluster, except: name)
            try await watch.wait(timeout, remedy: "Run forewarn rejoin again to keep waiting. \(DatabaseRejoin.advice)")
            {
                // Another node's copy may have been waiting for this node's.
                let isRejoining: String? = try await others.advance(node.cluster.read())
                if let step: String = others.steps.values.first { throw OperationsError(step) }
                return isRejoining ?? MaintenanceCheck.pendingReturn(of: name, in: $0)
            }
            try services.forget()
            // A finding outlasts its cause by a few readings, and `forewarn clear` would refuse it meanwhile.
            _ = try? await watch.wait(min(timeout, .seconds(240)), remedy: "") { status in
                status.assessment.findings.first {
                    [RuleName.replicaBehind, RuleName.replicaDisconnected].contains($0.rule)
                }
                .map { "the disk probe has not yet confirmed that \($0.component) is in sync" }
            }
            console.say("No replica on \(name) is behind.")
            for unmet in try await DatabaseAudit(cib: node.cluster.read(), local: name).diagnoses() {
                console.say(unmet.text, label: "Warning: ")
            }
            local = name
            return 0
        }
        guard code == 0 else { return code }
        // Without the lock, since the question can wait for long.
        return await watch.run("rejoin") {
            try await ReturnMove(home: local, watch: watch, cluster: node.cluster).offer(isConfirmed: movesBack)
            return 0
        }
    }
}
