internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import PowerControl

/// Offers to measure how long the peer's BMC takes to cut the power. A pair assumes a slow BMC until both are measured.
struct MeasurementOffer {
    private let peer: String
    /// The peer is then drained first, and recovered afterwards.
    let hasServices: Bool
    private let device: String
    /// Both times are known afterwards.
    private let isLast: Bool

    init?(_ cib: CIBReading, local: String) {
        let fencing: FencingConfiguration = FencingConfiguration(cib)
        guard let race = SplitRace(fencing), let headStart = HeadStartRace(fencing, race), headStart.chooser != nil,
            let (peer, device) = headStart.devices.first(where: { $0.key != local }), device.powerOffTime == nil
        else { return nil }
        (self.peer, self.device, isLast) = (peer, device.id, race.powerOffTime(of: local) != nil)
        hasServices = !cib.resources.topLevel.allSatisfy(\.agent.isFenceDevice)
    }

    /// - Returns: whether the delays can now be shortened.
    func make(on console: Console, node: LocalNode, mayAsk: Bool) async throws -> Bool {
        console.say(
            "Measured power-off times shorten the recovery from a crash. Measuring \(hasServices ? "drains \(peer), " : "")"
                + "cuts the power of \(peer) without a shutdown, and brings it back.", label: "Note: ")
        guard mayAsk, console.confirms("\(hasServices ? "Drain and power" : "Power") off \(peer) now?") else {
            console.say("To measure it later, run forewarn setup in a terminal.")
            return false
        }
        let socket: String =
            (try? Configuration.load(path: Configuration.defaultPath))?.paths.apiSocket ?? AgentDefaults.apiSocket
        if hasServices { try await drain(socket: socket) }
        var choice: BMCChoice = BMCChoice(node: peer)
        choice.device = device
        let operations: BMCOperations = BMCOperations(on: node) { console.output.line($0) }
        guard let time = try operations.testFence(choice, powerOff: peer) else { return false }
        _ = try await time.record(in: node.cluster)
        // Pacemaker fences the lost node too, and would power it off again.
        guard await isFenced(node) else {
            throw OperationsError("Pacemaker has not fenced \(peer) yet. Once it has, run forewarn recover \(peer).")
        }
        let other: String =
            "run forewarn setup there" + (isLast ? " to shorten the delays." : " to measure this node too.")
        guard hasServices else {
            _ = try choice.resolve().device.controller(note: { _ in }).on()
            console.say("\(peer) is starting. Once it is back in the cluster, \(other)")
            return false
        }
        let code: Int32 = await NodeRecovery(of: peer, from: node, socket: socket, timeout: .seconds(3600))
            .run(isDryRun: false, NodeRecovery.Answers(discardsData: false, isRepaired: false, movesBack: false))
        guard code == 0 else { throw OperationsError("\(peer) was measured. Once it is back in service, \(other)") }
        if !isLast { console.say("\(peer) is back; \(other)") }
        return isLast
    }

    private func drain(socket: String) async throws {
        let request: OperatorRequest = OperatorRequest(node: peer, reason: "measurement")
        let code: Int32 = await Command.run(socket: socket, format: .text) {
            try await OperatorSession(request, $0).drain(
                rollsBack: true, isLeaving: true, otherGuests: RemainingGuests.risk)
        }
        guard code == 0 else { throw OperationsError("\(peer) was not powered off, because it is not safely drained.") }
    }

    private func isFenced(_ node: LocalNode) async -> Bool {
        for _ in 0..<90 {
            try? await Task.sleep(for: .seconds(1))
            guard let cib = try? await node.cluster.read() else { continue }
            let state: XMLTree? = cib.tree.descendants("node_state").first { $0["uname"] == peer }
            if state?["expected"] == "down", state?["join"] == "down" { return true }
        }
        return false
    }
}
