import HealthModel

extension DecisionEngine {
    /// What the cluster is set to, and nothing can be done with: said while all is well, and not when it is needed.
    static func settingsAlarms(_ view: ClusterView) -> [String] {
        var alarms: [String] = []
        if !view.stonithEnabled {
            let option = FencingOption.enabled.name(renamed: view.renamedFencingOptions)
            alarms.append(
                "\(option) is false, so nothing is moved and no node switched off; run "
                    + "`crm_attribute -n \(option) -v true`")
        }
        if view.stonithAction != "off" {
            let option = FencingOption.action.name(renamed: view.renamedFencingOptions)
            alarms.append(
                "\(option) is \(view.stonithAction ?? "not set (reboot)"), so no node is switched off at its own request; "
                    + "run `crm_attribute -n \(option) -v off`")
        }
        if view.healthStrategy != "progressive" {
            alarms.append(
                "node-health-strategy is \(view.healthStrategy ?? "not set"), so Pacemaker moves nothing by a node's health; "
                    + "run `crm_attribute -n node-health-strategy -v progressive`")
        }
        // What the actuator refuses health values for: all of them, or only that of an evacuation.
        if view.healthBase.map({ !(90_000..<1_000_000).contains($0) }) ?? true {
            alarms.append(
                "node-health-base is \(view.healthBase.map(String.init) ?? "not set"), so health values that would "
                    + "move something are refused; run `crm_attribute -n node-health-base -v 100000`")
        }
        if !view.symmetric {
            alarms.append(
                "symmetric-cluster is false, so no health value is written and nothing is moved; run "
                    + "`crm_attribute -n symmetric-cluster -v true`")
        }
        for bundle in view.unguardedBundles ?? [] {
            let rule =
                "<rsc_location id=\"\(bundle)-on-hosts\" rsc=\"\(bundle)\"><rule id=\"\(bundle)-on-hosts-rule\" "
                + "score=\"-INFINITY\"><expression id=\"\(bundle)-on-hosts-kind\" attribute=\"#kind\" operation=\"eq\" "
                + "value=\"container\"/></rule></rsc_location>"
            alarms.append(
                "With node-health-base set, bundle \(bundle) can crash Pacemaker's scheduler at the next standby or failover; "
                    + "run `cibadmin --create --scope constraints --xml-text '\(rule)'`")
        }
        return alarms + GuestCheck.alarms(view) + idleWorkload(view) + boundWorkload(view)
    }

    /// What `crm_resource --ban` and `--move` leave behind is forgotten until the node fails, and then nothing may leave it.
    /// Any other constraint was meant.
    private static func boundWorkload(_ view: ClusterView) -> [String] {
        guard view.constraints.contains(where: { $0.id.hasPrefix("cli-") }) else { return [] }
        let here = Set(Self.workload(on: view.localNode, in: view).map(\.id))
        let others = view.peers.filter { !$0.standby }.map(\.name)
        let left = view.constraints.filter { $0.id.hasPrefix("cli-") && !here.isDisjoint(with: $0.resources) }
        return left.compactMap { constraint in
            guard let name = constraint.resources.first else { return nil }
            let siblings = left.filter { $0.kind == .ban && $0.resources.first == name }
            switch constraint.kind {
            case .ban where constraint.id == siblings.first?.id:
                guard !others.isEmpty, Set(others).isSubset(of: siblings.compactMap(\.node)) else { return nil }
            // A standby moves it all the same, and is not taken where data is replicated.
            case .prefer where constraint.node == view.localNode && !view.replicated.isEmpty: break
            default: return nil
            }
            return
                "\(name) cannot leave \(view.localNode) when that fails, because \(constraint.id) was left behind; remove it "
                + "with crm_resource --clear -r \(name)"
        }
    }

    /// A node was emptied, and then the one that was to serve was lost: the services wait for a word, and every node is well.
    private static func idleWorkload(_ view: ClusterView) -> [String] {
        guard view.nodes.contains(where: \.standby) else { return [] }
        let names = view.unserved.map(\.id)
        guard !names.isEmpty, view.serving.isEmpty, view.quorate, !view.maintenanceMode,
            let node = view.nodes.first(where: { $0.online && $0.standby && !$0.pending })
        else { return [] }
        let remedy =
            switch node.standbyMark?.owner {
            case nil: "crm_standby -N \(node.name) -D"
            case markOwner: "forewarn clear \(node.name), once it is repaired,"
            default: "forewarn undrain \(node.name)"
            }
        return [
            "\(names.joined(separator: ", ")) runs nowhere: every node that is there is in standby. \(remedy) lets it start on "
                + node.name
        ]
    }
}
