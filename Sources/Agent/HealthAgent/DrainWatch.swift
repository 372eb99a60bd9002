internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// Compares the cluster with the plan of a drain or undrain that is under way.
struct DrainWatch: Sendable {
    enum Progress {
        case reached([DrainMove], ClusterView)
        /// The guests that had to leave first have left, and the drain is planned again.
        case guestsMoved([DrainMove])
        /// The text is nil if it was reported a moment ago.
        case waiting(String?, remaining: [String] = [], arrived: [DrainMove] = [])
        case failed(String)
        /// A database has no primary until the node is back in service.
        case stranded(String)
    }

    /// Unchanged progress is repeated this often, so that the client knows that the daemon is alive.
    private static let repeatInterval: Duration = .seconds(5)

    private let plan: DrainPlan
    /// nil for an undrain.
    private let markID: String?
    /// The node was online when the drain began.
    private let wasOnline: Bool
    private var wait: OrderWait
    private var reported: (text: String, at: MonotonicInstant)?

    init(_ plan: DrainPlan, markID: String?, wasOnline: Bool, wait: OrderWait) {
        self.plan = plan
        self.markID = markID
        self.wasOnline = wasOnline
        self.wait = wait
    }

    mutating func check(_ cluster: ClusterTracker, at now: MonotonicInstant) -> Progress {
        let progress: Progress =
            cluster.view.map { view in markID.map { drained(view, $0) } ?? undrained(view) }
            ?? .waiting(cluster.alarm?.message)
        let isOver: Bool = wait.isOver(at: now, cluster.lastView)
        switch progress {
        case .guestsMoved where isOver && wait.isFixed: return timedOut("only the VMs have moved")
        case .waiting(let text?, let remaining, let arrived):
            let actions: String = OrderWait.slowActions(in: cluster.view, at: now)
            if isOver { return timedOut(text + actions) }
            if let reported, reported.text == text, reported.at.age(at: now) < Self.repeatInterval {
                return .waiting(nil)
            }
            reported = (text, now)
            return .waiting(text + actions, remaining: remaining, arrived: arrived)
        default: return progress
        }
    }

    private func timedOut(_ state: String) -> Progress {
        let left: String =
            plan.guestsFirst.isEmpty
            ? "\(plan.node) stays in standby"
            : "the VMs stay banned from \(plan.node), which is not in standby yet; drain it again to finish"
        let remedy: String =
            markID == nil ? "the standby is not restored" : "\(left). To undo: forewarn undrain \(plan.node)"
        return .failed("Not finished within \(wait.limit): \(state); \(remedy)")
    }

    private func undrained(_ view: ClusterView) -> Progress {
        guard let node = view.node(named: plan.node) else {
            return .failed("the cluster does not know \(plan.node) any more")
        }
        guard node.standby || view.transition != .idle else { return .reached([], view) }
        if node.pending { return .waiting("\(node.name) has not joined the cluster yet") }
        // Mark and standby come from different commands and can disagree for a moment, so this is no failure.
        if node.standby, node.standbyMark == nil {
            return .waiting(
                "\(node.name) is still in standby, set outside Forewarn (crm_standby -N \(node.name) -G, with -l reboot too)"
            )
        }
        return .waiting(OrderWait.words(remaining: [], missing: [], view))
    }

    private func drained(_ view: ClusterView, _ markID: String) -> Progress {
        let node: String = plan.node
        let progress: DrainProgress = DecisionEngine.drainProgress(
            of: node, markID: markID, moves: plan.moves, in: view)
        guard !progress.isGone || !wasOnline else {
            return .failed(
                "\(node) left the cluster while it was drained: Pacemaker fences a node on which a resource "
                    + "fails to stop (stonith_admin --history \(node)); see forewarn status for what runs where")
        }
        let isFirstStep: Bool = !plan.guestsFirst.isEmpty
        guard isFirstStep ? view.hasDrainBan(on: node) : progress.standing else {
            return .failed("the \(isFirstStep ? "drain" : "standby") of \(node) was lifted by somebody else")
        }
        let remaining: [String] = progress.remaining.filter { !isFirstStep || plan.guestsFirst.contains($0) }
        let missing: [DrainMove] = progress.missing.filter { !isFirstStep || plan.guestsFirst.contains($0.resource) }
        let waiting: Progress = .waiting(
            OrderWait.words(remaining: remaining, missing: missing, view), remaining: remaining,
            arrived: progress.arrived)
        guard view.transition == .idle else { return waiting }
        if remaining.isEmpty, missing.isEmpty {
            return isFirstStep ? .guestsMoved(progress.arrived) : .reached(progress.arrived, view)
        }
        let clones: [String] = view.resources.filter { resource in
            missing.contains { $0.resource == resource.id && $0.role != "Started" }
        }.compactMap(\.clone)
        if let outage = view.faults?.first(where: {
            $0.code == .resource && $0.awaits == node && clones.contains($0.subject)
        }) {
            return .stranded("\(outage.subject) was not moved, because its replica lacks the last writes of \(node)")
        }
        // Whoever was to take it is gone, and nothing brings it back by itself.
        if view.serving.allSatisfy({ $0.name == node }), !view.nodes.contains(where: \.pending) {
            let names: String = Set(remaining + missing.map(\.resource)).sorted().joined(separator: ", ")
            return .failed(
                "No other node is available, so \(names) is not running. Run forewarn undrain \(node) to start it there."
            )
        }
        return waiting
    }
}
