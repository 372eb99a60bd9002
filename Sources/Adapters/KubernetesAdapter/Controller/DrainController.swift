internal import HealthModel
internal import LinuxAccess

/// The controller's work: carries out `CordonPlan`, and has the draining nodes' pods evicted.
final class DrainController: ReplicaWork {
    private let replica: Replica
    private let acts: Bool
    private let budget: DrainBudget
    private let hostPathNamespaces: Set<String>
    private let nodes: Mirror<KubeNode>
    /// Followed all the time, because listing them would delay the first eviction.
    private let pods: Mirror<KubePod>
    private let marker: NodeMarker
    private var evictor: Evictor?
    /// The reason of each node's condition at the last step.
    private var reasons: [String: String] = [:]

    init(_ replica: Replica, acts: Bool, budget: DrainBudget, hostPathNamespaces: Set<String>) {
        (self.replica, self.acts, self.budget, self.hostPathNamespaces) = (replica, acts, budget, hostPathNamespaces)
        nodes = Mirror(replica.api, "/api/v1/nodes", wakeup: replica.wakeup)
        pods = Mirror(replica.api, "/api/v1/pods", query: KubeAPI.unfinishedPods)
        marker = NodeMarker(replica.api, nodes, wakeup: replica.wakeup)
    }

    func step() throws -> Duration {
        var news: [Notice] = marker.collect()
        guard let nodes: [KubeNode] = nodes.items else { return .seconds(5) }
        let plan: CordonPlan = self.plan(for: nodes)
        news = conditionChanges(of: nodes) + news
        var standing: [Notice] = plan.notices + marker.notices
        // Events come last, so that they delay no eviction.
        defer { replica.events.report(news, standing: standing + (evictor?.notices ?? []), about: nodes) }
        for change in plan.changes {
            if acts {
                marker.apply(change)
            } else {
                let cause: String = change.node.hardware?.message ?? ""
                standing.append(
                    Notice(change.node.name, "ShadowMode", "Shadow mode: would \(change.action.intended): \(cause)"))
            }
        }
        let draining: [KubeNode] = plan.draining.filter { !acts || $0.mark?.isDrain == true }
        var pause: Duration = acts && !plan.changes.isEmpty ? .milliseconds(250) : .seconds(5)
        if draining.isEmpty {
            evictor = nil
        } else if !marker.isAboutToFinish {
            let evictor: Evictor =
                evictor
                ?? Evictor(
                    replica.api, pods: pods, wakeup: replica.wakeup, acts: acts, hostPathNamespaces: hostPathNamespaces)
            self.evictor = evictor
            news += evictor.step(nodes, draining: draining)
            pause = min(pause, evictor.timeToNextRound)
        }
        return pause
    }

    func measure(into metrics: inout Exposition) {
        let (nodes, now): ([KubeNode], Int64) = (nodes.items ?? [], Int64(WallClock.now()))
        for state in [NodeVerdict.State.healthy, .degraded, .evacuate, .recovering, .unknown] {
            metrics.add(
                "kubernetes_nodes", "Nodes by their hardware's verdict.", ["state": state.rawValue],
                Double(nodes.count { $0.state(at: now) == state }))
        }
        for node in nodes {
            guard let mark: KubeNode.Mark = node.mark else { continue }
            metrics.add(
                "kubernetes_node_mark", "What the controller has done to a node.",
                ["node": node.name, "mark": mark.rawValue], 1)
        }
        for (node, count) in evictor?.podsLeft ?? [:] {
            metrics.add(
                "kubernetes_pods_left", "Pods that have yet to leave a failing node.", ["node": node], Double(count))
        }
    }

    private func plan(for nodes: [KubeNode]) -> CordonPlan {
        func make(with pods: [String: [KubePod]]) -> CordonPlan {
            CordonPlan(
                nodes, budget: budget, isPreview: !acts, underWay: marker.underWay, refusals: marker.refusals,
                pods: pods, at: Int64(WallClock.now()))
        }
        let first: CordonPlan = make(with: [:])
        guard !first.lastOfTheirKind.isEmpty else { return first }
        return make(with: first.lastOfTheirKind.reduce(into: [:]) { $0[$1] = try? replica.api.pods(on: $1) })
    }

    /// The nodes' credentials cannot write Events, so their conditions' changes are reported here.
    private func conditionChanges(of nodes: [KubeNode]) -> [Notice] {
        var (next, changes): ([String: String], [Notice]) = ([:], [])
        for node in nodes {
            guard let condition: HardwareCondition = node.hardware else { continue }
            next[node.name] = condition.reason
            let isHealthy: Bool = condition.state(at: condition.writtenAt) == .healthy
            guard reasons[node.name].map({ $0 != condition.reason }) ?? !isHealthy else { continue }
            changes.append(Notice(node.name, "Hardware\(condition.reason)", condition.message, isWarning: !isHealthy))
        }
        reasons = next
        return changes
    }
}
