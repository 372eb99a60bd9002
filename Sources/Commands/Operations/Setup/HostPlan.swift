internal import Cluster
internal import HealthModel

/// Brings the `HostRule` of each fence_forewarn device up to date.
struct HostPlan {
    let facts: SetupPlan.Facts
    let view: ClusterView
    /// The devices that this run creates, converts or enrols.
    let changes: [DeviceRollout.Change]

    func apply(to draft: inout CIBDraft) throws {
        let cib: CIBReading = try draft.reading()
        let access: FenceAccess = try FenceAccess(cib)
        let constraints: [XMLTree] = cib.section("constraints")
        // A node without a device of its own has just joined, and has no passwords yet.
        let unprepared: [String] = view.nodes.filter { $0.online && $0.name != facts.local }.map(\.name).filter {
            facts.agentless.contains($0) || FenceTask(for: $0, in: cib).map { $0.device == nil } == true
        }
        for (node, device) in access.devices {
            let id: String = device.id
            let change: DeviceRollout.Change? = changes.first { $0.node == node }
            var hosts: Set<String> = Set((change?.hosts ?? []) + (facts.verified.contains(node) ? [facts.local] : []))
            if let listed = access.hosts(of: id) {
                hosts.formUnion(listed.filter(facts.members.contains))
            } else if change == nil || change?.task.device?.type == device.type {
                // The device is in use already, so it stays available wherever it may work.
                let running: [String] = view.resources.filter { $0.id == id && !$0.failed }.flatMap(\.nodes)
                let candidates: [String] = access.candidates(for: id, target: node)
                hosts.formUnion(candidates.filter { !unprepared.contains($0) || running.contains($0) })
                guard draft.isRecorded(id) || !hosts.isSuperset(of: candidates),
                    HostRule.coversEveryQuorum(hosts: hosts.count, members: facts.members.count)
                else { continue }
            }
            let rule: HostRule = HostRule(device: id, hosts: hosts.sorted())
            guard !hosts.isEmpty, access.hosts(of: id).map(Set.init) != hosts else { continue }
            draft.discard(rule.id)
            draft.add(
                rule.element, toSection: "constraints",
                step: "\(id): use only from \(rule.hosts.joined(separator: ", "))")
            for host in rule.hosts
            where access.needsPermissions(id) && !constraints.contains(where: { $0["rsc"] == id && $0["node"] == host })
            {
                draft.add(
                    SetupElements.permission(id: draft.unusedID("\(id)-allow-\(host)"), for: id, on: host),
                    toSection: "constraints", step: "\(id): allow on \(host)")
            }
        }
    }
}
