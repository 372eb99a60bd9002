import HealthModel

/// Ends a standby that this agent set. No gate has approved what would come back, so the standby ends only if nothing moves,
/// or if something that runs nowhere would start here.
struct OwnedStandby {
    enum Phase {
        /// The workload is leaving.
        case emptying
        /// The workload has left, and would return until the health value is published.
        case awaitingValue
        case awaitingPowerOff
        case obsolete
    }

    let phase: Phase
    private let id: String
    private let context: DecisionContext

    /// nil unless this node is in a standby of its agent's.
    init?(_ context: DecisionContext, powerOffID: String?, evacuationID: String?) {
        guard let id = context.local.agentStandbyID else { return nil }
        (self.id, self.context) = (id, context)
        phase =
            switch id {
            case powerOffID: .awaitingPowerOff
            case evacuationID where context.view.hasServingPeer:
                context.view.transition == .idle && context.workload.isEmpty ? .awaitingValue : .emptying
            default: .obsolete
            }
    }

    /// The step that ends the standby, or what prevents that; nil while the standby is needed.
    func lift() -> Proposal? {
        guard phase == .obsolete || phase == .awaitingValue else { return nil }
        // A service that restarts on the peer is stopped for a moment, and would come back here.
        guard context.view.transition == .idle || !context.view.hasServingPeer else {
            return Proposal().raising(
                .standbyKept,
                if: !context.view.isRunningActions && context.isLate(.standby, after: context.transitionAge),
                "\(context.node) stays in standby and takes over nothing, because the DC has been busy for "
                    + "\(context.transitionAge.inMinutes); crm_mon -rfj shows what hangs or is stopped")
        }
        switch context.preview(.unstandby(node: context.node)) {
        case .needed(let request): return .preview(request, "Simulating the end of the standby")
        case .failed(let message): return liftWithoutPreview(message)
        case .ready(let preview):
            if preview.revived(on: context.node).isEmpty {
                if phase == .awaitingValue { return nil }
                if let obstacle = obstacle(preview) { return obstacle }
            }
            return lift("The automatic standby is no longer needed")
        }
    }

    private func lift(_ reason: String) -> Proposal {
        context.act(.liftStandby(node: context.node, markID: id), reason)
    }

    private func keep(_ why: String) -> Proposal { .wait("The automatic standby is not lifted: \(why)") }

    private func obstacle(_ preview: PlacementPreview) -> Proposal? {
        let (node, view) = (context.node, context.view)
        // The preview does not move what is in maintenance or unmanaged, but that would return as soon as it is managed again.
        let elsewhere = view.workloadOfPeers
        let maintenance = [context.keeper.notInMaintenance()]
        if !maintenance.isOpen, !elsewhere.isEmpty {
            return keep(maintenance.closedInWords).raising(
                .standbyKept,
                "\(node) stays in standby until the maintenance has ended: its return cannot be simulated before")
        }
        let stays = "\(node) stays in standby, and serves only when no other node does"
        let override = "to end it anyway: crm_standby -N \(node) -D"
        let moved =
            preview.leaving.first { $0.isWorkload && $0.node != nil && $0.node != node }?.resource
            ?? elsewhere.first { !$0.managed && view.location(binding: $0.id, to: node) != nil }?.id
        if let moved {
            let cause: String =
                switch view.location(binding: moved, to: node)?.id {
                // crm_resource --move leaves such names behind. Any other location is deliberate.
                case let id? where id.hasPrefix("cli-"):
                    "\(id) would bring \(moved) back; remove it with crm_resource --clear -r \(moved)"
                case let id?:
                    "\(id) would bring \(moved) back; with a score below INFINITY a node's health would decide"
                case nil: "its scores would bring \(moved) back (crm_simulate -Ls); \(override)"
                }
            return keep("\(moved) would move").raising(.standbyKept, "\(stays): \(cause)")
        }
        guard let restarted = preview.restarts?.commaList else { return nil }
        return keep("\(restarted) would be restarted in place").raising(
            .standbyKept,
            "\(stays): ending that would restart \(restarted) (clones without interleave=true do that); \(override)")
    }

    /// Nothing can move while nothing runs, and the last node has to serve (I1).
    private func liftWithoutPreview(_ failure: String) -> Proposal {
        let (node, view) = (context.node, context.view)
        let stopped = view.resources.filter { $0.isWorkload && $0.nodes.isEmpty && $0.isOff != true }.map(\.id)
        if view.isAlone || !stopped.isEmpty && view.nothingRunsElsewhere {
            return lift("Nothing runs on another node, so the automatic standby is lifted without a simulation")
        }
        return keep(failure).raisingSimulationFailure("\(node) stays in standby", failure).raising(
            .serviceDown, subject: node, if: !stopped.isEmpty,
            "\(stopped.commaList) runs nowhere, and may need \(node); to end its standby, even if other resources move: "
                + "crm_standby -N \(node) -D")
    }
}
