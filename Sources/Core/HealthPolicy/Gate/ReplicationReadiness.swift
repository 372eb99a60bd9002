package import HealthModel

/// The gate's replication check for `forewarn doctor`, from the resource agents' attributes alone.
package enum ReplicationReadiness {
    /// - Parameter afterLinkLoss: as if the source had lost a service link that replication may share.
    /// - Returns: nil for a resource whose data is on another replicated resource.
    package static func of(
        _ resource: ReplicatedResource, on target: NodeView, at now: MonotonicInstant, afterLinkLoss: Bool = false
    ) -> (verdict: GateAnswer.Verdict, evidence: String)? {
        guard !resource.liesOnAnother else { return nil }
        guard let judge = ReplicaJudge.judge(for: resource) else {
            return (.unknown, "its resource agent does not report the state of replication")
        }
        let result = judge.judge(
            ReplicaQuestion(
                resource: resource, target: target.name, isAway: true, attributes: target.attributes, replicas: [],
                now: now, mayBeCutOff: afterLinkLoss))
        return (result.verdict, result.evidence)
    }
}
