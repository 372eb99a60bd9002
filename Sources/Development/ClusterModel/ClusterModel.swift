package import HealthModel

/// Pacemaker and the actuator as far as a decision can see them, for tests. It has no time and nothing in it fails: its
/// drivers add both. `ModelAgreementTests` compares its placements with the real planner and `crm_simulate`.
package struct ClusterModel: Equatable, Sendable {
    package struct Node: Equatable, Sendable {
        package let name: String
        package var online: Bool = true
        package var unclean: Bool = false
        package var maintenance: Bool = false
        package var pending: Bool = false
        package var standby: Bool = false
        /// nil for a standby that was set with other tools.
        package var standbyMark: StandbyMark?
        package var transient: AttributeReading = .absent
        package var permanent: AttributeReading = AttributeReading(.unmarked)
        /// The sum of other agents' `#health-*` attributes.
        package var otherHealth: Int = 0
        package var statement: String?
        /// Of resource agents.
        package var attributes: [String: String] = [:]
        package var fencingProved: Bool = true
        package var outsideGuests: [String]?

        package init(_ name: String) { self.name = name }

        var isEvacuated: Bool { transient.level?.isEvacuation == true || permanent.isMark }
    }

    package struct Service: Equatable, Sendable {
        package enum Kind: Sendable {
            case primitive, promotable, clone
        }

        package let id: String
        package var kind: Kind = .primitive
        /// Where it runs, or where its promoted instance does.
        package var at: String?
        package var instances: [String] = []
        package var stickiness: Int = 1000
        /// The IDs of the locations with -INFINITY and INFINITY, by node.
        package var bans: [String: String] = [:]
        package var prefers: [String: String] = [:]
        /// An earlier service that must not run on the same node.
        package var apart: String?
        package var isManaged: Bool = true
        package var failsOn: Set<String> = []
        package var promotionScores: [String: Int] = [:]
        /// Set for a VM.
        package var guest: GuestView?
        /// A VM that depends on a clone, and so has to migrate before a standby.
        package var needsClone: Bool = false

        package init(_ id: String, on node: String? = nil) { (self.id, at) = (id, node) }

        package var places: Places { Places(at: at, instances: instances) }
    }

    package struct Places: Equatable, Sendable {
        package var at: String?
        package var instances: [String] = []
    }

    /// One of Forewarn's location constraints.
    package struct Preference: Equatable, Sendable {
        /// The node that it keeps the service away from.
        package let owner: String
        package let service: String
        package let node: String
        var score: Int
        /// It lapses while the node's promotion score is below this.
        var promotionScore: Int?
    }

    package static let infinity: Int = 1_000_000

    package var nodes: [Node]
    package var services: [Service] = []
    package var preferences: [Preference] = []
    package var replicated: [ReplicatedResource] = []
    package var paths: WorkloadPaths?
    package var quorate: Bool = true
    package var hasQuorumDevice: Bool?
    package var maintenance: Bool = false
    package var stonithEnabled: Bool = true
    package var stonithAction: String = "off"
    package var transition: TransitionState = .idle

    package init(nodes: [Node]) { self.nodes = nodes }

    package subscript(name: String) -> Node? {
        get { nodes.first { $0.name == name } }
        set { if let newValue, let index = nodes.firstIndex(where: { $0.name == name }) { nodes[index] = newValue } }
    }

    // MARK: - Pacemaker

    /// Where each service runs once the cluster has settled after the change.
    package func placement(_ change: PreviewRequest? = nil) -> [Places] {
        ModelScheduler(change.map(applying) ?? self).places()
    }

    /// Whether anything may start on the node.
    package func isAvailable(_ name: String) -> Bool { self[name].map(ModelScheduler(self).isAvailable) ?? false }

    /// Carries out everything that is pending.
    package mutating func settle() {
        for (index, place) in placement().enumerated() {
            (services[index].at, services[index].instances) = (place.at, place.instances)
        }
    }

    /// The node has left the cluster, or was fenced.
    package mutating func remove(_ name: String) {
        guard var node = self[name] else { return }
        (node.online, node.unclean, node.transient, node.statement) = (false, false, .absent, nil)
        self[name] = node
    }

    // MARK: - The actuator

    package func view(of local: String, at now: MonotonicInstant) -> ClusterView {
        ModelReader(model: self).view(of: local, at: now)
    }

    package func preview(_ request: PreviewRequest, at now: MonotonicInstant) -> PlacementPreview {
        ModelReader(model: self).preview(request, at: now)
    }

    /// The cluster with the change and its preferences written, before Pacemaker acts on it.
    package func applying(_ change: PreviewRequest) -> ClusterModel {
        var changed: ClusterModel = self
        changed.preferences = ModelPlanner(self, owner: change.node).plan(change)
        if let level = change.level { changed[change.node]?.transient = AttributeReading(level) }
        if change.isStandby { changed[change.node]?.standby = true }
        if case .unstandby(let node) = change { changed[node]?.standby = false }
        return changed
    }

    /// Writes what the verb asks for. Nothing moves until `settle`.
    /// - Parameter limits: those of the preview that preceded it.
    package mutating func perform(_ verb: ActuatorVerb, by local: String, limits: MoveLimits? = nil)
        -> ActionOutcome.Status
    {
        switch verb {
        case .move(let level): self = applying(.move(node: local, level: level, limits: limits ?? MoveLimits()))
        case .publish(let level): self = applying(.publish(node: local, level: level))
        case .recordPermanentHealth(let value): self[local]?.permanent = .integer(value)
        case .updatePreferences: self = applying(.preferences(node: local))
        case .standby(let node, let mark):
            guard nodes.contains(where: { $0.name != node && $0.online && !$0.unclean && !$0.standby }) else {
                return .refused
            }
            self = applying(limits.map { .limitedStandby(node: node, limits: $0) } ?? .standby(node: node))
            self[node]?.standbyMark = mark
        case .liftStandby(let node, let id):
            guard self[node]?.standbyMark?.id == id else { return .refused }
            self = applying(.unstandby(node: node))
            self[node]?.standbyMark = nil
        case .fencePeer(let node, _, _): remove(node)
        case .stopWorkload(let mark):
            for index in nodes.indices
            where !nodes[index].standby || nodes[index].standbyMark?.owner == StandbyMark.agentOwner {
                (nodes[index].standby, nodes[index].standbyMark) = (true, mark)
            }
        case .resumeWorkload:
            for index in nodes.indices where nodes[index].standbyMark?.owner == StandbyMark.upsOwner {
                (nodes[index].standby, nodes[index].standbyMark) = (false, nil)
            }
        case .banGuests(let node, let guests):
            for index in services.indices where services[index].needsClone {
                services[index].bans[node] =
                    guests.contains(services[index].id) ? ConstraintView.drainBan(on: node) : nil
            }
        case .retryMigration(let id):
            for index in services.indices where services[index].id == id {
                services[index].guest?.failedMigration = nil
            }
        case .observe, .revision, .readHealth, .preview, .testFencing, .state, .shareEvents, .repair, .upkeep,
            .watchDrives,
            .powerOnPeer:
            break
        }
        return .confirmed
    }
}
