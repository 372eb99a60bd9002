/// Which pods to evict now. Kubernetes also evicts a pod that has nowhere to go, so each is checked first.
struct EvictionPlan {
    struct Facts {
        var nodes: [KubeNode]
        var draining: [KubeNode]
        var pods: [KubePod]
        /// Those of the pods on the draining nodes, by `namespace/claim`.
        var volumes: [String: KubeVolume] = [:]
        /// How many pods the owners of those pods should have.
        var replicas: [KubePod.Owner: Int] = [:]
        /// The pods whose eviction has been refused. They come last, so that they keep no room from the others.
        var refused: Set<String> = []
    }

    static let waiting: String = "PodWaits"

    private(set) var evictions: [KubePod] = []
    private(set) var notices: [Notice] = []

    private let facts: Facts
    private let targets: [KubeNode]
    private let present: Placement
    /// With every pod in transit on each node where it could land, because the scheduler's choice is not known.
    private var crowded: Placement
    private let workloads: [KubePod.Owner?: [KubePod]]

    init(_ facts: Facts, at now: Int64) {
        let sources: Set<String?> = Set(facts.draining.map(\.name))
        self.facts = facts
        targets = facts.nodes.filter { $0.isTarget(at: now) }
        present = Placement(nodes: facts.nodes, pods: facts.pods, volumes: facts.volumes)
        crowded = present
        // A StatefulSet creates the replacement only after the old pod is gone.
        let replacedLater: [KubePod] = facts.pods.filter {
            $0.isTerminating && $0.owner?.kind == "StatefulSet" && sources.contains($0.node)
        }
        workloads = Dictionary(grouping: facts.pods.filter { !$0.isTerminating }, by: \.owner)
        for pod in replacedLater + facts.pods.filter({ $0.node == nil && !$0.isUnschedulable }) {
            reserveRoom(for: pod)
        }
        for node in facts.draining {
            let pods: [KubePod] = facts.pods.filter { $0.node == node.name && !$0.belongsToNode }
            for pod in pods.filter({ !$0.isTerminating }).sorted(by: comesFirst) { decide(pod, on: node) }
            if pods.isEmpty {
                notices.append(
                    Notice(node.name, "Drained", "The node is drained. Only DaemonSets' pods and static pods remain"))
            }
        }
    }

    /// Large pods first, while there is room.
    private func comesFirst(_ left: KubePod, _ right: KubePod) -> Bool {
        func rank(_ pod: KubePod) -> (Int, Double, Double, String) {
            (
                facts.refused.contains(pod.uid) ? 1 : 0, -pod.needs.requests["memory"], -pod.needs.requests["cpu"],
                pod.title
            )
        }
        return rank(left) < rank(right)
    }

    private mutating func decide(_ pod: KubePod, on node: KubeNode) {
        func stay(_ cause: String) {
            notices.append(Notice(node.name, "PodStays", "Pod \(pod.title) stays: \(cause)", isWarning: true))
        }
        if let cause: String = whyBound(pod, to: node) { return stay(cause) }
        // A workload loses one working pod at a time.
        if pod.isReady, let awaited: String = shortfall(of: pod.owner) {
            return notices.append(Notice(node.name, Self.waiting, "Pod \(pod.title) waits until \(awaited)"))
        }
        if pod.isReady, evictions.contains(where: { $0.owner == pod.owner && $0.isReady }) { return }
        let obstacles: [String?] = present.obstacles(for: pod, on: targets)
        guard obstacles.contains(nil) else { return stay(explain(obstacles)) }
        guard zip(obstacles, crowded.obstacles(for: pod, on: targets)).contains(where: { $0 == nil && $1 == nil })
        else {
            return notices.append(
                Notice(node.name, Self.waiting, "Pod \(pod.title) waits until other pods are scheduled"))
        }
        evictions.append(pod)
        reserveRoom(for: pod)
    }

    /// What has to happen before the workload is at full strength. A replacement may never appear, as under a quota.
    private func shortfall(of owner: KubePod.Owner?) -> String? {
        let pods: [KubePod] = workloads[owner] ?? []
        if let unready: KubePod = pods.first(where: { !$0.isReady }) { return "\(unready.name) is ready" }
        guard let owner, let wanted: Int = facts.replicas[owner], pods.count < wanted else { return nil }
        return "its \(owner.kind) has \(wanted) pods again"
    }

    private func whyBound(_ pod: KubePod, to node: KubeNode) -> String? {
        if pod.safeToEvict == false { return "its annotation \(KubePod.safeToEvictKey) is false" }
        if pod.owner == nil { return "it has no controller that would create it again" }
        if node.mark?.isDrain == true, pod.createdAt > node.markedAt ?? .max {
            return "it was placed here despite the cordon, and would come back"
        }
        if let claim: String = pod.claims.first(where: { facts.volumes["\(pod.namespace)/\($0)"]?.isLocal == true }) {
            return "its claim \(claim) is on this node's disk"
        }
        guard pod.safeToEvict != true else { return nil }
        let remedy: String = "To evict it regardless, annotate it with \(KubePod.safeToEvictKey)=true"
        if pod.runsToCompletion { return "it runs to completion, and an eviction would make it fail. \(remedy)" }
        if let volume: String = pod.localVolumes.first { return "it has local data in the volume \(volume). \(remedy)" }
        return pod.needs.unchecked.map { "its placement depends on \($0), which cannot be checked. \(remedy)" }
    }

    private func explain(_ obstacles: [String?]) -> String {
        guard !targets.isEmpty else { return "no other node is healthy and schedulable" }
        let groups: [String] = Dictionary(grouping: zip(targets, obstacles)) { $0.1 ?? "" }.map { cause, nodes in
            "\(nodes.count > 3 ? "\(nodes.count) nodes" : nodes.map(\.0.name).sorted().joined(separator: ", ")): \(cause)"
        }
        return "no healthy node can run it (\(groups.sorted().joined(separator: "; ")))"
    }

    private mutating func reserveRoom(for pod: KubePod) {
        // The volumes of a pod in transit may not have been read, so they do not narrow where it lands.
        for node in targets where pod.needs.selects(node) && pod.needs.untoleratedTaint(of: node) == nil {
            crowded.add(pod, to: node.name)
        }
    }
}
