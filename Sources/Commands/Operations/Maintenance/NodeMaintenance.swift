package import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn leave` and `forewarn rejoin`. Each step first looks whether it is needed, so both can be repeated.
package struct NodeMaintenance {
    /// Joining and the first probe passes take seconds. Only replicas need the operator's whole timeout.
    private static let startLimit: Duration = .seconds(600)

    private let socket: String
    private let node: LocalNode = LocalNode()
    private let services: ClusterServices = ClusterServices()
    private let watch: StatusWatch
    private var console: Console { watch.console }

    package init(socket: String) {
        self.socket = socket
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
    }

    /// - Returns: the exit code.
    package func leave(_ request: OperatorRequest, ignoresGuests: Bool) async -> Int32 {
        await exclusively("leave") {
            if let cib: CIBReading = try await node.readCIB() {
                if !ignoresGuests { try await requireOnlyClusterGuests(cib) }
                await StopTimeoutWarning.print(for: nil)
                let code: Int32 = await Command.run(socket: socket, format: .text) {
                    try await OperatorSession(request, $0).drain(rollsBack: false, goal: .leaving) {
                        ignoresGuests ? nil : RemainingGuests.risk(on: $0, in: $1)
                    }
                }
                guard code == 0 else {
                    console.say("This node has not left the cluster.")
                    if cib.onlineMembers.count == 1 {
                        console.say("It is the last node. To stop it and all services, run pcs cluster stop --force.")
                    }
                    return code
                }
            } else if !services.hasLeft {
                throw OperationsError(
                    "Pacemaker does not run here, so this node cannot be drained, and services may still run on it. Run systemctl start pacemaker first."
                )
            }
            try await services.leave()
            guard try await node.readCIB() == nil else {
                throw OperationsError(
                    "Pacemaker still runs, although systemd does not manage it. Stop it and Corosync by hand.")
            }
            console.say("This node has left the cluster, and stays out across reboots.")
            console.say("SAFE to power off or reboot. Afterwards, run forewarn rejoin.")
            return 0
        }
    }

    /// - Returns: the exit code.
    package func rejoin(timeout: Duration, discardsData: Bool, rebuilds: Bool) async -> Int32 {
        await exclusively("rejoin") {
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
            try await DatabaseRejoin(
                local: name, console: console, discardsData: discardsData, rebuilds: rebuilds, cluster: node.cluster
            )
            .run()
            try await watch.wait(limit, remedy: "See forewarn status.") { status in
                guard status.health != .red else {
                    throw OperationsError(
                        "\(name) is in the cluster, but unhealthy, so it was not undrained. See forewarn status; after the repair, run forewarn clear and forewarn rejoin."
                    )
                }
                return status.health == .unknown ? "the health of \(name) is unknown" : nil
            }
            if case let code = try await undrain(name), code != 0 { return code }
            try await watch.wait(timeout, remedy: "Run forewarn rejoin again to keep waiting. \(DatabaseRejoin.advice)")
            {
                MaintenanceCheck.pendingReturn(of: name, in: $0)
            }
            try services.forget()
            // A finding outlasts its cause by a few readings, and `forewarn clear` would refuse it meanwhile.
            _ = try? await watch.wait(min(timeout, .seconds(240)), remedy: "") { status in
                status.assessment.findings.first { ["replica.behind", "replica.disconnected"].contains($0.rule) }
                    .map { "the disk probe has not yet confirmed that \($0.component) is in sync" }
            }
            console.say("No replica on \(name) is behind.")
            return 0
        }
    }

    private func requireOnlyClusterGuests(_ cib: CIBReading) async throws {
        let guests: [String] = RunningGuests().outside(cib, on: try await node.cluster.localName()) ?? []
        guard !guests.isEmpty else { return }
        throw OperationsError(
            "These guests run here outside the cluster, so a drain does not move them: \(guests.listed). Shut them down or protect them. If they use no cluster storage, you can add --ignore-guests."
        )
    }

    /// A cluster that is still probing the node can invalidate the simulation that an undrain starts with.
    private func undrain(_ name: String) async throws -> Int32 {
        guard PacemakerBoolean.holds(try await node.cluster.read().permanentAttributes(of: name)["standby"]) else {
            return 0
        }
        var code: Int32 = 0
        for _ in 0..<3 {
            code = await Command.run(socket: socket, format: .text) {
                try await OperatorSession(OperatorRequest(node: name), $0).undrain(waits: false)
            }
            guard code == CommandOutcome.unknown.rawValue else { break }
            try await Task.sleep(for: .seconds(3))
        }
        return code
    }

    private func exclusively(_ name: String, _ body: () async throws -> Int32) async -> Int32 {
        await watch.run(name) {
            guard let lock: FixedFile = try? FixedFile(path: "/run/forewarn-maintenance.lock", size: 1) else {
                throw OperationsError(
                    "Another forewarn leave or rejoin is running on this node. Wait for it, or end it.")
            }
            defer { withExtendedLifetime(lock) {} }
            return try await body()
        }
    }
}
