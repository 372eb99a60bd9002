internal import AgentAPI
internal import HealthModel
internal import HealthPolicy

/// What the real gate and the real `Protection` make of a `DatabaseCluster`.
///
/// The actuator's crash simulation is left out, so this says PROTECTED more readily than a daemon does.
struct DatabaseStatus: Equatable {
    private let view: ClusterView
    /// Of the members whose daemon runs.
    private let health: [Int: NodeHealth]

    init(_ cluster: DatabaseCluster, health: [Int: NodeHealth]) {
        let (cib, agent): (DatabaseCIB, String) = (cluster.cib, "ocf:heartbeat:\(cluster.plan.agent.rawValue)")
        let primary: Int? = cluster.database.primary
        let copies: [ResourceView] = cib.members.filter { cluster.database.copies[$0].process != .stopped }.map {
            ResourceView(
                id: "db", agent: agent, role: $0 == primary ? "Promoted" : "Unpromoted", nodes: [Scenario.name($0)],
                managed: true, blocked: false, failed: false, clone: "db-clone", group: nil)
        }
        let nodes: [NodeView] = cluster.servers.indices.map { Self.node($0, in: cluster) }
        var view: ClusterView = ClusterView(
            observedAt: MonotonicInstant(nanoseconds: 0), localNode: Scenario.name(health.keys.min() ?? 0), dc: nil,
            quorate: cib.isQuorate, maintenanceMode: false, transition: cluster.nextActions.isEmpty ? .idle : .active,
            stonithEnabled: true, stonithAction: "off", symmetric: true,
            nodes: nodes, resources: copies,
            fencePaths: nodes.map {
                FencePath(target: $0.name, device: "fence", node: nil, proved: true, since: nil, evidence: "")
            },
            replicated: [ReplicatedResource(id: "db-clone", kind: .promotableClone, agent: agent, primitive: "db")],
            hasQuorumDevice: cluster.plan.hasQuorumDevice)
        view.quorumDeviceVotes = cluster.plan.hasQuorumDevice ? true : nil
        // In place of `ServiceFaults`, which reads the CIB's XML.
        if primary == nil, cluster.mutation != .hidesOutageInTransition || view.transition == .idle {
            view.faults = [Check(.resource, subject: "db-clone", affects: .both, "down")]
        }
        (self.view, self.health) = (view, health)
    }

    var isProtected: Bool {
        guard let local: Int = health.keys.min() else { return false }
        let peers: [PeerDocument] = view.nodes.indices.filter { $0 != local }.map {
            PeerDocument(
                node: Scenario.name($0), freshness: health[$0] == nil ? .stale : .fresh, health: health[$0] ?? .unknown,
                score: nil, mode: "act", rung: .observe, ageMilliseconds: 0, message: nil)
        }
        var status: StatusDocument = StatusDocument(
            node: view.localNode, mode: "act", health: health[local] ?? .unknown, score: nil, rung: .observe,
            wanted: .observe, peer: peers, assessment: AssessmentDocument(complete: true, findings: [], senses: []),
            cluster: ClusterDocument(view, unchangedAt: nil, at: view.observedAt),
            fencing: view.fencePaths.map(FencingDocument.init),
            decision: DecisionDocument(
                step: "wait", reason: "", wanted: .observe, held: .observe, causes: [], gate: [], ageMilliseconds: 0,
                recheckMilliseconds: nil, underWay: nil), alarms: [])
        status.readiness = view.nodes.indices.reduce(into: [:]) { all, node in
            all[Scenario.name(node)] = [
                GateDocument(
                    name: GateQuestion.replicaInSync.rawValue, verdict: mayLeave(node) ? .yes : .no, evidence: "",
                    ageMilliseconds: 0)
            ]
        }
        return Protection(status).isProtected
    }

    /// The gate finds a healthy target with a replica in sync, or needs none.
    func mayLeave(_ node: Int) -> Bool {
        let targets: [Int] = health.keys.sorted().filter {
            $0 != node && health[$0] == .green && !view.nodes[$0].standby
        }
        return !targets.isEmpty && isInSync(targets, with: node)
    }

    func isInSync(_ targets: [Int], with source: Int) -> Bool {
        let keeper: GateKeeper = GateKeeper(
            view: view, now: view.observedAt, boot: "", configuration: DecisionConfiguration(),
            source: Scenario.name(source),
            targets: targets.map {
                GateKeeper.Target(
                    node: Scenario.name($0), health: .green, score: 100, evacuated: false, silence: nil,
                    ageMilliseconds: 0)
            })
        return keeper.replicaInSync().verdict == .yes
    }

    private static func node(_ node: Int, in cluster: DatabaseCluster) -> NodeView {
        let (name, cib): (String, DatabaseCIB) = (Scenario.name(node), cluster.cib)
        var attributes: [String: String] = [:]
        attributes["db" + ReplicaLag.suffix] = cib.lag[name]?.rawValue
        if cluster.database.copies[node].process != .stopped {
            attributes["master-db"] = cluster.isOffered(node) ? "1" : "-INFINITY"
            if cib.configuration.synchronous == node { attributes["db-status"] = "HS:sync" }
        }
        attributes["db-data-status"] = cib.configuration.synchronous == node ? "STREAMING|SYNC" : "DISCONNECT"
        let isDrained: Bool = cib.configuration.standby.contains(node)
        return NodeView(
            name: name, id: name, online: cib.presence[node] == .member, unclean: cib.presence[node] == .lost,
            standby: isDrained, maintenance: false, pending: false, shutdown: false, isDC: false,
            transientHealth: .absent, permanentHealth: .absent,
            standbyMark: isDrained ? StandbyMark(owner: "user.root", reason: "", since: 0, until: nil, id: name) : nil,
            statement: nil, attributes: attributes)
    }
}
