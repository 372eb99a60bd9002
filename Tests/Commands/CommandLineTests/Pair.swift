import AgentAPI
import HealthModel

/// The status of a protected pair, seen from `a`, which runs `vip`.
func pair(_ change: (inout StatusDocument) -> Void = { _ in }) -> StatusDocument {
    let nodes = ["a", "b"].map {
        NodeView(
            name: $0, id: $0, online: true, unclean: false, standby: false, maintenance: false, pending: false,
            shutdown: false, isDC: false, transientHealth: .integer(0), permanentHealth: .integer(-500),
            standbyMark: nil, statement: nil)
    }
    var cluster = ClusterDocument(unreachable: "")
    (cluster.reachable, cluster.quorate, cluster.transition) = (true, true, .idle)
    (cluster.nodes, cluster.resources) = (nodes.map(NodeDocument.init), [resource("vip")])
    var status = StatusDocument(
        node: "a", mode: "act", health: .green, score: 100, rung: .observe, wanted: .observe,
        peer: [
            PeerDocument(
                node: "b", freshness: .fresh, health: .green, score: 98, mode: "act", rung: .observe,
                ageMilliseconds: 0, message: nil)
        ],
        assessment: AssessmentDocument(complete: true, findings: [], senses: []), cluster: cluster,
        fencing: ["a", "b"].map { FencingDocument(target: $0, device: "fence-\($0)", proved: true, evidence: "") },
        decision: DecisionDocument(
            step: "wait", reason: "", wanted: .observe, held: .observe, causes: [], gate: [], ageMilliseconds: 0,
            recheckMilliseconds: nil, underWay: nil),
        alarms: [])
    status.readiness = ["a": [check("replica-in-sync", .yes)], "b": [check("replica-in-sync", .yes)]]
    change(&status)
    return status
}

func resource(_ id: String) -> ResourceDocument {
    ResourceDocument(
        ResourceView(
            id: id, agent: "ocf:heartbeat:Dummy", role: "Started", nodes: ["a"], managed: true, blocked: false,
            failed: false, clone: nil, group: nil))
}

func check(_ question: String, _ verdict: GateDocument.Verdict) -> GateDocument {
    GateDocument(name: question, verdict: verdict, evidence: "evidence", ageMilliseconds: nil)
}

func alarm(_ severity: Alarm.Severity, _ message: String = "Something is wrong.") -> Alarm {
    Alarm(Alarm.Code(rawValue: "test"), severity, message)
}

func drain(_ status: inout StatusDocument) {
    (status.cluster.nodes[0].standby, status.cluster.nodes[0].standbyOwner) = (true, "user.root")
    status.cluster.resources[0].nodes = ["b"]
}
