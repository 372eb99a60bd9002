internal import HealthModel

/// What one run of the health check does to its own node.
struct SlurmPlan: Equatable {
    enum Action: Equatable {
        case drain(reason: String)
        case undrain
    }

    static let nothingToDo: String = "nothing to do"

    private(set) var action: Action?
    /// The `failedAt` for which the node is drained, to be stored. A node that is back in service while that is unchanged
    /// was resumed by a person. It is nil for a new drain, until the node has counted again.
    private(set) var record: Int64?
    private(set) var outcome: String = nothingToDo

    /// - Parameter verdict: not expired.
    init(_ verdict: NodeVerdict, node: SlurmNode, among nodes: [SlurmNode], budget: DrainBudget, drainedFor: Int64?) {
        record = drainedFor
        switch verdict.state {
        case .unknown: outcome = "nothing is changed"
        case .healthy, .degraded:
            record = nil
            guard node.isDrainedByForewarn else { return }
            (action, outcome) =
                node.isTakenOut ? (nil, "the node is down or reboots; resume it yourself") : (.undrain, "undrained")
        case .recovering where node.isDrainedByForewarn: outcome = "the node stays drained"
        // A resume during the dwell says that the node is repaired, so it does not cover another failure.
        case .recovering: record = nil
        case .evacuate where node.isDrainedByForewarn:
            if drainedFor == nil, !node.isTakenOut, Self.exceeds(budget, nodes) {
                (action, outcome) = (.undrain, "not drained: other nodes were drained at the same time")
            } else {
                (record, outcome) = (verdict.failedAt, "drained; running jobs continue")
            }
        case .evacuate:
            if let obstacle: String = Self.obstacle(verdict, node, nodes, budget, drainedFor) {
                outcome = "not drained: \(obstacle)"
                return
            }
            // scontrol removes quotation marks from the ends.
            let part: String = (verdict.causes.first?.part ?? "hardware").filter { $0 != "\"" }
            (action, record, outcome) = (.drain(reason: SlurmNode.ownPrefix + part), nil, "drained")
        }
    }

    private static func exceeds(_ budget: DrainBudget, _ nodes: [SlurmNode], adding more: Int = 0) -> Bool {
        nodes.count(where: \.isDrainedByForewarn) + more > budget.limit(among: nodes.count)
    }

    private static func obstacle(
        _ verdict: NodeVerdict, _ node: SlurmNode, _ nodes: [SlurmNode], _ budget: DrainBudget, _ drainedFor: Int64?
    ) -> String? {
        // A drain would overwrite that reason.
        if node.states.contains("drain") || node.isTakenOut {
            return "the node is already out of service (\(node.reason ?? "no reason given"))"
        }
        if drainedFor != nil, drainedFor == verdict.failedAt { return "a person resumed the node during this incident" }
        if let block: NodeVerdict.Block = verdict.blockedBy { return block.explanation }
        return exceeds(budget, nodes, adding: 1)
            ? "the limit on drained nodes, \(budget.limit(among: nodes.count)), is reached (MAX_DRAINED in /etc/default/forewarn-slurm)"
            : nil
    }
}
