internal import HealthModel

/// Fencing that cannot complete, whatever the devices' monitors say.
struct FencingFaults {
    let cib: CIBReading
    let fencing: FencingConfiguration

    var times: [Check] { fencing.isEnabled ? fencing.nodes.compactMap(timeout) + split : [] }
    var devices: [Check] { fencing.isEnabled ? remoteNodes : [] }

    private func timeout(of node: String) -> Check? {
        guard let first = FencingTimeLimit.expired(for: node, in: fencing) else { return nil }
        return Check(
            .fenceTimeout, subject: node, affects: .crashRecovery, "fencing of \(node) would time out",
            detail: "\(first.device.id) needs at least \(first.describe(first.shortestRun))",
            remedy: .doctor)
    }

    private var split: [Check] {
        guard let race = SplitRace(fencing), !fencing.hasQuorumDevice || !race.respectsQuorum, race.isCertainlyUnsafe
        else { return [] }
        return [
            Check(
                .fencingDelays, affects: .crashRecovery, "a network split could power off both nodes",
                detail: "their fencing delays are too close together", remedy: .doctor)
        ]
    }

    /// A guest node is fenced by stopping its resource. A remote node needs a device like any member.
    private var remoteNodes: [Check] {
        cib.primitives.compactMap { primitive in
            let node: String = primitive.id
            guard primitive.type == "remote", primitive.agent.provider == "pacemaker",
                primitive.meta["container"] == nil, !primitive.isDisabled,
                fencing.usableLevels(for: node).isEmpty
            else { return nil }
            return Check(
                .fenceDevice, subject: node, affects: .crashRecovery, "the remote node \(node) has no fence device",
                detail: "if it crashes, its services start nowhere",
                remedy: "Create a device with pcmk_host_list=\(node).")
        }
    }
}
