internal import HealthModel

/// Has Pacemaker's fencer power on a peer that this actuator has powered off.
struct PeerStarter: Sendable {
    let runner: any CommandRunner
    let reader: ClusterReader
    let ledger: FencingLedger
    let clock: ActuatorClock
    let timeoutSeconds: Int

    func powerOn(_ node: String, nonce: String) async throws(ClusterError) -> ActionOutcome {
        guard await ledger.newestNonce(of: node) == nonce, let peer = try await reader.observe().node(named: node)
        else {
            return clock.outcome(
                .refused, "\(node.debugDescription) is not powered on: no such power-off of it is on record.")
        }
        guard !peer.online else { return clock.outcome(.already, "\(node) is online.") }
        guard !peer.permanentHealth.isMark else {
            return clock.outcome(.refused, "\(node) is not powered on: it has a fault that can corrupt data.")
        }
        let command: PacemakerCommand = PacemakerCommand(
            .stonithAdmin, ["--unfence", node, "--timeout", String(timeoutSeconds)],
            deadline: .seconds(timeoutSeconds + 15))
        guard let failure = ClusterError(await runner.run(command), of: command) else {
            return clock.outcome(.confirmed, "\(node) is powered on.")
        }
        return clock.outcome(.failed, "The power-on of \(node) failed: \(failure.message) Power it on through its BMC.")
    }
}
