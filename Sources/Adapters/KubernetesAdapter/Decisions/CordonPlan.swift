internal import HealthModel

/// Which nodes to cordon, avoid and release. It depends on the API's objects alone, so any replica can take over.
struct CordonPlan {
    struct Change: Equatable {
        let node: KubeNode
        /// nil releases the node.
        let mark: KubeNode.Mark?
        let pool: Set<String>

        private var continuesDrain: Bool { mark?.isDrain == true && node.mark?.isDrain == true }

        func patch(at now: Int64) -> JSONValue {
            let taints: [Taint] = node.taints.filter { $0.key != Taint.failing.key } + [mark?.taint].compactMap(\.self)
            var spec: [String: JSONValue] = ["taints": .array(taints.map(\.json))]
            if mark == .cordoned || node.mark == .cordoned { spec["unschedulable"] = .bool(mark == .cordoned) }
            let since: Int64 = (continuesDrain ? node.markedAt : nil) ?? now
            return node.patch(
                annotations: [
                    KubeNode.markKey: mark?.rawValue, KubeNode.markTimeKey: mark == nil ? nil : KubeTime.text(since),
                    KubeNode.taintedKey: mark?.isDrain == true ? "true" : nil,
                    KubeNode.poolKey: mark == nil ? nil : pool.sorted().joined(separator: ","),
                ], spec: spec)
        }

        var action: (reason: String, done: String, intended: String) {
            let key: String = Taint.failing.key
            return switch mark {
            case _ where continuesDrain && !node.isCordoned:
                (
                    "CordonedAgain",
                    "Cordoned the node again. To overrule that, run kubectl taint node \(node.name) \(key)-",
                    "cordon the node again"
                )
            case _ where continuesDrain, .avoided: ("Avoided", "Added the taint \(key)", "add the taint \(key)")
            case .cordoned: ("Cordoned", "Cordoned the node", "cordon the node")
            case .evicting: ("Evicting", "Started to drain the node under its existing cordon", "drain the node")
            case .overruled: ("Overruled", "Accepted the removal of the taint", "accept the removal of the taint")
            case nil where node.mark == .cordoned && node.isCordoned:
                ("Uncordoned", "Uncordoned the node", "uncordon the node")
            case nil: ("Released", "Removed Forewarn's marks", "remove its marks")
            }
        }
    }

    private(set) var changes: [Change] = []
    /// The nodes whose pods may be evicted once the changes are made.
    private(set) var draining: [KubeNode] = []
    /// What holds now, as opposed to what changes.
    private(set) var notices: [Notice] = []
    /// The failing nodes whose pods decide whether they are drained.
    private(set) var lastOfTheirKind: [String] = []

    private let budget: DrainBudget
    private let isPreview: Bool
    private let refusals: [String: String]
    private var pools: Pools

    /// - Parameters:
    ///   - isPreview: plans as if every node were in mode `act`.
    ///   - underWay: nodes whose cordon has been sent. They come first, because that cannot be taken back.
    ///   - refusals: by node, why the API server does not cordon it.
    ///   - pods: by node, those of `lastOfTheirKind`.
    init(
        _ nodes: [KubeNode], budget: DrainBudget, isPreview: Bool = false, underWay: Set<String> = [],
        refusals: [String: String] = [:], pods: [String: [KubePod]] = [:], at now: Int64
    ) {
        (self.budget, self.isPreview, self.refusals) = (budget, isPreview, refusals)
        pools = Pools(nodes, pods: pods, at: now)
        func rank(_ node: KubeNode) -> (Int, Int64, String) {
            (underWay.contains(node.name) ? 0 : 1, node.hardware?.changedAt ?? 0, node.name)
        }
        let concerned: [KubeNode] = nodes.filter { $0.mark != nil || $0.isAvoided || $0.state(at: now) != .healthy }
        for node in concerned.sorted(by: { rank($0) < rank($1) }) {
            switch node.state(at: now) {
            case .healthy, .degraded: if node.mark != nil || node.isAvoided { change(node, to: nil) }
            // An undo during the dwell says that the node is repaired, so it does not cover another failure.
            case .recovering where node.isTaintRemoved: change(node, to: nil)
            case _ where node.isTaintRemoved: change(node, to: .overruled)
            case .evacuate: decide(failing: node)
            case .recovering: if node.mark?.isDrain == true { _ = takeOut(node) }
            case .unknown: decide(unknown: node, at: now)
            }
        }
    }

    private mutating func change(_ node: KubeNode, to mark: KubeNode.Mark?) {
        changes.append(Change(node: node, mark: mark, pool: pools.pool(of: node)))
    }

    private mutating func warn(_ node: KubeNode, _ reason: String, _ message: String) {
        notices.append(Notice(node.name, reason, message, isWarning: true))
    }

    private mutating func decide(unknown node: KubeNode, at now: Int64) {
        if node.isReady, node.hardware?.hasLapsed(at: now) == true {
            warn(
                node, "HardwareHealthLapsed",
                "Hardware health has not been reported for 3 minutes, so it counts as unknown. Check this node's forewarn-node pod and its clock"
            )
        }
        guard node.mark?.isDrain == true, takeOut(node) == nil else { return }
        warn(
            node, "DrainPaused", "The node stays cordoned, and no pod is evicted, while its hardware health is unknown")
    }

    private mutating func decide(failing node: KubeNode) {
        let block: NodeVerdict.Block? = node.hardware?.block.flatMap { isPreview && $0 == .mode ? nil : $0 }
        let obstacle: String?
        if node.mark == .overruled, node.hardware?.changedAt ?? 0 <= node.markedAt ?? .max {
            obstacle =
                "a person has undone that. To drain it after all, run kubectl annotate node \(node.name) \(KubeNode.markKey)-"
        } else if let block {
            // A hold or shadow mode is an operator's decision, and lets an uncordon stand. A restart is none.
            if node.mark?.isDrain == true, node.isCordoned || block == .startup {
                _ = takeOut(node)
            } else {
                avoid(node)
            }
            obstacle = block.explanation
        } else {
            obstacle = takeOut(node)
        }
        guard let obstacle else { return draining.append(node) }
        warn(node, "NotDrained", "The node is not drained: \(obstacle)")
    }

    private mutating func avoid(_ node: KubeNode) { if node.mark != .avoided { change(node, to: .avoided) } }

    /// Has the node cordoned and tainted.
    /// - Returns: why it is only avoided instead.
    private mutating func takeOut(_ node: KubeNode) -> String? {
        if node.mark == .cordoned || node.mark == .evicting && node.isCordoned {
            if !node.isCordoned || !node.isAvoided { change(node, to: node.mark) }
        } else if let obstacle: String = refusals[node.name] ?? (node.isCordoned ? nil : shortage(without: node)) {
            avoid(node)
            return obstacle
        } else {
            change(node, to: node.isCordoned ? .evicting : .cordoned)
            if !node.isCordoned { pools.drain(node) }
        }
        return nil
    }

    /// The limits are for causes that nodes share, and no such cause corrupts data.
    private mutating func shortage(without node: KubeNode) -> String? {
        guard !node.corruptsData else { return nil }
        if let excess: String = pools.excess(with: node, over: budget) { return excess }
        if pools.hasEqual(of: node) { return nil }
        if pools.hasStandIn(for: node) { lastOfTheirKind.append(node.name) }
        return pools.need(of: node)
    }
}
