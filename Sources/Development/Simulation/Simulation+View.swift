internal import ClusterModel
internal import HealthModel
internal import HealthPolicy

/// What a node's actuator reads at one instant, as the checker keeps it: the world's word, not the policy's.
struct ClusterFacts {
    var at: SimulatedTime
    var took: SimulatedTime = 0
    var quorate: Bool
    var maintenance: Bool
    var idle: Bool
    var online: NodeSet
    var standby: NodeSet
    var proved: NodeSet
    /// Nodes with an active primitive.
    var loaded: NodeSet
    var statements: [ClusterSide.StatementText]
    var evacuated: NodeSet = NodeSet()
    /// Those of them at the urgent level.
    var urgent: NodeSet = NodeSet()
    /// Nodes in a standby that is not their own agent's.
    var foreignStandby: NodeSet = NodeSet()
}

extension Simulation {
    func look(from node: Int) -> (ClusterView, ClusterFacts) {
        let side = sides[node]
        let state = transition(asSeenBy: node)
        var facts = ClusterFacts(
            at: now, quorate: side.quorate, maintenance: side.cib.maintenance, idle: state == .idle, online: NodeSet(),
            standby: NodeSet(), proved: NodeSet(), loaded: NodeSet(), statements: [])
        var nodes: [NodeView] = []
        var paths: [FencePath] = []
        nodes.reserveCapacity(nodeCount)
        paths.reserveCapacity(nodeCount)
        for other in 0..<nodeCount {
            let online = side.members.contains(other)
            if online, !side.unclean.contains(other) { facts.online.insert(other) }
            if side.attributes[other].health.level?.isEvacuation == true { facts.evacuated.insert(other) }
            if side.attributes[other].health.level == .urgent { facts.urgent.insert(other) }
            if let standby = side.cib.standby[other] {
                facts.standby.insert(other)
                if standby.mark?.owner != DecisionEngine.markOwner { facts.foreignStandby.insert(other) }
            }
            nodes.append(
                NodeView(
                    name: name(other), id: name(other), online: online, unclean: side.unclean.contains(other),
                    standby: side.cib.standby[other] != nil, maintenance: false, pending: false, shutdown: false,
                    isDC: side.members.first == other, transientHealth: side.attributes[other].health,
                    permanentHealth: side.cib.permanent[other],
                    standbyMark: side.cib.standby[other]?.mark, statement: nil))
            let proved = fencePathIsProved(other)
            if proved { facts.proved.insert(other) }
            if machines[other].device != .deleted {
                paths.append(
                    FencePath(
                        target: name(other), device: "fence", node: nil, proved: proved, since: nil,
                        evidence: proved ? "it is" : "it is not"))
            }
            facts.statements.append(side.attributes[other].statement)
        }
        var views: [ResourceView] = []
        for resource in resources { append(resource, side, to: &views, &facts) }
        var view = ClusterView(
            observedAt: instant(node), localNode: name(node), dc: side.members.first.map(name), quorate: side.quorate,
            maintenanceMode: side.cib.maintenance, transition: state, stonithEnabled: true, stonithAction: "off",
            symmetric: true, nodes: nodes,
            resources: views, fencePaths: paths,
            replicated: scenario.replicated && isResyncing
                ? [ReplicatedResource(id: resources[0].name, why: "file system on a replicated device")] : [],
            constraints: constraints(side), revision: revision)
        view.preferences = side.cib.preferences.map {
            PreferenceView(id: "", from: $0.owner, to: $0.node, resources: [$0.service])
        }
        if scenario.hasRepairs { describeRepairs(in: &view, from: node) }
        return (view, facts)
    }

    private func constraints(_ side: ClusterSide) -> [ConstraintView] {
        func view(_ kind: ConstraintView.Kind, _ resource: Int, _ node: Int) -> ConstraintView {
            ConstraintView(
                kind: kind, id: "cli-\(kind.rawValue)", resources: [resources[resource].name], node: name(node))
        }
        let all =
            side.cib.bans.map { view(.ban, $0.resource, $0.node) }
            + side.cib.binds.map { view(.prefer, $0.resource, $0.node) }
        guard scenario.sticks else { return all }
        return all + [ConstraintView(kind: .stickiness, id: resources[0].name, resources: [resources[0].name])]
    }

    /// The replica is being brought up to date, so that a move would lose data.
    var isResyncing: Bool { activeFaults.contains { scenario.faults[$0].kind == .resync } }

    private func append(
        _ resource: SimulatedResource, _ side: ClusterSide, to views: inout [ResourceView], _ facts: inout ClusterFacts
    ) {
        var shown = false
        for node in 0..<nodeCount {
            let member = side.members.contains(node)
            let state = member ? resource.states[node] : .started
            guard member ? state != .stopped : side.unclean.contains(node) && resource.recorded.contains(node) else {
                continue
            }
            shown = true
            if !resource.everywhere { facts.loaded.insert(node) }
            let role =
                switch state {
                case .starting: "Starting"
                case .stopping: "Stopping"
                default: "Started"
                }
            views.append(view(of: resource, role: role, node: node))
        }
        if !shown { views.append(view(of: resource, role: "Stopped", node: nil)) }
    }

    private func view(of resource: SimulatedResource, role: String, node: Int?) -> ResourceView {
        ResourceView(
            id: resource.name, agent: "ocf:simulated", role: role, nodes: node.map { [name($0)] } ?? [], managed: true,
            blocked: false, failed: false, clone: resource.everywhere ? "locks-clone" : nil, group: nil)
    }

    /// `crm_simulate` on a copy of the CIB.
    func simulate(_ request: PreviewRequest, on node: Int) -> PlacementPreview {
        let side = sides[node]
        var model: ClusterModel = model(asSeenBy: node)
        (model.maintenance, model.quorate) = (side.cib.maintenance, side.quorate)
        let preview: PlacementPreview = model.preview(request, at: instant(node))
        let plan: SimulatedPlan = SimulatedPlan(
            epoch: side.cib.epoch,
            preferences: preview.changesPreferences == true ? model.applying(request).preferences : nil)
        if case .move = request { agents[node]?.previewed.level = request }
        if request.isStandby {
            agents[node]?.previewed.standby = request
            agents[node]?.standbyPlan = plan
        }
        if request.level != nil || request == .preferences(node: request.node) {
            agents[node]?.plans[request.level] = plan
        }
        return preview
    }
}
