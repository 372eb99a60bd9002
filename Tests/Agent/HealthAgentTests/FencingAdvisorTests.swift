import AgentCore
import ClusterModel
import HealthModel
import HealthPolicy
import Testing

/// The hint on b, the standby of a DRBD pair.
@Suite struct FencingAdvisorTests {
    private struct Standby {
        var model = ClusterModel(nodes: ["a", "b"].map(ClusterModel.Node.init))
        var advisor = FencingAdvisor()
        var statements: [NodeStatement] = []

        init() {
            var data = ClusterModel.Service("drbd", on: "a")
            (data.kind, data.instances, data.promotionScores) = (.promotable, ["a", "b"], ["a": 10_000, "b": 10_000])
            model.services = [data]
            model.replicated = [
                ReplicatedResource(
                    id: "drbd", why: "promotable clone", agent: "ocf:linbit:drbd", primitive: "drbd", device: "r0")
            ]
        }

        mutating func hint(at seconds: Int64, _ sync: ReplicaState.Sync = .inSync) -> FencingHint? {
            let now = MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
            let replica = ReplicaState(name: "r0", sync: sync, evidence: "", observedAt: now, isPrimary: false)
            return advisor.hint(
                view: model.view(of: "b", at: now), statements: statements, replicas: [replica], at: now)
        }
    }

    @Test func aCrashThatTheReplicaNoticesFirstKeepsTheHeadStart() {
        var b = Standby()
        #expect(b.hint(at: 0)?.standing == .standby)
        #expect(b.hint(at: 3, .outOfSync)?.standing == .standby)
        b.model.remove("a")
        #expect(b.hint(at: 100, .outOfSync)?.standing == .standby)
    }

    @Test(arguments: [true, false]) func aRequestIsWithdrawnOnlyIfThePeersWouldBe(isReporting: Bool) {
        var b = Standby()
        let now = MonotonicInstant(nanoseconds: 0)
        var view = b.model.view(of: "b", at: now)
        view.mayWithdrawFencing = true
        let hint = b.advisor.hint(view: view, statements: [], replicas: [], isPeerReporting: isReporting, at: now)
        #expect(hint?.mayWithdraw == isReporting)
    }

    @Test func aPeerNeedNotReportAroundItsLossAndItsReturn() {
        var b = Standby()
        func mayWithdraw(at seconds: Int64, isOnline: Bool = true, isReporting: Bool = false) -> Bool? {
            let now = MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
            var view = b.model.view(of: "b", at: now)
            (view.mayWithdrawFencing, view.nodes[0].online) = (true, isOnline)
            return b.advisor.hint(view: view, statements: [], replicas: [], isPeerReporting: isReporting, at: now)?
                .mayWithdraw
        }
        #expect(mayWithdraw(at: 0, isReporting: true) == true && mayWithdraw(at: 7) == true)
        #expect(mayWithdraw(at: 70, isOnline: false) == true)
        #expect(mayWithdraw(at: 72) == true && mayWithdraw(at: 102) == false)
    }

    @Test func aReplicaThatIsBehindHasNone() {
        var b = Standby()
        #expect(b.hint(at: 0, .outOfSync)?.standing == .behind)
        #expect(b.hint(at: 1)?.standing == .standby)
        _ = b.hint(at: 2, .outOfSync)
        #expect(b.hint(at: 12, .outOfSync)?.standing == .behind)
        #expect(b.hint(at: 13)?.standing == .standby)
        b.model.services[0].promotionScores["b"] = 10
        #expect(b.hint(at: 14)?.standing == .behind)
    }

    @Test func theActiveNodeKeepsItBesideAStalePeer() {
        var b = Standby()
        b.model.services[0].at = "b"
        #expect(b.hint(at: 0, .outOfSync) == FencingHint(.active, peerAddresses: []))
    }

    @Test func theAddressesOutlastThePeersStatement() {
        var b = Standby()
        var statement = PeerStatement(
            boot: "1", seq: 1, health: .green, score: 100, mode: "act", rung: .observe, intent: nil, powerOff: nil)
        statement.addresses = ["192.0.2.1"]
        for reading in [StatementReading.statement(statement), .absent] {
            b.statements = [NodeStatement(node: "a", reading: reading, readAt: MonotonicInstant(nanoseconds: 0))]
            #expect(b.hint(at: 0) == FencingHint(.standby, peerAddresses: ["192.0.2.1"]))
        }
    }

    @Test func aNodeThatWouldNotServeHasNoHeadStart() {
        let changes: [(inout ClusterModel) -> Void] = [
            { $0["b"]?.standby = true }, { $0["b"]?.transient = AttributeReading(.evacuate) },
            { $0["b"]?.permanent = AttributeReading(.marked) }, { $0.services[0].bans = ["b": "ban"] },
        ]
        for change in changes {
            var b = Standby()
            change(&b.model)
            #expect(b.hint(at: 0)?.standing == .behind)
        }
    }
}
