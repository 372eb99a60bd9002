internal import Cluster
internal import HealthModel

/// Adds the checked outlets and sbd as fencing levels behind the existing devices.
struct FallbackPlan {
    let facts: SetupPlan.Facts
    let isSymmetric: Bool

    func apply(to draft: inout CIBDraft) throws {
        for node in facts.outlets.map(\.node).removingDuplicates { try planOutlets(of: node, in: &draft) }
        if let sbd = facts.sbd { try plan(sbd, in: &draft) }
        let result: FencingConfiguration = try fencing(draft)
        for node in facts.members { FencingLevels(node: node).planHandover(in: &draft, fencing: result) }
    }

    private func fencing(_ draft: CIBDraft) throws -> FencingConfiguration {
        FencingConfiguration(try draft.reading(), hasQuorumDevice: facts.usesQuorumDevice)
    }

    /// One device for each outlet: given several plugs, fence_apc_snmp 4.12 switches only the first.
    private func planOutlets(of node: String, in draft: inout CIBDraft) throws {
        let wanted: [Outlet] = facts.outlets.filter { $0.node == node }
        let before: FencingConfiguration = try fencing(draft)
        let isPresent: Bool = Outlet.levels(of: node, in: before).contains { level in
            level.count == wanted.count
                && wanted.allSatisfy { outlet in
                    level.contains { $0.agent == outlet.agent && $0.options == outlet.options }
                }
        }
        guard !isPresent else { return }
        let old: [String] = before.devices.filter { !Outlet.all(of: $0, for: node).isEmpty }.map(\.id)
        if let foreign = old.first(where: { !draft.hasAdded($0) }) {
            throw OperationsError(
                "\(node) already has the outlet device \(foreign), which setup did not create. Delete it, or leave out --outlet for \(node); doctor checks it too."
            )
        }
        for id in old {
            for constraint in before.cib.section("constraints").filter({ $0["rsc"] == id }).compactMap({ $0["id"] }) {
                draft.discard(constraint, step: "\(constraint): remove")
            }
            draft.discard(id, step: "\(id): remove")
        }
        let levels: FencingLevels = FencingLevels(node: node)
        try levels.adoptDevices(in: &draft, hasQuorumDevice: facts.usesQuorumDevice)
        let ids: [String] = wanted.enumerated().map { index, outlet in
            create("outlet-\(node)-\(index + 1)", type: outlet.agent, options: outlet.options, for: node, in: &draft)
        }
        try levels.add(ids, replacing: old.first, to: &draft)
    }

    private func plan(_ sbd: SBDRollout.Level, in draft: inout CIBDraft) throws {
        let before: FencingConfiguration = try fencing(draft)
        let nodes: [String] = before.nodes.filter { !before.reliesOnSBD($0) }
        guard !nodes.isEmpty else { return }
        if let way = nodes.flatMap(before.attempts).first(where: { $0.isWatchdog || $0.device?.kind == .sbd }) {
            throw OperationsError(
                "\(way.id) is configured but unusable: \(way.refusal ?? "its level is"). Repair or delete it first.")
        }
        for node in nodes {
            try FencingLevels(node: node).adoptDevices(in: &draft, hasQuorumDevice: facts.usesQuorumDevice)
        }
        switch sbd {
        case .disk(let path, let messageWait):
            let limit: String = ClusterTime.text(timeout(waiting: messageWait))
            for node in nodes {
                let options: [String: String] = [
                    "devices": path, "pcmk_off_timeout": limit, "pcmk_reboot_timeout": limit,
                ]
                let id: String = create("sbd-\(node)", type: "fence_sbd", options: options, for: node, in: &draft)
                try FencingLevels(node: node).add([id], to: &draft)
            }
        case .watchdog(let time):
            guard before.runsSBD else {
                throw OperationsError(
                    "Pacemaker has not noticed sbd: have-watchdog is false. Restart the cluster on its DC, then run setup there."
                )
            }
            draft.apply(
                ClusterSetting(
                    .option, FencingOption.watchdogTimeout.name(in: before.cib.options), ClusterTime.text(time * 2)))
            let limit: Duration = timeout(waiting: time * 2)
            if before.timeout < limit {
                draft.apply(
                    ClusterSetting(.option, FencingOption.timeout.name(in: before.cib.options), ClusterTime.text(limit))
                )
            }
            for node in nodes { try FencingLevels(node: node).add([FencingTest.Way.watchdog], to: &draft) }
        }
    }

    /// What `SBDCheck` requires, and time for a slow disk.
    private func timeout(waiting wait: Duration) -> Duration { wait * 6 / 5 + facts.detectionTime + .seconds(30) }

    /// `SetupPlan` adds the monitor and the ban, as for every device of one node.
    private func create(
        _ name: String, type: String, options: [String: String], for node: String, in draft: inout CIBDraft
    ) -> String {
        let id: String = draft.unusedID(name)
        let start: Int = draft.steps.count
        draft.add(
            XMLTree("primitive", ["id": id, "class": "stonith", "type": type]), toSection: "resources",
            step: "\(id): create a \(type) device")
        draft.apply(ClusterSetting(.parameter(of: id), "pcmk_host_list", node))
        let plain: [(key: String, value: String)] = options.filter { $0.key != "community" }.sorted(by: <)
        for (name, value) in plain + [("pcmk_list_action", "monitor")] {
            draft.apply(ClusterSetting(.parameter(of: id), name, value))
        }
        // With a priority it would count as workload for priority-fencing-delay.
        for (name, value) in SetupElements.deviceAttributes + [("priority", "0")] {
            draft.apply(ClusterSetting(.meta(of: id), name, value))
        }
        let shown: String = plain.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
        draft.summarise(after: start, as: "\(id): create a \(type) device with \(shown)")
        if let community = options["community"] { draft.add(secret: "community", community, to: id) }
        for host in facts.members where !isSymmetric && host != node {
            draft.add(
                SetupElements.permission(id: draft.unusedID("\(id)-allow-\(host)"), for: id, on: host),
                toSection: "constraints", step: "\(id): allow on \(host)")
        }
        return id
    }
}
