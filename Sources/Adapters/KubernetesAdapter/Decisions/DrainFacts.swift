/// What is known for one round of evictions, and which pods may move wherever there is room.
struct DrainFacts {
    var nodes: [KubeNode]
    var draining: [KubeNode]
    var pods: [KubePod]
    /// Those of the pods on the draining nodes, by `namespace/claim`.
    var volumes: [String: KubeVolume] = [:]
    var budgets: [DisruptionBudget] = []
    var owners: [KubePod.Owner: OwnerSpec] = [:]
    /// Evicted pods whose replacements do not exist yet.
    var awaited: [KubePod] = []
    /// By UID, pods that are not to be evicted in this round, and keep no room from the others.
    var heldBack: Set<String> = []
    /// Where a `hostPath` holds nothing that has to last.
    var hostPathNamespaces: Set<String> = []

    /// With those that are stopping.
    func pods(on node: KubeNode) -> [KubePod] { pods.filter { $0.node == node.name && !$0.belongsToNode } }

    var movable: [KubePod] {
        draining.flatMap { node in pods(on: node).filter { !$0.isTerminating && whyBound($0, to: node) == nil } }
    }

    func whyBound(_ pod: KubePod, to node: KubeNode) -> String? {
        if pod.safeToEvict == false { return "its annotation \(KubePod.safeToEvictKey) is false" }
        if let cause: String = pod.tie(among: volumes) { return cause }
        // Times are whole seconds, and the scheduler may not have seen the cordon at once.
        let ignoresCordon: Bool = pod.isPinned || Taint.draining.isTolerated(by: pod.needs.tolerations)
        if node.mark?.isDrain == true, let start: Int64 = node.markedAt,
            pod.createdAt >= start + (ignoresCordon ? 0 : 5)
        {
            return "it was placed here despite the cordon, and would come back"
        }
        guard pod.safeToEvict != true, !pod.isVirtualMachine else { return nil }
        let remedy: String = "To evict it regardless, annotate it with \(KubePod.safeToEvictKey)=true"
        if pod.runsToCompletion { return "it runs to completion, and an eviction would make it fail. \(remedy)" }
        if let volume: String = pod.localVolumes.first, !hostPathNamespaces.contains(pod.namespace) {
            return "it has local data in the volume \(volume). \(remedy)"
        }
        return pod.needs.hasResourceClaim ? "its ResourceClaim may not be available elsewhere. \(remedy)" : nil
    }
}
