package import HealthModel

/// Cluster settings that would defeat an evacuation or a power-off, reported before either is needed.
package enum SettingsCheck {
    package static func alarms(_ view: ClusterView) -> [Alarm] {
        nodeHealth(view) + options(view) + (view.unguardedBundles ?? []).map(unguardedBundle) + GuestCheck.alarms(view)
            + OutsideWorkload(view: view).alarms + stoppedWorkload(view)
            + leftoverConstraints(view) + quorumDevice(view) + vanishingPeer(view)
    }

    private static func vanishingPeer(_ view: ClusterView) -> [Alarm] {
        guard let count: Int = view.networkOutages?.count, count >= 3, let peer = view.peers.first else { return [] }
        let message: String =
            "\(peer.name) has vanished and returned \(count) times within an hour, and is not fenced for that; "
            + "check the switch, its ports and the cables"
        return [Alarm(.peerVanishing, subject: peer.name, .warning, message)]
    }

    private static func nodeHealth(_ view: ClusterView) -> [Alarm] {
        guard view.usesNodeHealth == true else { return [] }
        let message: String =
            "This cluster still has Forewarn's node health scores, so the agent only observes (mode shadow) and evacuates nothing"
        return [
            Alarm(.nodeHealth, .critical, message, remedy: "forewarn setup --convert-placement", affects: .evacuation)
        ]
    }

    /// A joining node has yet to connect to the device.
    private static func quorumDevice(_ view: ClusterView) -> [Alarm] {
        guard view.quorumDeviceVotes == false, view.nodes.count >= 2, view.nodes.allSatisfy(\.isMember) else {
            return []
        }
        let message: String =
            "The quorum device does not vote for \(view.hasSeveralPeers ? "all" : "both") nodes, so losing one may stop everything; run "
            + "`corosync-qdevice-tool -s` on each node, and check corosync-qnetd"
        return [Alarm(.quorumDeviceDown, .critical, message, affects: .both)]
    }

    private static func options(_ view: ClusterView) -> [Alarm] {
        var alarms: [Alarm] = []
        func wrong(
            _ option: String, is value: String?, _ consequence: String, _ severity: Alarm.Severity = .critical,
            remedy: String?, affects: Check.Effect? = nil
        ) {
            alarms.append(
                Alarm(
                    .clusterOption, subject: option, severity, "\(option) is \(value ?? "not set"), so \(consequence)",
                    remedy: remedy, affects: affects))
        }
        if !view.stonithEnabled {
            let option: String = FencingOption.enabled.name(renamed: view.renamedFencingOptions)
            // With fencing enabled and no device, Pacemaker recovers nothing.
            let hasDevices: Bool = view.nodes.allSatisfy { node in view.fencePaths.contains { $0.target == node.name } }
            wrong(
                option, is: "false", "only an urgent fault moves anything, and no node is powered off",
                remedy: hasDevices ? "crm_attribute -n \(option) -v true" : "forewarn setup", affects: .both)
        }
        if view.stonithAction != "off" {
            // Doctor also knows the device timeouts that have to change with the action.
            wrong(
                FencingOption.action.name(renamed: view.renamedFencingOptions),
                is: view.stonithAction ?? "not set (reboot)",
                "a node that can corrupt data is evacuated but not powered off", .warning, remedy: "forewarn doctor")
        }
        return alarms
    }

    private static func unguardedBundle(_ bundle: String) -> Alarm {
        let rule =
            "<rsc_location id=\"\(bundle)-on-hosts\" rsc=\"\(bundle)\"><rule id=\"\(bundle)-on-hosts-rule\" "
            + "score=\"-INFINITY\"><expression id=\"\(bundle)-on-hosts-kind\" attribute=\"#kind\" operation=\"eq\" "
            + "value=\"container\"/></rule></rsc_location>"
        return Alarm(
            .bundleUnguarded, subject: bundle, .critical,
            "With node-health-base set, bundle \(bundle) can crash Pacemaker's scheduler at the next standby or failover",
            remedy: "cibadmin --create --scope constraints --xml-text '\(rule)'", affects: .both)
    }

    /// What `crm_resource --ban` and `--move` leave behind goes unnoticed until the node fails. Other constraints are deliberate.
    private static func leftoverConstraints(_ view: ClusterView) -> [Alarm] {
        guard view.constraints.contains(where: { $0.id.hasPrefix("cli-") }) else { return [] }
        let here = Set(view.workload(on: view.localNode).map(\.id))
        let others = view.peers.filter { !$0.standby }.map(\.name)
        let left = view.constraints.filter { $0.id.hasPrefix("cli-") && !here.isDisjoint(with: $0.resources) }
        return left.compactMap { constraint in
            guard let name = constraint.resources.first else { return nil }
            // The first is on the node that has the fewest other bans.
            let bans = left.filter { $0.kind == .ban && $0.resources.first == name }.sorted { one, other in
                view.constraints.count { $0.kind == .ban && $0.node == one.node }
                    < view.constraints.count { $0.kind == .ban && $0.node == other.node }
            }
            switch constraint.kind {
            case .ban where constraint.id == bans.first?.id:
                guard !others.isEmpty, Set(others).isSubset(of: bans.compactMap(\.node)) else { return nil }
            // A standby overcomes a preference, but is not used where data is replicated.
            case .prefer where constraint.node == view.localNode && !view.replicated.isEmpty: break
            default: return nil
            }
            // Without a node, the command would also remove the bans that keep it off a quorum-only node.
            let only: String = view.hasSeveralPeers ? " -N \(constraint.node ?? "")" : ""
            return Alarm(
                .leftoverConstraint, subject: constraint.id, .critical,
                "\(name) cannot leave \(view.localNode) if that node fails, because \(constraint.id) was left behind; remove it "
                    + "with crm_resource --clear -r \(name)\(only)", affects: constraint.kind == .ban ? .both : nil)
        }
    }

    /// One node was emptied, and then the other was lost.
    private static func stoppedWorkload(_ view: ClusterView) -> [Alarm] {
        guard let node = view.nodes.first(where: { $0.online && $0.standby && !$0.pending }), view.serving.isEmpty,
            view.quorate,
            !view.maintenanceMode, let names = view.unserved.map(\.id).nilIfEmpty?.commaList
        else { return [] }
        if view.nodes.contains(where: { $0.online && $0.isStoppedForUPS }) {
            let message: String =
                "\(names) was stopped, because the UPS was nearly empty. It starts again by itself once mains power and "
                + "ups.resume_charge are back. To start it now, run forewarn undrain on the node that ran it last (forewarn hold first, "
                + "if still on battery)"
            return [Alarm(.serviceDown, .critical, message, affects: .both)]
        }
        let remedy =
            switch node.standbyMark?.owner {
            case nil: "crm_standby -N \(node.name) -D"
            case StandbyMark.agentOwner: "forewarn clear \(node.name), once it is repaired,"
            default: "forewarn undrain \(node.name)"
            }
        return [
            Alarm(
                .serviceDown, .critical,
                "\(names) runs nowhere: every online node is in standby. \(remedy) lets it start on \(node.name)",
                affects: .both)
        ]
    }
}
