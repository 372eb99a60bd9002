import HealthModel

/// The end of a standby that this agent has set. It is a move like any other if something comes back because of it, and no gate
/// has seen that one: so it waits until it is known to move nothing, or until something runs nowhere.
extension DecisionEngine {
    /// A standby that we set and that no longer has a cause is lifted, if nothing moves because of it, or something that is
    /// stopped everywhere then starts here: the rest of its group comes along.
    mutating func liftOwnStandby(
        _ local: NodeView, _ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision
    ) -> Bool {
        guard local.standby, let mark = local.standbyMark, mark.owner == Self.markOwner, !needsStandby(local, view)
        else { return false }
        // A service that is restarted in place on the peer is stopped for a moment, and would come back here.
        guard view.transition == .idle || !Self.isServed(without: view.localNode, in: view) else {
            if let age = busySince?.age(at: input.now), isLate(.standby, after: age) {
                decision.alarms.append(
                    "\(view.localNode) stays in standby and takes over nothing, because the DC has not come to rest for "
                        + "\(age.wholeMilliseconds / 60_000) min; crm_mon -rfj shows what hangs or is stopped")
            }
            return false
        }
        switch preview(.unstandby(node: view.localNode), input) {
        case .needed(let request):
            decision.step = .preview(request)
            decision.reason = "What lifting our standby moves has to be simulated first"
        case .failed(let message): liftUnsimulated(mark, message, input, view, &decision)
        case .ready(let preview):
            // What is stopped and starts here does not move; what it draws along moves with a cause.
            let isNeeded = !Self.revived(on: view.localNode, preview).isEmpty
            if !isNeeded, keepsStandby(local, view) { return false }
            // The scheduler moves nothing that is in maintenance or unmanaged: it would come back as soon as that ends.
            let elsewhere = Self.workloadOfPeers(in: view)
            let maintenance = gateKeeper(input, view, source: view.localNode).notInMaintenance()
            let moved =
                preview.leaving.first { $0.isWorkload && $0.node != nil && $0.node != view.localNode }?.resource
                ?? elsewhere.first { !$0.managed && binding($0.id, view) != nil }?.id
            if maintenance.verdict != .yes, !elsewhere.isEmpty, !isNeeded {
                decision.reason = "Our standby is not lifted: \([maintenance].closedInWords)"
                decision.alarms.append(
                    "\(view.localNode) stays in standby until the maintenance has ended: what would come back to it "
                        + "cannot be told before")
            } else if let moved, !isNeeded {
                decision.reason = "Our standby is not lifted: \(moved) would move"
                if let binding = binding(moved, view) {
                    // crm_resource(8), --move, leaves such names behind; any other location was meant.
                    let way =
                        binding.id.hasPrefix("cli-")
                        ? "remove it with crm_resource --clear -r \(moved)"
                        : "with a score below INFINITY a node's health would decide"
                    decision.alarms.append(
                        "\(view.localNode) stays in standby, and serves only when nobody else does: \(binding.id) would bring "
                            + "\(moved) back; \(way)")
                } else {
                    decision.alarms.append(
                        "\(view.localNode) stays in standby, and serves only when nobody else does: its scores would bring "
                            + "\(moved) back (crm_simulate -Ls); to end it all the same: crm_standby -N \(view.localNode) -D"
                    )
                }
            } else if let restarts = preview.restarts, !isNeeded {
                decision.reason =
                    "Our standby is not lifted: \(restarts.joined(separator: ", ")) would be restarted in place"
                decision.alarms.append(
                    "\(view.localNode) stays in standby, and serves only when nobody else does: ending that would restart "
                        + "\(restarts.joined(separator: ", ")) (clones without interleave=true do that); to end it all the same: "
                        + "crm_standby -N \(view.localNode) -D")
            } else {
                decision.reason = "The standby that we set has no cause any more"
                act(.liftStandby(node: view.localNode, markID: mark.id), because: decision.reason, input, &decision)
            }
        }
        return true
    }

    /// Nothing can move while nothing runs, and the last node has to serve (I1).
    private func liftUnsimulated(
        _ mark: StandbyMark, _ failure: String, _ input: DecisionInput, _ view: ClusterView, _ decision: inout Decision
    ) {
        let stopped = view.resources.filter { $0.isWorkload && $0.nodes.isEmpty && $0.isOff != true }.map(\.id)
        guard Self.isAlone(in: view) || !stopped.isEmpty && Self.nothingRunsElsewhere(in: view) else {
            decision.reason = "Our standby is not lifted: \(failure)"
            decision.alarms.append(Self.unsimulatedAlarm("\(view.localNode) stays in standby", failure))
            if !stopped.isEmpty {
                decision.alarms.append(
                    "\(stopped.joined(separator: ", ")) runs nowhere, and may need \(view.localNode); to end its standby, whatever "
                        + "else then moves: crm_standby -N \(view.localNode) -D")
            }
            return
        }
        decision.reason = "Nothing runs on another node, so the standby that we set is lifted without a simulation"
        act(.liftStandby(node: view.localNode, markID: mark.id), because: decision.reason, input, &decision)
    }

    static func unsimulatedAlarm(_ what: String, _ failure: String) -> String {
        "\(what), because what a change would move cannot be simulated; see to it that crm_simulate -LS works: \(failure)"
    }
}
