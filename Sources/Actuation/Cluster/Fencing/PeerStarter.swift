internal import HealthModel

/// Has Pacemaker's fencer power on a peer that this actuator has powered off.
struct PeerStarter: Sendable {
    let runner: any CommandRunner
    let reader: ClusterReader
    let ledger: FencingLedger
    let clock: ActuatorClock
    let timeoutSeconds: Int

    func powerOn(_ node: String, nonce: String) async throws(ClusterError) -> ActionOutcome {
        let view: ClusterView = try await reader.observe()
        guard await ledger.newestNonce(of: node) == nonce, let peer = view.node(named: node)
        else {
            return clock.outcome(
                .refused, "\(node.debugDescription) is not powered on: no such power-off of it is on record.")
        }
        guard !peer.online else { return clock.outcome(.already, "\(node) is online.") }
        guard !peer.permanentHealth.isMark else {
            return clock.outcome(.refused, "\(node) is not powered on: it has a fault that can corrupt data.")
        }
        let silentBMC: String? = await silentBMC(of: node, in: view)
        let command: PacemakerCommand = PacemakerCommand(
            .stonithAdmin, ["--unfence", node, "--timeout", String(timeoutSeconds)],
            deadline: .seconds(timeoutSeconds + 15))
        guard let failure = ClusterError(await runner.run(command), of: command) else {
            return silentBMC.map {
                clock.outcome(.unconfirmed, "\(node) may still be off, because \($0) does not answer.")
            }
                ?? clock.outcome(.confirmed, "\(node) is powered on.")
        }
        return clock.outcome(.failed, "The power-on of \(node) failed: \(failure.message) Power it on through its BMC.")
    }

    /// The fencer then succeeds at the next level, although outlets and sbd cannot start a server that its BMC powered off.
    private func silentBMC(of node: String, in view: ClusterView) async -> String? {
        guard let device = view.fencePaths.first(where: { $0.target == node && $0.isBMC == true })?.device else {
            return nil
        }
        let query: PacemakerCommand = PacemakerCommand(
            .stonithAdmin, ["--query", device, "--timeout", "20"], deadline: .seconds(25))
        return ClusterError(await runner.run(query), of: query) == nil ? nil : device
    }
}
