internal import HealthModel

/// What one run of the health check does to its own node. Nothing is stored: a node that is back in service during its
/// incident is drained again.
struct SlurmPlan: Equatable {
    enum Action: Equatable {
        case drain(reason: String)
        case undrain
    }

    static let nothingToDo: String = "nothing to do"

    private(set) var action: Action?
    private(set) var outcome: String = nothingToDo

    /// Whether the node is to take no new job. An incident also lasts while health is unknown, as just after a reboot.
    static func keepsOut(_ verdict: NodeVerdict) -> Bool { verdict.state == .evacuate || verdict.failedAt != nil }

    /// - Parameters:
    ///   - verdict: not expired.
    ///   - isNewDrain: this run has drained the node, and has to count again.
    ///   - all: reads every node. It is called only to count.
    init(
        _ verdict: NodeVerdict, node: SlurmNode, budget: DrainBudget, isNewDrain: Bool = false,
        all: () async throws -> [SlurmNode]
    ) async rethrows {
        guard Self.keepsOut(verdict) else {
            if verdict.state == .unknown {
                outcome = "nothing is changed"
            } else if node.isDrainedByForewarn {
                (action, outcome) =
                    node.isTakenOut ? (nil, "the node is down or reboots; resume it yourself") : (.undrain, "undrained")
            }
            return
        }
        // The limits are for causes that nodes share, and no such cause corrupts data.
        let isLimited: Bool = !verdict.corruptsData
        if node.isDrainedByForewarn {
            outcome = verdict.state == .evacuate ? "drained; running jobs continue" : "the node stays drained"
            if isNewDrain, isLimited, !node.isTakenOut, Self.shortage(node, try await all(), budget) != nil {
                (action, outcome) = (.undrain, "not drained: other nodes were drained at the same time")
            }
        } else if node.states.contains("drain") || node.isTakenOut {
            // A drain would overwrite that reason.
            outcome = "not drained: the node is already out of service (\(node.reason ?? "no reason given"))"
        } else if verdict.blockedBy == .hold {
            outcome = "not drained: \(NodeVerdict.Block.hold.explanation)"
        } else if isLimited, let shortage: String = Self.shortage(node, try await all(), budget) {
            outcome = "not drained: \(shortage)"
        } else if verdict.blockedBy == .mode {
            outcome = "the node would be drained, but \(NodeVerdict.Block.mode.explanation)"
        } else {
            // A drain harms no job, so it need not wait for the other probes. scontrol removes quotation marks from the ends.
            let part: String = (verdict.causes.first?.part ?? "hardware").filter { $0 != "\"" }
            (action, outcome) = (.drain(reason: SlurmNode.ownPrefix + part), "drained")
        }
    }

    /// Why one of the node's partitions cannot spare it.
    private static func shortage(_ node: SlurmNode, _ nodes: [SlurmNode], _ budget: DrainBudget) -> String? {
        for partition in node.partitions {
            let others: [SlurmNode] = nodes.filter { $0.name != node.name && $0.partitions.contains(partition) }
            let limit: Int = budget.limit(among: others.count + 1)
            if others.count(where: \.isDrainedByForewarn) >= limit {
                return
                    "the limit on drained nodes in the partition \(partition), \(limit), is reached (MAX_DRAINED in /etc/default/forewarn-slurm)"
            }
            if !others.contains(where: \.takesJobs) {
                return "it is the last node in service of the partition \(partition)"
            }
        }
        return nil
    }
}
