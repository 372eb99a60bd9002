internal import HealthModel

/// What one run of the health check does to its own node.
struct SlurmPlan: Equatable {
    enum Action: Equatable {
        case drain(reason: String)
        case undrain
    }

    static let nothingToDo: String = "nothing to do"

    private(set) var action: Action?
    /// The incident for which the node was drained, as it is to be stored once the action has succeeded. A node that is
    /// back in service during that incident was resumed by a person.
    private(set) var incident: String?
    private(set) var outcome: String = nothingToDo

    /// - Parameter verdict: not expired.
    init(_ verdict: NodeVerdict, node: SlurmNode, among nodes: [SlurmNode], budget: DrainBudget, drainedFor: String?) {
        incident = drainedFor
        switch verdict.state {
        case .unknown: outcome = "nothing is changed"
        case .healthy, .degraded:
            incident = nil
            guard node.isDrainedByForewarn else { return }
            (action, outcome) =
                node.isTakenOut ? (nil, "the node is down or reboots; resume it yourself") : (.undrain, "undrained")
        case .recovering where node.isDrainedByForewarn: outcome = "the node stays drained"
        // A resume during the dwell says that the node is repaired, so it does not cover another failure.
        case .recovering: incident = nil
        case .evacuate where node.isDrainedByForewarn:
            (incident, outcome) = (verdict.incident, "the node stays drained")
        case .evacuate:
            if let obstacle: String = Self.obstacle(verdict, node, nodes, budget, drainedFor) {
                outcome = "not drained: \(obstacle)"
                return
            }
            // scontrol removes quotation marks from the ends.
            let part: String = (verdict.causes.first?.part ?? "hardware").filter { $0 != "\"" }
            (action, incident) = (.drain(reason: SlurmNode.ownPrefix + part), verdict.incident)
            outcome = "drained; running jobs continue"
        }
    }

    static func exceeds(_ budget: DrainBudget, _ nodes: [SlurmNode], adding more: Int = 0) -> Bool {
        nodes.count(where: \.isDrainedByForewarn) + more > budget.limit(among: nodes.count)
    }

    private static func obstacle(
        _ verdict: NodeVerdict, _ node: SlurmNode, _ nodes: [SlurmNode], _ budget: DrainBudget, _ drainedFor: String?
    ) -> String? {
        // A drain would overwrite that reason.
        if node.states.contains("drain") || node.isTakenOut {
            return "the node is already out of service (\(node.reason ?? "no reason given"))"
        }
        if drainedFor != nil, drainedFor == verdict.incident { return "a person resumed the node during this incident" }
        if let block: NodeVerdict.Block = verdict.blockedBy { return block.explanation }
        return exceeds(budget, nodes, adding: 1)
            ? "the limit on drained nodes, \(budget.limit(among: nodes.count)), is reached (--max-drained)" : nil
    }
}
