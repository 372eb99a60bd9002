import HealthModel

/// Which peers this node's fencing tests cover. One agent tests each node, so that the load on a BMC does not grow with the
/// cluster. A second one joins while the first fails, because the fault may be in the tester's own network.
enum FencingDuty {
    static let testersPerNode: Int = 2

    /// Those of `nodes` that may use all of the target's devices, or else some of them.
    static func testers(of target: String, among nodes: [String], in view: ClusterView) -> [String] {
        let bans: [[String]] = view.fencePaths.filter { $0.target == target }.map { $0.bannedHosts ?? [] }
        return nodes.filter { !bans.joined().contains($0) }.nilIfEmpty
            ?? nodes.filter { node in bans.contains { !$0.contains(node) } }
    }

    /// An offline node needs no fencing, and an unclean one is left to the fencer.
    static func targets(
        in view: ClusterView, _ peers: PeerTracker, isReporting: (String) -> Bool, at now: MonotonicInstant
    ) -> [String] {
        guard view.stonithEnabled else { return [] }
        let online: [NodeView] = view.nodes.filter { $0.online && !$0.unclean }
        let agents: [NodeView] = online.filter { $0.name == view.localNode || isReporting($0.name) }
        // A node in standby may only provide a vote, from a network without access to the BMCs.
        let groups: [[String]] = [false, true].map { standby in agents.filter { $0.standby == standby }.map(\.name) }
        return online.map(\.name).filter { target in
            guard view.hasSeveralPeers else { return target != view.localNode }
            return testers(of: target, among: groups.flatMap { NodeRing.successors(of: target, among: $0) }, in: view)
                .prefix(testersPerNode).first {
                    $0 == view.localNode || peers.fresh($0, at: now)?.cannotFence?.contains(target) != true
                } == view.localNode
        }
    }
}
