internal import Cluster
internal import HealthModel

/// Whether the fence devices have kept up with the nodes that were added and removed.
struct MembershipCheck {
    let cib: CIBReading
    let view: ClusterView
    /// The members that are known to run no agent.
    let agentless: Set<String>

    func diagnoses() throws -> [Check] {
        guard HostRule.areUsed(in: cib) else { return [] }
        var found: [Check] = DepartedNodes(cib).devices.map { node, id, isRemovable in
            Check(
                .warn, .removedNode, node, "\(id) is for \(node), which is not in the cluster.",
                run: [
                    isRemovable
                        ? ShellCommand("forewarn setup", note: "on every node") : "pcs stonith delete \(id.shellWord)"
                ])
        }
        do {
            try ClusterSize.requireSupported(cib.memberNames.count)
        } catch {
            found.append(Check(.warn, .cluster, "", "\(error)"))
        }
        return found + hosts(try FenceAccess(cib))
    }

    private func hosts(_ access: FenceAccess) -> [Check] {
        let online: Set<String> = Set(view.nodes.filter(\.online).map(\.name))
        let isThin: Bool = HostRule.all(in: cib).contains {
            !HostRule.coversEveryQuorum(hosts: $0.hosts.count, members: cib.memberNames.count)
        }
        // A node without a device of its own is reported for that, with the same remedy.
        let unchecked: [String] = access.unchecked.filter { node in
            isThin
                || online.contains(node) && !agentless.contains(node)
                    && FenceTask(for: node, in: cib).map { $0.device != nil } ?? true
        }.sorted()
        var found: [Check] = []
        if !unchecked.isEmpty {
            found.append(
                Check(
                    .warn, .fenceHosts, "",
                    "\(unchecked.listed) cannot fence every other node, because setup has not checked all BMCs from there.",
                    affects: .crashRecovery,
                    run: [ShellCommand("forewarn setup", note: "on \(unchecked.joined(separator: ", "))")]))
        }
        let exposed: [String] = agentless.intersection(online).sorted().filter { host in
            access.devices.contains { node, device in
                access.hosts(of: device.id) == nil && access.candidates(for: device.id, target: node).contains(host)
                    && !view.resources.contains { $0.id == device.id && !$0.failed && $0.nodes.contains(host) }
            }
        }
        guard !exposed.isEmpty else { return found }
        return found + [
            Check(
                .warn, .fenceHosts, "",
                "Pacemaker may use fence_forewarn on \(exposed.listed), where Forewarn does not run. Install it there, or let setup keep the devices away.",
                affects: .crashRecovery, run: ["forewarn setup"])
        ]
    }
}
