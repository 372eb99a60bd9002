internal import HealthModel
internal import HealthPolicy

/// Compares the cluster with the plan of a drain that is under way.
struct DrainWatch: Sendable {
    let plan: DrainPlan
    let markID: String
    /// The node was online when the drain began.
    let wasOnline: Bool

    /// What is left in place when the drain times out, and how to go on.
    var afterTimeout: String {
        (plan.guestsFirst.isEmpty
            ? "\(plan.node) stays in standby"
            : "the VMs stay banned from \(plan.node), which is not in standby yet; drain it again to finish")
            + "; to take it back: forewarn undrain \(plan.node)"
    }

    func look(at view: ClusterView) -> DecisionLoop.Sight {
        let node: String = plan.node
        let progress: DrainProgress = DecisionEngine.drainProgress(
            of: node, markID: markID, moves: plan.moves, in: view)
        guard !progress.isGone || !wasOnline else {
            return .lost(
                "\(node) left the cluster while it was drained: Pacemaker switches off a node on which something "
                    + "does not stop (stonith_admin --history \(node)); see forewarn status for what runs where")
        }
        let isFirstStep: Bool = !plan.guestsFirst.isEmpty
        guard isFirstStep ? view.hasDrainBan(on: node) : progress.standing else {
            return .lost("the \(isFirstStep ? "drain" : "standby") of \(node) was lifted by somebody else")
        }
        let remaining: [String] = progress.remaining.filter { !isFirstStep || plan.guestsFirst.contains($0) }
        let missing: [DrainMove] = progress.missing.filter { !isFirstStep || plan.guestsFirst.contains($0.resource) }
        guard view.transition == .idle else { return .waiting(remaining: remaining, missing: missing) }
        if remaining.isEmpty, missing.isEmpty { return .reached(moved: progress.arrived) }
        // Whoever was to take it is gone, and nothing brings it back by itself.
        if view.serving.allSatisfy({ $0.name == node }), !view.nodes.contains(where: \.pending) {
            let names: String = Set(remaining + missing.map(\.resource)).sorted().joined(separator: ", ")
            return .lost(
                "No other node can run anything now, so that \(names) runs nowhere: forewarn undrain \(node) lets it "
                    + "start on \(node) again")
        }
        return .waiting(remaining: remaining, missing: missing)
    }
}
