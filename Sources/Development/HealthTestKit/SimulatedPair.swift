internal import ClusterModel
package import HealthModel
package import HealthPolicy

/// Two nodes with one service, for tests of the decision engine. `ClusterModel` places the service.
package struct SimulatedPair: Sendable {
    package static let names = ["node-a", "node-b"]

    package var online: [String: Bool] = ["node-a": true, "node-b": true]
    package var transient: [String: Int] = [:]
    package var permanent: [String: Int] = ["node-a": -500, "node-b": -500]
    package var standby: [String: StandbyMark?] = [:]
    /// Marks whose standby somebody lifted with other tools.
    package var leftMarks: [String: StandbyMark] = [:]
    /// Nodes on which the service failed to start.
    package var banned: Set<String> = []
    package var statements: [String: PeerStatement] = [:]
    package var service: String? = "node-a"
    package var replicated: [ReplicatedResource] = []
    package var quorate = true
    package var maintenance = false
    package var transition = TransitionState.idle
    package var fencingProved = true
    package var stonithAction = "off"
    package var hasQuorumDevice = false
    /// Every move of the service: from, to.
    package var moves: [(from: String?, to: String?)] = []
    private var preferences: [ClusterModel.Preference] = []

    package init() {}

    // MARK: - Pacemaker

    private var model: ClusterModel {
        let nodes: [ClusterModel.Node] = Self.names.map { name in
            var node: ClusterModel.Node = ClusterModel.Node(name)
            (node.online, node.fencingProved) = (online[name] == true, fencingProved)
            (node.standby, node.standbyMark) = (standby[name] != nil, standby[name] ?? leftMarks[name])
            node.transient = transient[name].map(AttributeReading.integer) ?? .absent
            node.permanent = permanent[name].map(AttributeReading.integer) ?? .absent
            return node
        }
        var model: ClusterModel = ClusterModel(nodes: nodes)
        model.preferences = preferences
        model.services = [ClusterModel.Service("app", on: service)]
        model.services[0].failsOn = banned
        (model.quorate, model.maintenance, model.transition) = (quorate, maintenance, transition)
        (model.replicated, model.stonithAction, model.hasQuorumDevice) = (replicated, stonithAction, hasQuorumDevice)
        return model
    }

    /// Lets the cluster do what it wants to do.
    package mutating func settle() {
        let target = model.placement()[0].at
        guard target != service else { return }
        moves.append((service, target))
        service = target
    }

    package mutating func powerOff(_ node: String) {
        online[node] = false
        transient[node] = nil
        statements[node] = nil
        settle()
    }

    // MARK: - The actuator

    /// Writes the preferences that were planned for the request, and its level.
    package mutating func write(_ request: PreviewRequest) {
        preferences = model.applying(request).preferences
        if let level = request.level { transient[request.node] = level.wireValue }
    }

    package func view(of local: String, at now: MonotonicInstant) -> ClusterView {
        var view: ClusterView = model.view(of: local, at: now)
        let nodes: [String] = Self.names.map { "\([transient[$0], permanent[$0]]) \(standby[$0] != nil)" }
        view.revision = "\(nodes) \(service ?? "") \(preferences)"
        return view
    }

    package func reading(at now: MonotonicInstant) -> [NodeStatement] {
        Self.names.map { name in
            NodeStatement(
                node: name, reading: statements[name].map { .statement($0) } ?? .absent, readAt: now)
        }
    }

    package func preview(_ request: PreviewRequest, at now: MonotonicInstant) -> PlacementPreview {
        model.preview(request, at: now)
    }
}
