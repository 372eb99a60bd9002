import AgentAPI
import HealthModel
import Testing

/// Status with a third node, "c", which runs nothing.
@Suite struct ClusterStatusTests {
    private func trio(_ change: (inout StatusDocument) -> Void) -> StatusDocument {
        pair {
            $0.peer.append($0.peer[0])
            $0.cluster.nodes.append($0.cluster.nodes[1])
            $0.fencing.append($0.fencing[1])
            ($0.peer[1].node, $0.cluster.nodes[2].name, $0.fencing[2].target) = ("c", "c", "c")
            change(&$0)
        }
    }

    @Test func aLostSpareIsStatedOnceAndLeavesTheClusterProtected() {
        func expect(_ words: String, _ state: CheckResult.State, _ change: (inout StatusDocument) -> Void) {
            let lines = StatusText.lines(trio(change))
            #expect(
                lines[0].hasPrefix("PROTECTED") && lines.count == 8 && lines.last?.contains(words) == true, "\(lines)")
            #expect(CheckResult(trio(change)).state == state, "\(words)")
        }
        expect("health is red", .critical) { $0.peer[1].health = .red }
        expect("not reporting", .warning) { $0.peer[1].freshness = .stale }
        expect("on hold", .warning) { $0.peer[1].held = true }
        expect("drained", .warning) {
            ($0.cluster.nodes[2].standby, $0.cluster.nodes[2].standbyOwner) = (true, "user.root")
        }
        expect("no Forewarn agent", .ok) {
            ($0.peer[1].freshness, $0.peer[1].mode, $0.peer[1].lacksAgent) = (.absent, nil, true)
        }
    }

    @Test func anAwaitedSpareIsNeitherBlamedNorCountedOn() {
        func wait(_ status: inout StatusDocument) {
            (status.peer[1].freshness, status.peer[1].isAwaited) = (.stale, true)
        }
        #expect(StatusText.lines(trio(wait))[0].hasPrefix("NOT PROTECTED: waiting for a heartbeat of c"))
        #expect(CheckResult(trio(wait)).state == .unknown)
        let withoutQuorum: StatusDocument = trio {
            wait(&$0)
            $0.cluster.quorate = false
        }
        #expect(CheckResult(withoutQuorum).state == .critical)
    }

    @Test(arguments: [false, true]) func withOneOfThreeOfflineACrashWouldCostTheQuorum(isInStandby: Bool) {
        let status = trio {
            ($0.cluster.nodes[2].online, $0.cluster.nodes[2].standby) = (false, isInStandby)
            ($0.peer[1].freshness, $0.cluster.nodes[0].quorumRisk) = (.absent, "no majority")
        }
        #expect(StatusText.lines(status)[1] == "Crash recovery: not ready. Evacuation: ready.")
    }

    @Test(arguments: [["a"], ["a", "c"]]) func onlyOneOfThreeIsSafeToPowerOff(drained: [String]) {
        let mark = StandbyMark(owner: "user.root", reason: "work", since: 0, until: nil, id: "m")
        let nodes = ["a", "b", "c"].map {
            NodeView(
                name: $0, id: $0, online: true, unclean: false, standby: drained.contains($0), maintenance: false,
                pending: false,
                shutdown: false, isDC: false, transientHealth: .absent, permanentHealth: .absent,
                standbyMark: drained.contains($0) ? mark : nil, statement: nil)
        }
        let view = ClusterView(
            observedAt: MonotonicInstant(nanoseconds: 0), localNode: "a", dc: "a", quorate: true,
            maintenanceMode: false, transition: .idle,
            stonithEnabled: true, stonithAction: "off", symmetric: true,
            nodes: nodes, resources: [],
            fencePaths: [], replicated: [])
        let status = trio { $0.cluster = ClusterDocument(view, unchangedAt: nil, at: view.observedAt) }
        #expect((MaintenanceCheck.powerOffRisk(of: "a", in: status) == nil) == (drained == ["a"]))
    }

    @Test func protectionEndsWithTheLastTargetOrWithUnwatchedWorkload() {
        #expect(!Protection(trio { ($0.peer[0].health, $0.peer[1].freshness) = (.red, .stale) }).isProtected)
        #expect(
            !Protection(trio { ($0.peer[1].lacksAgent, $0.cluster.resources[0].nodes) = (true, ["c"]) }).isProtected)
        #expect(!Protection(trio { ($0.cluster.nodes[2].online, $0.fencing[0].proved) = (false, false) }).isProtected)
    }
}
