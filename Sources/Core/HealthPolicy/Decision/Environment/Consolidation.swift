import HealthModel

/// What is done when both nodes of a pair are too hot or have lost mains power.
package enum EnvironmentPlan: String, Codable, Sendable, CaseIterable {
    /// Nothing is moved.
    case stay
    /// Everything runs on one node and the other is powered off, which halves the heat and doubles the time on batteries.
    case consolidate
}

/// Chooses the node that leaves under `EnvironmentPlan.consolidate`, and explains why none does. The idea is ScanCore's
/// (https://github.com/ClusterLabs/anvil). The chosen node goes through the ordinary evacuation and power-off.
struct Consolidation {
    let context: DecisionContext
    /// nil until the plan is due.
    let dueFor: Duration?
    /// Causes for which this node has been powered off, and which have not ended since.
    let answered: [SharedCause]
    let isPoweringOff: Bool

    private var own: Assessment { context.assessment }
    /// This node is bringing the peer's replica up to date.
    private var isSyncSource: Bool { own.replicas.contains { $0.isSource == true } }

    /// nil unless this node leaves.
    func choice(replacing choice: LadderChoice?) -> LadderChoice? {
        plan(choice).flatMap { $0.status.acts ? $0.choice : nil }
    }

    var stoppedByMode: (causes: [Finding], words: String)? {
        guard let (choice, status) = plan(.wanted(by: own)), !status.acts, let peer = choice.consolidatesOn else {
            return nil
        }
        return (choice.causes, "\(peer) is in mode \(status.mode); with both in mode act the plan powers this node off")
    }

    /// Regardless of the peer's mode. A fault of the node's own takes precedence.
    private func plan(_ choice: LadderChoice?) -> (choice: LadderChoice, status: PeerStatement)? {
        guard dueFor != nil, let choice, choice.dangerous.isEmpty, let shared = context.sharedCauses.nilIfEmpty,
            choice.causes.allSatisfy({ !$0.isOwnFault(beside: shared) || $0.rule == ReplicaRules.behind }),
            let peer = context.view.peers.first, let status = context.status(of: peer.name), leaves(for: peer, status)
        else { return nil }
        // A node that an operator powered on again stays on while that cause lasts, even if another joins it.
        let calling = shared.filter(answered.contains).nilIfEmpty ?? shared
        let causes = own.findingsForThePlan.filter { SharedCause.of($0).map(calling.contains) == true }
        // Nothing starts for a receding cause, and an evacuated node passes no gate that would check that.
        if context.held.isEvacuation, !isPoweringOff, causes.allSatisfy({ $0.isReceding == true }) { return nil }
        return (
            LadderChoice(rung: .powerOff, level: .evacuate, causes: causes, consolidatesOn: peer.name),
            status
        )
    }

    /// Both nodes reach the same answer. The one that is about to stop leaves; otherwise the one whose replica is behind, then
    /// the one with less workload, the lower score, the greater name.
    private func leaves(for peer: NodeView, _ status: PeerStatement) -> Bool {
        // These end the plan even for a node that is evacuated already.
        if status.health == .red || status.corrupts == true || status.consolidates != true || isSyncSource {
            return false
        }
        if status.ends == true, !own.endsBySharedCause { return false }
        // The only node with mains power is not powered off for heat, because the peer's battery will run out.
        if status.reports(.mains), !hasLostMains(like: status), !own.stillEndsBySharedCause { return false }

        // A node that has begun continues. One whose value `LastServingNode` relaxed has not begun.
        func hasBegun(_ rung: Rung, _ node: NodeView) -> Bool {
            rung.isEvacuation && (rung != .evacuate || node.hasEvacuationValue)
        }
        if hasBegun(status.rung, peer) { return false }
        if hasBegun(context.held, context.local) { return true }

        guard status.isFitToFence else { return false }
        if own.stillEndsBySharedCause, status.ends != true { return true }
        if own.replicas.contains(where: { $0.isSource == false }) { return true }
        // Without the node that the UPS is cabled to, the other would see neither the battery end nor mains return.
        if let hostsUPS = context.configuration.hostsUPS(on: context.node), status.hostsUPS == !hostsUPS {
            return !hostsUPS
        }
        return (context.workload.count, own.score?.points ?? 0, peer.name)
            < (context.view.workload(on: peer.name).count, status.score ?? 0, context.node)
    }

    /// Where heat made the plan due, the loss has to last as long. An extension counts only if the peer has no better
    /// evidence either.
    private func hasLostMains(like peer: PeerStatement) -> Bool {
        let minimum = own.sharedCauses.contains(.heat) ? context.configuration.consolidateAfter : nil
        return (peer.mainsUnsure == true ? own.findings : own.findingsForThePlan).contains { finding in
            SharedCause.of(finding) == .mains && finding.isReceding != true
                && minimum.map { finding.firstSeen.age(at: context.now) >= $0 } ?? true
        }
    }

    // MARK: - Alarms

    /// One for each cause that a peer reports too, with what is done about it.
    var alarms: [Alarm] {
        own.sharedCauses.compactMap { cause in
            let peers = context.view.peers.filter { context.status(of: $0.name)?.reports(cause) == true }
            guard let peer = peers.first, let status = context.status(of: peer.name) else { return nil }
            let names = ([context.node] + peers.map(\.name)).sorted().joined(separator: " and ")
            return Alarm(
                .environmentShared, subject: cause.rawValue, .critical,
                "On \(names) \(cause.words); the plan is to \(outlook(cause, peer, status))")
        }
    }

    private func outlook(_ cause: SharedCause, _ peer: NodeView, _ status: PeerStatement) -> String {
        guard context.configuration.environmentPlan == .consolidate else {
            return "stay: nothing is moved because of it"
        }
        let node = context.node
        guard context.view.isIntactPair else {
            return "stay, because consolidation needs exactly two nodes, both online and neither in a manual standby"
        }
        guard own.sharedCausesForThePlan.contains(cause) else {
            return
                "stay, because on \(node) only an extension reports it, which never causes a power-off"
        }
        guard status.consolidates == true else {
            return "stay, because environment_plan is \"consolidate\" on \(node) only; set it on both"
        }
        guard status.acts else { return "stay, because the other node is not in mode act" }
        let ends = own.endsBySharedCause
        if ends != (status.ends == true) {
            if own.replicas.contains(where: { $0.isSource == ends }) {
                return "stay, because the node that is about to stop has the only complete copy of the data"
            }
            if (ends ? status.rung : context.held).isEvacuation {
                return "stay for as long as the node that is not about to stop is evacuated"
            }
        }
        let hasBegun = context.held.isEvacuation || status.intent != nil || status.rung.isEvacuation
        if !hasBegun, own.hasOwnFault(beside: context.sharedCauses + [cause], excusing: ReplicaRules.ofCatchingUp) {
            return "stay, because \(node) has a fault of its own"
        }
        // A peer reports that it would fence only once it knows that the cause is shared. One whose replica is behind leaves.
        let isUnfit =
            status.health == .red
            ? !status.rung.isEvacuation : !hasBegun && status.health == .yellow && !status.isFitToFence && !isSyncSource
        if isUnfit, dueFor != nil, !peer.standby {
            return "stay, because the other node is failing or would not power this one off"
        }
        if (context.sharedCauses + [cause]).contains(where: answered.contains) {
            return
                "stay, because \(node) was powered off \(answered.contains(cause) ? "for it " : "")once, and an operator has powered it on again"
        }
        let goal = "run everything on one of them and power the other off"
        if let dueFor, !context.view.isRunningActions, context.isLate(.evacuate, after: dueFor) {
            if status.rung == .evacuate, status.intent == nil, !peer.standby,
                context.view.workload(on: peer.name).isEmpty
            {
                return
                    "stay, because the other node is empty and does not ask to be powered off; run forewarn explain there"
            }
            if !hasBegun {
                return status.reports(.mains) == own.sharedCauses.contains(.mains)
                    ? "\(goal), which is overdue; run forewarn explain on both"
                    : "stay for now: only one of them has mains, and that one is not powered off; run forewarn explain on the other"
            }
        }
        return "\(goal), once it has lasted for \(context.configuration.consolidateAfter.inSeconds)"
    }
}

extension Finding {
    /// A fault of the node itself that none of `shared` explains.
    fileprivate func isOwnFault(beside shared: [SharedCause]) -> Bool {
        severity > .advisory && scope != .environment && !shared.contains { $0.explains(self) }
    }
}

extension Assessment {
    func hasOwnFault(beside shared: [SharedCause], excusing excused: Set<String>) -> Bool {
        findings.contains { $0.confidence == .confirmed && $0.isOwnFault(beside: shared) && !excused.contains($0.rule) }
    }
}
