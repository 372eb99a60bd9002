internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// In a cluster of more than two nodes, quorum decides a split (votequorum(5)).
enum QuorumCheck {
    static func votes(in file: CorosyncSection, edit: ShellCommand) -> [Check] {
        let nodes: [CorosyncSection] = file.sections("nodelist", "node")
        guard nodes.count > 2 else { return [] }
        let quorum: CorosyncSection? = file.sections("quorum").last
        var texts: [String] = []
        if quorum?["two_node"] == "1" {
            texts.append(
                "two_node is set, but the cluster has \(nodes.count) nodes. Remove it from the quorum section.")
        }
        let votes: Int = nodes.map { Int(UInt16($0["quorum_votes"] ?? "1") ?? 1) }.reduce(0, +)
        if votes.isMultiple(of: 2), quorum?["auto_tie_breaker"] != "1", file.sections("quorum", "device").isEmpty {
            texts.append(
                "In a \(votes / 2):\(votes / 2) split neither half has quorum, so no service is recovered and by default all stop. "
                    + "Add a quorum device, or set auto_tie_breaker: 1 in the quorum section while the cluster is stopped."
            )
        }
        return texts.map { Check(.warn, .quorum, "", $0, affects: .crashRecovery, run: [edit]) }
    }

    static func policy(in cib: CIBReading) -> [Check] {
        guard cib.isLarge, !cib.respectsQuorum else { return [] }
        return [
            Check(
                .warn, .quorum, "", "no-quorum-policy is ignore, so one isolated node can fence all the others.",
                affects: .crashRecovery, set: [ClusterSetting(.option, "no-quorum-policy", "stop")])
        ]
    }

    /// Nodes that were removed from Corosync only. Counting them would make a pair look safe without fencing delays.
    static func ghosts(in cib: CIBReading, corosync: CorosyncSection) -> [Check] {
        let names: [String?] = corosync.sections("nodelist", "node").map { $0["name"]?.lowercased() }
        guard cib.isLarge, !names.isEmpty, !names.contains(nil) else { return [] }
        return cib.memberNames.filter { !names.contains($0.lowercased()) }.map {
            Check(
                .warn, .removedNode, $0,
                "\($0) is not in this node's corosync.conf, but Pacemaker still lists it. If it was removed, Pacemaker must forget it too.",
                run: ["crm_node --force --remove \($0.shellWord)"])
        }
    }
}
