internal import FoundationEssentials
internal import HealthModel

/// What must be so before the peer is switched off, by the actuator's own fresh reading. The fencer itself asks for
/// nothing: it powers off without quorum for any member of group haclient.
enum FencingCheck {
    /// Why `target` may not be switched off now; nil if it may.
    static func refusal(toFence target: String, nonce: String, isHung: Bool = false, in view: ClusterView) -> String? {
        guard let node = view.node(named: target) else { return "\(target) is not a node of this cluster." }
        guard target != view.localNode else { return "\(target) is this node: only its peer may switch it off." }
        guard let local = view.local, local.online, !local.unclean, !local.pending else {
            return "This node (\(view.localNode)) is not a clean online member, so it may not switch another one off."
        }
        guard !node.pending else { return "\(target) is joining the cluster." }
        guard node.online else {
            return "\(target) is not online: Pacemaker fences lost nodes itself."
        }
        guard view.quorate else { return "This partition has no quorum." }
        if let risk = view.quorumRisk(without: target) { return "See `corosync-quorumtool -s`: \(risk)." }
        guard !view.maintenanceMode else { return "The cluster is in maintenance mode." }
        guard !node.maintenance else { return "\(target) is in maintenance mode." }
        let enabled = FencingOption.enabled.name(renamed: view.renamedFencingOptions)
        let action = FencingOption.action.name(renamed: view.renamedFencingOptions)
        guard view.stonithEnabled else { return "\(enabled) is false." }
        guard view.stonithAction == "off" else {
            return
                "\(action) is \(view.stonithAction ?? "not set (reboot)"), so the node would be switched on again: "
                + "run `crm_attribute -n \(action) -v off`."
        }
        return isHung ? refusal(ofHang: nonce, on: node, in: view) : refusal(ofRequest: nonce, by: node, in: view)
    }

    private static func refusal(ofHang id: String, on node: NodeView, in view: ClusterView) -> String? {
        guard let stall: StallView = node.stall, stall.phase == .hung, stall.id == id else {
            return "it no longer reports that hang."
        }
        if let objection: String = stall.objection { return "\(objection)." }
        if let other: NodeView = view.nodes.first(where: { $0.name != node.name && $0.stall != nil }) {
            return "a drive of \(other.name) has stalled too."
        }
        return stall.lost?.isEmpty == true ? nil : "its services are not known to recover on another node."
    }

    private static func refusal(ofRequest nonce: String, by node: NodeView, in view: ClusterView) -> String? {
        let target: String = node.name
        guard node.standby else { return "\(target) is not in standby." }
        guard let mark = node.standbyMark else { return "The standby of \(target) was not set by Forewarn." }
        // A person's drain has a mark too, and another cause another one: neither asks for this power-off.
        guard mark.owner == StandbyMark.agentOwner, mark.id == nonce else {
            return "The standby of \(target) was set by \(mark.displayName) for another cause (\(mark.reason))."
        }
        // The daemon has decided on an older statement.
        if let text: String = node.statement,
            let statement: PeerStatement = try? JSONDecoder().decode(PeerStatement.self, from: Data(text.utf8)),
            !statement.asksForPowerOff
        {
            return "\(target) no longer asks for it."
        }
        let active =
            view.resources.filter { $0.isWorkload && $0.nodes.contains(target) }.map(\.id)
            + (node.outsideGuests ?? [])
        guard active.isEmpty else {
            return "\(target) still runs \(active.sorted().joined(separator: ", "))."
        }
        return nil
    }
}
