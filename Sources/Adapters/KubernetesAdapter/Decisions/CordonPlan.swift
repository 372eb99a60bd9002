internal import HealthModel

/// Which nodes to cordon, avoid and release. It depends on the Node objects alone, so any replica can take over.
struct CordonPlan {
    struct Change: Equatable {
        let node: KubeNode
        /// nil releases the node.
        let mark: KubeNode.Mark?

        /// The API refuses it if the node has changed since it was read.
        func patch(at now: Int64) -> JSONValue {
            let taints: [Taint] =
                node.taints.filter { $0.key != Taint.failing.key } + (mark == .avoided ? [.failing] : [])
            var spec: [String: JSONValue] = ["taints": .array(taints.map(\.json))]
            if mark == .cordoned || node.mark == .cordoned { spec["unschedulable"] = .bool(mark == .cordoned) }
            let annotations: JSONValue = [
                KubeNode.markKey: mark.map { .string($0.rawValue) } ?? .null,
                KubeNode.markTimeKey: mark == nil ? .null : .string(KubeTime.text(now)),
            ]
            return [
                "metadata": ["resourceVersion": .string(node.version), "annotations": annotations],
                "spec": .object(spec),
            ]
        }

        var action: (reason: String, done: String, intended: String) {
            switch mark {
            case .cordoned: ("Cordoned", "Cordoned the node", "cordon the node")
            case .evicting: ("Evicting", "Started to drain the node under its existing cordon", "drain the node")
            case .avoided: ("Avoided", "Added the taint \(Taint.failing.key)", "add the taint \(Taint.failing.key)")
            case .overruled: ("Overruled", "Accepted the manual undo", "accept the manual undo")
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

    private let targets: [KubeNode]
    private let limit: Int
    /// Under Forewarn's own cordon. Another cordon has already taken its node out of the cluster.
    private var drained: Int

    init(_ nodes: [KubeNode], budget: DrainBudget, at now: Int64) {
        targets = nodes.filter { $0.isTarget(at: now) }
        limit = budget.limit(among: nodes.count)
        drained = nodes.count { $0.mark == .cordoned && $0.isCordoned }
        for node in nodes.sorted(by: { ($0.hardware?.changedAt ?? 0, $0.name) < ($1.hardware?.changedAt ?? 0, $1.name) }
        ) {
            let isUndone: Bool =
                node.mark == .avoided ? !node.isAvoided : node.mark?.isDrain == true && !node.isCordoned
            switch node.state(at: now) {
            case .healthy, .degraded:
                if node.mark != nil || node.isAvoided { changes.append(Change(node: node, mark: nil)) }
            // An undo during the dwell says that the node is repaired, so it does not cover another failure.
            case .recovering where isUndone: changes.append(Change(node: node, mark: nil))
            case .evacuate where isUndone: changes.append(Change(node: node, mark: .overruled))
            case .evacuate: decide(failing: node)
            case .unknown where node.mark?.isDrain == true && !isUndone:
                notices.append(
                    Notice(
                        node.name, "DrainPaused",
                        "The node stays cordoned, and no pod is evicted, while its hardware health is unknown",
                        isWarning: true))
            case .recovering, .unknown: break
            }
        }
    }

    private mutating func decide(failing node: KubeNode) {
        func refuse(_ cause: String) {
            notices.append(Notice(node.name, "NotDrained", "The node is not drained: \(cause)", isWarning: true))
        }
        if node.mark == .overruled, node.hardware?.changedAt ?? 0 <= node.markedAt ?? .max {
            return refuse(
                "a person has undone that. To drain it after all, run kubectl annotate node \(node.name) \(KubeNode.markKey)-"
            )
        }
        if let block: NodeVerdict.Block = node.hardware?.block { return refuse(block.explanation) }
        if node.mark?.isDrain == true { return draining.append(node) }
        if let obstacle: String = obstacle(to: node) {
            if node.mark != .avoided { changes.append(Change(node: node, mark: .avoided)) }
            return refuse(obstacle)
        }
        changes.append(Change(node: node, mark: node.isCordoned ? .evicting : .cordoned))
        draining.append(node)
        if !node.isCordoned { drained += 1 }
    }

    private func obstacle(to node: KubeNode) -> String? {
        guard drained < limit || node.isCordoned else {
            return "the limit of \(limit) drained \(limit == 1 ? "node" : "nodes") is reached (maxDrained)"
        }
        // A control-plane node is no substitute for the last worker.
        let hasPeer: Bool = targets.contains { target in
            target.taints.allSatisfy { taint in !taint.forbidsScheduling || node.taints.contains { $0.key == taint.key }
            }
        }
        return hasPeer ? nil : "no other node is healthy and schedulable"
    }
}
