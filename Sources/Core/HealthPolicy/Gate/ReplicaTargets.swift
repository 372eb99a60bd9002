package import HealthModel

/// A replicated resource, and what depends on it, may go only to a target that is in sync. Without one it stays, and the
/// other workload can still leave.
package struct ReplicaTargets: Sendable {
    /// By replicated resource and target: why it must not go there.
    private(set) var stale: [String: [String: String]] = [:]
    /// The same, also for each workload that depends on such a resource.
    private(set) var barred: [String: [String: String]] = [:]
    /// The replicated resources that have no target.
    private var staying: Set<String> = []
    private let keeper: GateKeeper

    init(_ keeper: GateKeeper) {
        self.keeper = keeper
        guard !keeper.view.replicated.isEmpty else { return }
        let workload: [ResourceView] = keeper.view.workload(on: keeper.source)
        for resource in keeper.view.replicated
        where !resource.liesOnAnother && (resource.dependents != nil || keeper.targets.count > 1) {
            let reasons: [String: String] = keeper.targets.reduce(into: [:]) {
                $0[$1.node] = Self.objection(to: $1.node, for: resource, keeper)
            }
            guard !reasons.isEmpty else { continue }
            if reasons.count == keeper.targets.count, resource.dependents != nil { staying.insert(resource.id) }
            let leaving: [ResourceView] = workload.filter(resource.isNeeded)
            guard !leaving.isEmpty else { continue }
            stale[resource.id, default: [:]].merge(reasons) { first, _ in first }
            let names: [String] = leaving.map { $0.clone == resource.id ? resource.id : $0.id }
            for name in names { barred[name, default: [:]].merge(reasons) { first, _ in first } }
        }
    }

    private static func objection(to node: String, for resource: ReplicatedResource, _ keeper: GateKeeper) -> String? {
        var verdict: ReplicaVerdict =
            keeper.replica(of: resource, on: node)
            ?? ReplicaVerdict(.unknown, "its resource agent does not report the state of replication")
        if verdict.verdict == .yes, !keeper.replicationLinks.isEmpty {
            let link: GateAnswer = keeper.replicationLinkHealthy()
            verdict = ReplicaVerdict(link.verdict, "its replication link \(link.evidence)")
        }
        let isAccepted: Bool = verdict.verdict == .yes || verdict.verdict == .unknown && keeper.acceptsUnknownReplicas
        return isAccepted ? nil : "\(resource.id): \(verdict.evidence)"
    }

    /// Whether the replicas hold back only a part of the workload.
    var allowsPartialMove: Bool {
        guard !staying.isEmpty, keeper.replicaInSync(without: staying).verdict == .yes
        else { return false }
        let held: [ReplicatedResource] = keeper.view.replicated.filter { staying.contains($0.id) }
        let isLinkNeeded: Bool =
            !keeper.unnamedReplicas.isEmpty
            || keeper.view.replicated.contains { !$0.liesOnAnother && !staying.contains($0.id) }
        return (!isLinkNeeded || keeper.replicationLinks.isEmpty || keeper.replicationLinkHealthy().verdict == .yes)
            && keeper.view.workload(on: keeper.source).contains { workload in
                !held.contains { $0.isNeeded(by: workload) }
            }
    }

    /// The answer to a replication check for such a partial move.
    func excusing(_ answer: GateAnswer) -> GateAnswer {
        guard answer.verdict != .yes else { return answer }
        return GateAnswer(
            answer.question, .yes, "only what does not need \(staying.sorted().commaList) moves; \(answer.evidence)",
            ageMilliseconds: answer.ageMilliseconds)
    }

    /// By target.
    func objections(to workload: String) -> [String: String] {
        guard !barred.isEmpty else { return [:] }
        let clone: String? = keeper.view.resources.first { $0.id == workload }?.clone
        return barred[workload] ?? clone.flatMap { barred[$0] } ?? [:]
    }

    /// The node's evacuation has moved other workload, and written no preference for the replicated workload that is left.
    static func areLeftBehind(on node: String, in view: ClusterView) -> Bool {
        let moved: Set<String> = Set((view.preferences ?? []).filter { $0.from == node }.flatMap(\.resources))
        guard !moved.isEmpty, view.node(named: node)?.hasEvacuationValue == true else { return false }
        let workload: [ResourceView] = view.workload(on: node)
        // A clone that is promoted on every node, as Galera's, has a preference without being moved.
        let left: [ReplicatedResource] = view.replicated.filter { resource in
            let isWorkload: Bool = workload.contains { $0.id == resource.id || $0.clone == resource.id }
            return resource.dependents.map { moved.isDisjoint(with: $0.filter { isWorkload || $0 != resource.id }) }
                == true
        }
        return workload.allSatisfy { workload in left.contains { $0.isNeeded(by: workload) } }
    }

    /// Why a replica on `node` is not current yet; nil if all are. Of several PostgreSQL standbys only one is synchronous.
    package static func pending(on node: NodeView, in view: ClusterView) -> String? {
        for resource in view.replicated
        where view.resources.contains(where: {
            $0.clone == resource.id && $0.role == "Unpromoted" && $0.nodes == [node.name]
        }) {
            guard node.attributes["\(resource.primitive ?? resource.id)-data-status"]?.hasPrefix("STREAMING") != true,
                let result = ReplicationReadiness.of(resource, on: node, at: view.observedAt), result.verdict != .yes
            else { continue }
            return "\(resource.id): \(result.evidence)"
        }
        return nil
    }
}

extension ReplicatedResource {
    package func isNeeded(by workload: ResourceView) -> Bool {
        workload.id == id || workload.clone == id || dependents?.contains(workload.id) == true
    }
}
