import AgentAPI
import HealthModel
import Testing

@Suite struct MaintenanceTests {
    private let resync = ReplicaState(
        name: "r0", sync: .outOfSync, evidence: "40 % done", observedAt: MonotonicInstant(nanoseconds: 0),
        isSource: true)

    @Test(arguments: [[check("peer-online", .no)], []])
    func aRefusalIsPrintedOnce(gate: [GateDocument]) {
        var text = ProgressText()
        let lines = [
            ProgressLine(.plan, node: "a", "evidence", elapsedMilliseconds: 0, gate: gate),
            ProgressLine(.done, node: "a", "evidence", elapsedMilliseconds: 0, result: .refused),
        ].flatMap { text.lines($0) }
        #expect(lines == ["Refused: evidence."])
    }

    @Test func eachResourceIsReportedWhenItArrives() {
        let moves = ["vip", "db"].map { MoveDocument(resource: $0, role: "Started", from: "a", to: "b") }
        var text = ProgressText()
        let lines = [
            ProgressLine(.progress, node: "a", "waiting: db", elapsedMilliseconds: 1000, moves: [moves[0]]),
            ProgressLine(.progress, node: "a", "waiting: db", elapsedMilliseconds: 6000, moves: [moves[0]]),
            ProgressLine(.proof, node: "a", "", elapsedMilliseconds: 7000, moves: moves),
        ].flatMap { text.lines($0) }
        #expect(lines == ["+1.0 s   vip: running on b", "+1.0 s   waiting: db", "+7.0 s   db: running on b"])
    }

    @Test func onlyAnEmptyDrainedNodeThatNothingNeedsMayBePoweredOff() {
        func risk(_ change: (inout StatusDocument) -> Void) -> String? {
            var status = pair(drain)
            change(&status)
            return MaintenanceCheck.powerOffRisk(of: "a", in: status)
        }
        #expect(risk { _ in } == nil)
        #expect(risk { $0.cluster.resources.append(resource("db")) } == "it still runs db")
        #expect(risk { $0.cluster.nodes[0].standby = false } == "it is not drained")
        #expect(risk { $0.cluster.nodes[1].online = false } == "no other node can run services")
        #expect(risk { $0.cluster.nodes[0].quorumRisk = "no majority" } == "no majority")
        #expect(risk { $0.replicas = [resync] } == "it has the only current copy of r0")
    }

    @Test(arguments: [("a", false, true), ("a", true, false), ("b", true, true), ("b", false, false)])
    func aDisklessPeerNeedsTheDrainedNode(viewer: String, isPeerCurrent: Bool, isRisk: Bool) {
        var (status, replica) = (pair(drain), resync)
        (replica.isSource, replica.isPeerCurrent) = (nil, isPeerCurrent)
        (status.node, status.replicas) = (viewer, [replica])
        #expect((MaintenanceCheck.powerOffRisk(of: "a", in: status) != nil) == isRisk)
    }

    @Test(arguments: ["a", "b"], [true, false]) func aDeviceThatCannotBeReadIsNotInSync(viewer: String, isRead: Bool) {
        var (status, replica) = (pair(drain), resync)
        (replica.sync, replica.isSource, replica.isPrimary) = (.unknown, nil, isRead ? false : nil)
        (status.node, status.replicas) = (viewer, [replica])
        #expect((MaintenanceCheck.powerOffRisk(of: "a", in: status) == nil) == isRead)
    }

    @Test func aNodeIsBackWhenItIsOnlineAndInSync() {
        func pending(_ change: (inout StatusDocument) -> Void) -> String? {
            MaintenanceCheck.pendingReturn(of: "b", in: pair(change))
        }
        #expect(pending { _ in } == nil)
        #expect(pending { $0.cluster.nodes[1].online = false } == "b is offline")
        #expect(pending { $0.replicas = [resync] } == "r0: 40 % done")
        #expect(pending { $0.readiness?["a"] = [check("replica-in-sync", .unknown)] } == "evidence")
        #expect(pending { $0.readiness = nil } != nil)
    }
}
