package import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn leave`. Each step first looks whether it is needed, so it can be repeated.
package struct NodeMaintenance {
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
    package func leave(_ request: OperatorRequest, ignoresGuests: Bool) async -> Int32 {
        await watch.exclusively("leave") {
            if let cib: CIBReading = try await node.readCIB() {
                if !ignoresGuests { try await requireOnlyClusterGuests(cib) }
                var request: OperatorRequest = request
                if ignoresGuests {
                    request.skipChecks = (request.skipChecks ?? []) + [GateQuestion.outsideGuestsSafe.rawValue]
                }
                await StopTimeoutWarning.print(for: nil, on: node)
                let code: Int32 = await Command.run(socket: socket, format: .text) {
                    try await OperatorSession(request, $0).drain(rollsBack: false, isLeaving: true) {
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

    private func requireOnlyClusterGuests(_ cib: CIBReading) async throws {
        let guests: [String] = RunningGuests().outside(cib, on: try await node.cluster.localName()) ?? []
        guard !guests.isEmpty else { return }
        throw OperationsError(
            "These guests run here outside the cluster, so a drain does not move them: \(guests.listed). Shut them down or protect them. If they use no cluster storage, you can add --ignore-guests."
        )
    }
}
