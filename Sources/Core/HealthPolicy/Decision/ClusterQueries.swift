import HealthModel

extension DecisionInput {
    var view: ClusterView? { if case .view(let view) = cluster { view } else { nil } }

    func age(of stamp: Stamp) -> Duration { stamp.age(at: now, boot: boot) }
}

extension ClusterKnowledge {
    /// Why there is no view that lists this node.
    var whyUnusable: String {
        switch self {
        case .never: "The cluster has not been read yet"
        case .unreachable(let message): "The cluster is unreachable: \(message)"
        case .view(let view): "The cluster does not know this node, \(view.localNode)"
        }
    }
}

extension ClusterView {
    func workload(on node: String) -> [ResourceView] { resources.filter { $0.isWorkload && $0.nodes.contains(node) } }

    /// Workload and clone instances.
    func running(on node: String) -> [ResourceView] {
        resources.filter { !$0.isFenceDevice && $0.nodes.contains(node) }
    }

    var workloadOfPeers: [ResourceView] { peers.flatMap { workload(on: $0.name) } }
    var hasServingPeer: Bool { nodes.contains { $0.name != localNode && $0.isMember && !$0.standby } }
    /// A node that is about to be fenced may still run everything.
    var hasUncleanPeer: Bool { peers.contains(where: \.unclean) }
    var nothingRunsElsewhere: Bool { workloadOfPeers.isEmpty && !hasUncleanPeer }
    /// No peer runs or can run a workload, so making this node more attractive cannot move anything.
    var isAlone: Bool { !hasServingPeer && nothingRunsElsewhere }

    func bans(_ resource: String, from node: String) -> Bool {
        constraints.contains { $0.kind == .ban && $0.node == node && $0.applies(to: resource) }
    }

    func allows(_ resource: ResourceView, on node: String) -> Bool {
        resource.notAllowedOn?.contains(node) != true && !bans(resource.id, from: node)
    }

    /// `source` has workload, and none of it may run on `node`.
    func bansWorkload(of source: String, from node: String) -> Bool {
        workload(on: source).nilIfEmpty?.allSatisfy { !allows($0, on: node) } == true
    }

    /// The location constraint that draws `resource` to `node` regardless of health.
    func location(binding resource: String, to node: String) -> ConstraintView? {
        constraints.first { $0.kind == .prefer && $0.node == node && $0.resources.contains(resource) }
    }
}

extension NodeView {
    var isMember: Bool { online && !unclean && !pending && !shutdown }
    var hasLeftCleanly: Bool { !online && !unclean }
    var hasEvacuationValue: Bool { transientHealth.level?.isEvacuation == true }

    /// The ID of the standby that the node's agent has set; nil for no standby or anyone else's.
    var agentStandbyID: String? { standby && standbyMark?.owner == StandbyMark.agentOwner ? standbyMark?.id : nil }

    /// The nodes section has the mark of a dangerous finding.
    var carriesMark: Bool { permanentHealth.isMark }
}

extension PlacementPreview {
    /// What starts or is promoted on `node` after being active in that role nowhere. That is not a move.
    func revived(on node: String) -> [String] {
        arriving.filter { placement in
            placement.isWorkload && placement.node == node
                && !before.contains { $0.resource == placement.resource && $0.role == placement.role && $0.node != nil }
        }.map(\.resource)
    }
}

extension PeerStatement {
    var acts: Bool { mode == .act }
    var isFitToFence: Bool { health == .green || fences == true }

    func reports(_ cause: SharedCause) -> Bool { environment?.contains(cause.rawValue) == true }
}
