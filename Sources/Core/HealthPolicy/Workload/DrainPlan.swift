package import HealthModel

/// What `forewarn drain NODE` would do, and whether it may: the same value is printed by `--dry-run` and carried out
/// without it (I9).
package struct DrainPlan: Codable, Equatable, Sendable {
    package var node: String
    package var gate: [GateAnswer]
    /// What happens to each workload that is affected.
    package var moves: [DrainMove]
    /// Clone instances and fence devices that stop with the standby.
    package var stops: [Placement]
    /// nil if the gate is shut or if there is nothing to do.
    package var action: Action?
    /// One sentence.
    package var verdict: String
    package var allowed: Bool
    /// Of an earlier drain that the node is still in: there is nothing to do but to watch it.
    package var standing: StandbyMark?
    /// Guests that `action` migrates before the standby. The drain is planned again once they have left.
    package var guestsFirst: [String] = []

    /// Removes the ban of that first step; due once the standby is set, and with an undrain.
    package func cleanup(in view: ClusterView) -> Action? {
        guard allowed, guestsFirst.isEmpty, view.hasDrainBan(on: node) else { return nil }
        return Action(.banGuests(node: node, guests: []), reason: "the guests of \(node) need no ban any more")
    }
}

package struct DrainMove: Codable, Equatable, Sendable {
    package var resource: String
    package var role: String
    package var from: String
    package var to: String
    /// nil where no simulation says how it moves.
    package var method: MoveMethod?
}

/// How far a drain is.
package struct DrainProgress: Codable, Equatable, Sendable {
    package var node: String
    /// In standby with this drain's mark.
    package var standing: Bool
    /// Offline, or about to be fenced.
    package var isGone: Bool
    package var remaining: [String]
    /// Of the planned moves, with the node that the resource runs on now.
    package var arrived: [DrainMove]
    /// Of the planned moves: what is not active on another node in its role yet.
    package var missing: [DrainMove]
    /// Nothing is left on the node, and everything that left it runs elsewhere.
    package var complete: Bool
}

/// Plans the drains and undrains that an operator asks for.
enum DrainPlanner {
    /// The plan for putting `node` in standby at a person's wish.
    /// - Parameter preview: of `.standby(node:)`, nil if it could not be made.
    static func drain(
        _ node: String, mark: StandbyMark, _ input: DecisionInput, _ facts: GateFacts, preview: PreviewKnowledge?,
        options: DrainOptions
    ) -> DrainPlan {
        var plan = DrainPlan(node: node, gate: [], moves: [], stops: [], action: nil, verdict: "", allowed: false)
        if let defect = options.defect {
            plan.verdict = defect
            return plan
        }
        guard case .view(let view) = input.cluster else {
            plan.verdict = input.cluster.whyUnusable
            plan.gate = [GateAnswer(.clusterReachable, .unknown, "the cluster was not read")]
            return plan
        }
        guard let target = view.node(named: node) else {
            plan.verdict = view.lacks(node)
            plan.gate = [GateAnswer(.clusterReachable, .no, plan.verdict)]
            return plan
        }
        if let joining = Self.joining(target) {
            (plan.gate, plan.verdict) = ([joining], joining.evidence)
            return plan
        }
        if target.crash?.state == .restarting {
            plan.verdict =
                "restart_after_crash is returning \(node) to service. To keep it drained, run forewarn hold and try again "
                + "once it has booted"
            return plan
        }
        if target.standby {
            if let mark = target.standbyMark, mark.owner != StandbyMark.agentOwner {
                plan.allowed = true
                plan.standing = mark
                // What was to move by then is not known any more. Where no node can run anything, what runs nowhere has not arrived;
                // elsewhere it may be stopped on purpose.
                let left =
                    view.resources.filter { $0.isWorkload && $0.nodes.contains(node) }
                    + (view.serving.isEmpty ? view.unserved : [])
                plan.moves = left.map {
                    DrainMove(
                        resource: $0.id, role: $0.role == "Promoted" ? $0.role : "Started", from: node,
                        to: "another node")
                }
            }
            plan.verdict =
                target.standbyMark.map { "\(node) is in standby already: set by \($0.displayName), \($0.reason)" }
                ?? "\(node) is in standby already, set outside Forewarn"
            return plan
        }
        let keeper = options.targets(facts.keeper(input, view, source: node)).keeper
        plan.gate = [
            keeper.clusterReachable(), keeper.quorate(), keeper.notInMaintenance(), keeper.noTransition(),
            keeper.peerOnline(), keeper.peerAgentFresh(), keeper.peerWell(), keeper.replicaInSync(),
            keeper.replicationLinkHealthy(),
            keeper.fencePathProved(to: node), keeper.noHold(),
        ]
        if let stall: GateAnswer = keeper.storageResponds() { plan.gate.append(stall) }
        switch preview {
        case nil: plan.gate.append(GateAnswer(.everythingMoves, .unknown, "not simulated"))
        case .failed(_, _, let message): plan.gate.append(GateAnswer(.everythingMoves, .unknown, message))
        case .preview(let preview):
            let check = PlacementCheck(preview, keeper)
            plan.gate += check.answers(tolerating: options.allowsStops ? .stops : .nothing)
            plan.moves = check.plan.own + check.plan.others
            plan.moves += check.plan.restartedInPlace.filter { $0.from != node }.map {
                DrainMove(resource: $0.resource, role: $0.role, from: $0.from, to: $0.to, method: .restart)
            }
            plan.guestsFirst = preview.guestsFirst ?? []
            plan.stops = preview.leaving.filter { !$0.isWorkload && $0.node == node }
        }
        let skipped = plan.gate.filter { options.skips($0, keeper) }
        plan.gate = plan.gate.map {
            skipped.contains($0) ? GateAnswer($0.question, .yes, "SKIPPED by the operator: \($0.evidence)") : $0
        }
        let stopping = plan.moves.filter { $0.method == .stops }.map(\.resource).joined(separator: ", ")
        guard plan.gate.isOpen else {
            plan.verdict = plan.gate.closedInWords
            if plan.gate.closed.map(\.question) == [.fencePathProved] {
                plan.verdict +=
                    ". To drain it anyway (to repair its BMC, for example), add --skip-check fence-path-proved; if a resource "
                    + "then fails to stop, the node cannot be fenced"
            } else if plan.gate.closed.map(\.question) == [.peerBetter], options.skippedChecks.isEmpty,
                let unread = keeper.targets.first(where: { $0.scoreWithoutBMC != nil })
            {
                plan.verdict +=
                    ". Run forewarn bmc reset on \(unread.node), or add --skip-check peer-better to drain to it anyway"
            } else if plan.gate.closed.map(\.question) == [.peerBetter], DrainOptions.mayBeAccepted(keeper) {
                plan.verdict += ". To drain it anyway, add --skip-check peer-better"
            } else if plan.gate.closed.first?.question == .replicaInSync, plan.gate.closed.first?.verdict == .unknown {
                plan.verdict +=
                    ". Once you have checked the replica yourself, add --skip-check replica-in-sync; writes that it lacks are lost"
            } else if plan.gate.closed.map(\.question) == [.everythingMoves], !stopping.isEmpty, !options.allowsStops {
                plan.verdict += ". To stop \(stopping) until the undrain, add --allow-stop"
            }
            return plan
        }
        plan.allowed = true
        let accepted =
            (stopping.isEmpty ? "" : "; stops: \(stopping)")
            + (skipped.isEmpty ? "" : "; skipped \(skipped.closedInWords)")
        let count = plan.moves.count { $0.from == node && $0.method != .stops }
        plan.verdict = "\(count) resource(s) move away from \(node), then it is in standby until undrained\(accepted)"
        if !plan.guestsFirst.isEmpty { plan.verdict += "; migrated first: \(plan.guestsFirst.joined(separator: ", "))" }
        plan.action = Action(
            plan.guestsFirst.isEmpty
                ? .standby(node: node, mark: mark) : .banGuests(node: node, guests: plan.guestsFirst),
            reason: "drain by \(mark.displayName): \(mark.reason)\(accepted)")
        return plan
    }

    /// The plan for taking a drain back. Only a standby with a person's mark is lifted; one without a mark is somebody
    /// else's, and the agent's own has a cause that only `clear` lifts (I6).
    ///
    /// - Parameters:
    ///   - person: whose wish it is, for the journal; whoever may drain may take back another's drain.
    ///   - preview: of `.unstandby(node:)`: what a constraint draws back moves, and is said beforehand. One that failed
    ///     refuses; nil if there is none to make.
    static func undrain(
        _ node: String, by person: String?, _ input: DecisionInput, preview: PreviewKnowledge?
    ) -> DrainPlan {
        let reason = person.map { "undrain by \($0)" } ?? "undrain"
        var plan = DrainPlan(node: node, gate: [], moves: [], stops: [], action: nil, verdict: "", allowed: false)
        guard case .view(let view) = input.cluster else {
            plan.verdict = input.cluster.whyUnusable
            return plan
        }
        guard let target = view.node(named: node) else {
            plan.verdict = view.lacks(node)
            return plan
        }
        if let joining = Self.joining(target) {
            (plan.gate, plan.verdict) = ([joining], joining.evidence)
            return plan
        }
        guard target.standby else {
            plan.allowed = true
            plan.verdict =
                "\(node) is not in standby; "
                + (view.hasDrainBan(on: node) ? "the ban of its unfinished drain is removed" : "nothing to do")
            if let mark = target.standbyMark, mark.owner != StandbyMark.agentOwner {
                plan.verdict =
                    "\(node) is not in standby; the mark that \(mark.displayName) left (\(mark.reason)) is removed"
                plan.action = Action(.liftStandby(node: node, markID: mark.id), reason: reason)
            }
            return plan
        }
        guard let mark = target.standbyMark else {
            plan.verdict =
                "The standby of \(node) was not set by forewarn; lift it with the tool that set it "
                + "(crm_standby -N \(node) -D)"
            return plan
        }
        guard mark.owner != StandbyMark.agentOwner else {
            plan.verdict =
                "\(node) is in standby because of its hardware (\(mark.reason)); "
                + "repair it and run forewarn clear \(node)"
            return plan
        }
        plan.allowed = true
        plan.verdict = "The standby of \(node), set by \(mark.displayName) (\(mark.reason)), is lifted"
        switch preview {
        case nil: break
        case .failed(_, _, let message):
            // Nothing moves that was not told beforehand.
            plan.gate = [GateAnswer(.everythingMoves, .unknown, message)]
            plan.allowed = false
            plan.verdict =
                "\(node) stays in standby: the undrain could not be simulated: \(message) "
                + "To lift it anyway: crm_standby -N \(node) -D"
            return plan
        case .preview(let preview):
            plan.moves = WorkloadPlan(preview, source: node).others
            if !plan.moves.isEmpty {
                let names = plan.moves.map { "\($0.resource) (to \($0.to))" }.joined(separator: ", ")
                plan.verdict += ", and the cluster's constraints move: \(names)"
            }
            if let restarts = preview.restarts {
                plan.verdict += ", and these restart in place: \(restarts.joined(separator: ", "))"
            }
        }
        plan.action = Action(.liftStandby(node: node, markID: mark.id), reason: reason)
        return plan
    }

    /// Pacemaker says of a node that joins that it is in standby, whatever it will be in a moment.
    private static func joining(_ node: NodeView) -> GateAnswer? {
        guard node.pending, node.standbyMark == nil else { return nil }
        return GateAnswer(
            .peerOnline, .unknown,
            "\(node.name) has not joined the cluster yet: it is starting, or Pacemaker does not run on it")
    }

    static func progress(
        of node: String, markID: String, moves: [DrainMove], in view: ClusterView
    ) -> DrainProgress {
        let target = view.node(named: node)
        let standing = target?.standby == true && target?.standbyMark?.id == markID
        let remaining = view.workload(on: node).map(\.id)
        var arrived: [DrainMove] = []
        var missing: [DrainMove] = []
        for move in moves where move.method != .stops {
            let running = view.resources.first { resource in
                (resource.id == move.resource
                    || move.role == "Promoted"
                        && resource.id.prefix { $0 != ":" } == move.resource.prefix { $0 != ":" })
                    && resource.role == move.role && !resource.failed
                    && resource.nodes.contains { $0 != node }
            }
            if let place = running?.nodes.first(where: { $0 != node }) {
                arrived.append(DrainMove(resource: move.resource, role: move.role, from: move.from, to: place))
            } else {
                missing.append(move)
            }
        }
        return DrainProgress(
            node: node, standing: standing, isGone: target.map { !$0.online || $0.unclean } ?? true,
            remaining: remaining, arrived: arrived, missing: missing,
            complete: standing && remaining.isEmpty && missing.isEmpty)
    }
}

extension ClusterView {
    /// One sentence about a name that is no node's.
    package func lacks(_ node: String) -> String {
        "There is no node \(node) in this cluster; it has \(nodes.map(\.name).sorted().joined(separator: ", "))"
    }
}
