internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import PowerControl

/// Offers to measure the peer's power-off time while that costs no outage: in a pair that has no services yet.
struct MeasurementOffer {
    private let peer: String
    private let device: String
    /// Both times are known afterwards.
    private let isLast: Bool

    init?(_ cib: CIBReading, local: String) {
        let fencing: FencingConfiguration = FencingConfiguration(cib)
        guard cib.section("resources").allSatisfy({ $0["class"] == "stonith" }), let race = SplitRace(fencing),
            let headStart = HeadStartRace(fencing, race), headStart.chooser != nil,
            let (peer, device) = headStart.devices.first(where: { $0.key != local }), device.powerOffTime == nil
        else { return nil }
        (self.peer, self.device, isLast) = (peer, device.id, race.powerOffTime(of: local) != nil)
    }

    func make(on console: Console, node: LocalNode, mayAsk: Bool) async throws {
        console.say(
            "Measured power-off times shorten the recovery from a crash, and the cluster has no services yet. Measuring cuts "
                + "the power of \(peer) without a shutdown, and switches it on again.", label: "Note: ")
        guard mayAsk, console.confirms("Power off \(peer) now?") else {
            return console.say("To measure it later: forewarn test-fence \(peer) --power-off \(peer)")
        }
        var choice: BMCChoice = BMCChoice(node: peer)
        choice.device = device
        let operations: BMCOperations = BMCOperations(on: node) { console.output.line($0) }
        guard let time = try operations.testFence(choice, powerOff: peer) else { return }
        _ = try await time.record(in: node.cluster)
        // Pacemaker fences the lost node too, and would power it off again.
        guard await isFenced(node) else {
            return console.say("Pacemaker has not fenced \(peer) yet. Power it on once crm_mon shows it offline.")
        }
        _ = try choice.resolve().device.controller(note: { _ in }).on()
        console.say(
            "\(peer) is starting. Once it is back in the cluster, run forewarn setup there"
                + (isLast ? " to shorten the delays." : " to measure this node too."))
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
