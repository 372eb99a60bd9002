import HealthModel

/// What the other nodes run or could run, by the cluster's word alone.
extension DecisionEngine {
    /// Another node is there that may run something.
    static func isServed(without node: String, in view: ClusterView) -> Bool {
        view.nodes.contains { other in
            other.name != node && other.online && !other.unclean && !other.standby && !other.pending
                && !other.shutdown
        }
    }

    /// No other node runs a workload or may run one, so that nothing that makes this node more welcome can move anything.
    static func isAlone(in view: ClusterView) -> Bool {
        !isServed(without: view.localNode, in: view) && nothingRunsElsewhere(in: view)
    }

    /// A node that is about to be fenced may still run it all, and so may one in standby while it is in maintenance.
    static func nothingRunsElsewhere(in view: ClusterView) -> Bool {
        workloadOfPeers(in: view).isEmpty && !view.peers.contains(where: \.unclean)
    }

    static func workloadOfPeers(in view: ClusterView) -> [ResourceView] {
        view.peers.flatMap { workload(on: $0.name, in: view) }
    }
}
