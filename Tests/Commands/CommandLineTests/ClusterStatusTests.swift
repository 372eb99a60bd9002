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

    @Test(arguments: [false, true]) func withOneOfThreeOfflineACrashWouldCostTheQuorum(isInStandby: Bool) {
        let status = trio {
            ($0.cluster.nodes[2].online, $0.cluster.nodes[2].standby) = (false, isInStandby)
            ($0.peer[1].freshness, $0.cluster.nodes[0].quorumRisk) = (.absent, "no majority")
        }
        #expect(StatusText.lines(status)[1] == "Crash recovery: not ready. Evacuation: ready.")
    }

    @Test func protectionEndsWithTheLastTargetOrWithUnwatchedWorkload() {
        #expect(!Protection(trio { ($0.peer[0].health, $0.peer[1].freshness) = (.red, .stale) }).isProtected)
        #expect(
            !Protection(trio { ($0.peer[1].lacksAgent, $0.cluster.resources[0].nodes) = (true, ["c"]) }).isProtected)
        #expect(!Protection(trio { ($0.cluster.nodes[2].online, $0.fencing[0].proved) = (false, false) }).isProtected)
    }
}
