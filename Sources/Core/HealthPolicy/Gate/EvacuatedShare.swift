package import HealthModel

/// Keeps a bad rule or a hot room from emptying the cluster: at most half of the nodes, rounded up, are evacuated.
package enum EvacuatedShare {
    /// nil in a pair, and for a node that is counted already.
    /// - Parameter uncounted: evacuated nodes that this move may use.
    package static func answer(for source: String, in view: ClusterView, uncounted: [String] = []) -> GateAnswer? {
        guard view.hasSeveralPeers else { return nil }
        let evacuated: [String] = view.nodes.filter {
            $0.hasEvacuationValue || $0.carriesMark || $0.agentStandbyID != nil
        }.map(\.name).filter { !uncounted.contains($0) }
        guard !evacuated.contains(source) else { return nil }
        let limit: Int = (view.nodes.count + 1) / 2
        let evidence: String = "\(evacuated.count) of at most \(limit) nodes are evacuated"
        return evacuated.count < limit
            ? GateAnswer(.evacuatedShare, .yes, evidence)
            : GateAnswer(
                .evacuatedShare, .no,
                "\(evidence) (\(evacuated.commaList)); repair one, or run forewarn drain \(source)")
    }
}
