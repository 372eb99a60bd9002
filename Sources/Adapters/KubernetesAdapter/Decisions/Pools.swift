internal import HealthModel

/// The groups of nodes that stand in for each other, and which of them can spare a node.
///
/// A pool is a set of taints that several nodes share. So a taint that an operator puts on one node for its repair makes no
/// pool, and a node that Forewarn has marked stays in the pool in which it was.
struct Pools {
    private let shared: Set<String>
    private let targets: [KubeNode]
    private let pods: [String: [KubePod]]
    private var counts: [Set<String>: (size: Int, drained: Int)] = [:]

    /// - Parameter pods: by node, for `need(of:)`.
    init(_ nodes: [KubeNode], pods: [String: [KubePod]], at now: Int64) {
        let taints: [String] = nodes.flatMap { $0.recordedPool ?? $0.reservations }
        shared = Set(Dictionary(grouping: taints, by: \.self).filter { $0.value.count > 1 }.keys)
        (self.pods, targets) = (pods, nodes.filter { $0.isTarget(at: now) })
        for node in nodes {
            let pool: Set<String> = self.pool(of: node)
            counts[pool, default: (0, 0)].size += 1
            // Another's cordon has already taken its node out of the cluster.
            if node.mark == .cordoned { drain(node) }
        }
    }

    func pool(of node: KubeNode) -> Set<String> { node.recordedPool ?? node.reservations.intersection(shared) }

    mutating func drain(_ node: KubeNode) {
        let pool: Set<String> = self.pool(of: node)
        counts[pool]?.drained += 1
    }

    /// Why no further node of its pool may be drained.
    func excess(with node: KubeNode, over budget: DrainBudget) -> String? {
        guard let count: (size: Int, drained: Int) = counts[pool(of: node)] else { return nil }
        let limit: Int = budget.limit(among: count.size)
        guard count.drained >= limit else { return nil }
        return
            "the limit of \(limit) drained \(limit == 1 ? "node" : "nodes")\(place(pool(of: node))) is reached (maxDrained)"
    }

    func hasEqual(of node: KubeNode) -> Bool { targets.contains { $0.reservations == node.reservations } }

    /// A healthy node has no reserving taint beyond this one's.
    func hasStandIn(for node: KubeNode) -> Bool { targets.contains { $0.reservations.isSubset(of: node.reservations) } }

    /// Why the last node with its taints has to stay schedulable.
    func need(of node: KubeNode) -> String? {
        let lack: String = "no other node\(place(node.reservations)) is healthy and schedulable"
        guard hasStandIn(for: node), let own: [KubePod] = pods[node.name] else { return lack }
        return own.first { needsCordonLifted($0, on: node) }.map { "\(lack), and pod \($0.title) needs one" }
    }

    /// Its replacement could start on this node, and only there, and a cordon would prevent that.
    private func needsCordonLifted(_ pod: KubePod, on node: KubeNode) -> Bool {
        let needs: PodNeeds = pod.needs
        guard !pod.belongsToNode, !Taint.draining.isTolerated(by: needs.tolerations),
            node.taints.allSatisfy({ $0.reservation == nil || $0.isTolerated(by: needs.tolerations) })
        else { return false }
        return !targets.contains {
            needs.selects($0) && needs.untoleratedTaint(of: $0) == nil
                && needs.requests.shortage(beside: Resources(), in: $0.allocatable) == nil
        }
    }

    private func place(_ taints: Set<String>) -> String {
        guard taints.isEmpty else { return " with the taint \(taints.sorted().joined(separator: ", "))" }
        return counts.count > 1 || targets.contains { !$0.reservations.isEmpty } ? " without a taint" : ""
    }
}
